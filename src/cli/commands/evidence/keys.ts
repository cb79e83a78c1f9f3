// swarm-drill keys: makes the key with which runs or people sign, and shows the id of one.
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Command } from 'commander';
import { createKeyPair, parsePublicKey, parseSigningKey } from '../../../records/evidence/format/keys.ts';
import { usage } from '../../../support/errors.ts';
import { readText } from '../../../support/read-text.ts';
import { createFile } from '../../../support/write-file.ts';

const examples = `
Examples:
  swarm-drill keys init                       makes swarm-drill-key.pem (private) and swarm-drill-key.pub.pem
  swarm-drill keys init --output alice.pem    a key for a person who approves or reviews
  swarm-drill keys show swarm-drill-key.pem   its id and its public part`;

export const keysSubcommand = new Command('keys').description('create and show the keys that sign evidence');

keysSubcommand
  .command('init')
  .description('create an Ed25519 key pair; never replaces a file')
  .option(
    '--output <file>',
    'file for the private key; the public key is written next to it',
    'swarm-drill-key.pem',
  )
  .addHelpText('after', examples)
  .action(async ({ output }: { output: string }) => {
    const publicFile = join(dirname(output), `${basename(output).replace(/\.pem$/, '')}.pub.pem`);
    for (const file of [output, publicFile])
      if (existsSync(file))
        throw usage(
          `${file}: already exists`,
          'Pass another file name with --output. `keys init` never overwrites a file, because a lost key cannot be recovered.',
        );
    const { id, privatePem, publicPem } = createKeyPair();
    await mkdir(dirname(output), { recursive: true });
    await createFile(output, privatePem, 0o600);
    await createFile(publicFile, publicPem, 0o644);
    console.log(describePair({ id, output, publicFile }));
  });

keysSubcommand
  .command('show')
  .description('print the id and the public part of a key')
  .argument('<file>', 'private or public key file')
  .action(async (file: string) => {
    const pem = await readText(file);
    if (!/PRIVATE KEY/.test(pem)) return console.log(`${parsePublicKey(pem, file).id}\n${pem.trim()}`);
    const { id, publicPem } = parseSigningKey(pem, file);
    console.log(`${id}\n${publicPem.trim()}`);
  });

const describePair = (made: { id: string; output: string; publicFile: string }): string => `key id: ${made.id}

private: ${made.output}
  Anyone who has it can sign as you. Keep it out of git, images, backups of the drilled swarm and reports/.
  For runs on a machine: outside of the project, readable only by the account that runs the drills (it has mode 600 now):
    swarm-drill run --signing-key ~/.config/swarm-drill/${basename(made.output)}
  For runs in CI: as a secret file, named by SWARM_DRILL_SIGNING_KEY_FILE; or through a descriptor, --signing-key-fd 3.
  Never as an argument or as the value of a variable: others on the machine can read both.
  For a person who reviews or approves: a key of their own, on their own machine:
    swarm-drill attest reports/latest --as reviewer --signing-key ${made.output}

public: ${made.publicFile}
  Commit it, and send it to auditors by another way than the reports. The key of runs is for --key, and the key of a person for --person-key:
    swarm-drill verify reports --key ${made.publicFile}
  evidence.yml says whose it is, under operators, approvers or reviewers:
    people: { operators: [{ name: Nightly CI, key: ${made.publicFile} }] }`;
