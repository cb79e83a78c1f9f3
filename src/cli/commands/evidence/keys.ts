// swarm-drill keys: makes the key with which runs or people sign, and shows the id of one.
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Command } from 'commander';
import { createKeyPair, parsePublicKey, parseSigningKey } from '../../../records/evidence/format/keys.ts';
import {
  findKeyFile,
  isInRepository,
  keysDirectory,
  placeOutside,
} from '../../../records/evidence/key-place.ts';
import { usage } from '../../../support/errors.ts';
import { ignoreDirectory } from '../../../support/git-ignore.ts';
import { isInImage } from '../../../support/project.ts';
import { readText } from '../../../support/read-text.ts';
import { createFile } from '../../../support/write-file.ts';

const DEFAULT_NAME = 'swarm-drill-key.pem';

const examples = `
By default, and for any path in a git repository, the private key is written below
~/.config/swarm-drill/keys. --signing-key and \`keys show\` find it there by the same path.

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
    `path of the private key; the public key is written next to it (default: ${DEFAULT_NAME})`,
  )
  .addHelpText('after', examples)
  .action(async (options: { output?: string }) => {
    const { output = DEFAULT_NAME } = options;
    // The working directory may become a repository later.
    const isMoved = options.output === undefined || isInRepository(output);
    if (isMoved && isInImage)
      throw usage(
        'keys init: the private key belongs outside the project, and the home directory of this container is not kept',
        'Mount a directory from outside the repository, such as `--volume ~/keys:/keys`, and pass `--output /keys/night.pem`.',
      );
    const privateFile = isMoved ? placeOutside(output) : output;
    const publicFile = join(dirname(output), `${basename(output).replace(/\.pem$/, '')}.pub.pem`);
    for (const file of [output, privateFile, publicFile])
      if (existsSync(file))
        throw usage(
          `${file}: already exists`,
          'Pass another file name with --output. `keys init` never overwrites a file, because a lost key cannot be recovered.',
        );
    const { id, privatePem, publicPem } = createKeyPair();
    await mkdir(dirname(output), { recursive: true });
    if (isMoved) {
      await mkdir(dirname(privateFile), { recursive: true, mode: 0o700 });
      // Some people keep their configuration in git.
      await ignoreDirectory(keysDirectory());
    }
    await createFile(privateFile, privatePem, 0o600);
    await createFile(publicFile, publicPem, 0o644);
    console.log(describePair({ id, privateFile, publicFile }));
  });

keysSubcommand
  .command('show')
  .description('print the id and the public part of a key')
  .argument('<file>', 'private or public key file')
  .action(async (file: string) => {
    const pem = await readText(findKeyFile(file));
    if (!/PRIVATE KEY/.test(pem)) return console.log(`${parsePublicKey(pem, file).id}\n${pem.trim()}`);
    const { id, publicPem } = parseSigningKey(pem, file);
    console.log(`${id}\n${publicPem.trim()}`);
  });

const describePair = (made: {
  id: string;
  privateFile: string;
  publicFile: string;
}): string => `key id: ${made.id}

private: ${made.privateFile}
  Only you can read it. To sign runs on this machine:
    swarm-drill run --signing-key ${made.privateFile}
  To sign runs in CI, store it as a secret file, and name that in SWARM_DRILL_SIGNING_KEY_FILE.
  A person who reviews or approves has a key of their own, on their own machine:
    swarm-drill attest reports/latest --as reviewer --signing-key ${made.privateFile}

public: ${made.publicFile}
  Commit it, and send it to auditors by another way than the reports. The key of runs is for --key, and the key of a person for --person-key:
    swarm-drill verify reports --key ${made.publicFile}
  evidence.yml says whose it is, under operators, approvers or reviewers:
    people: { operators: [{ name: Nightly CI, key: ${made.publicFile} }] }`;
