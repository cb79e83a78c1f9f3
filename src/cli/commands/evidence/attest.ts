// swarm-drill attest: a person signs that they reviewed or approved a run, what happens about a finding, or what closes it.
import { realpath } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Command, Option } from 'commander';
import { attest } from '../../../records/evidence/attest/attest.ts';
import type { AttestRequest } from '../../../records/evidence/attest/requirements.ts';
import { loadFacts } from '../../../records/evidence/load-facts.ts';
import { everyone, maySign, type People } from '../../../records/evidence/format/facts.ts';
import { ATTESTATION_ROLES, type AttestationRole } from '../../../model/approval.ts';
import { readSigningKey } from '../../../records/evidence/read-key.ts';
import { attestOnBranch } from '../../../records/nights/ci/attest-on-branch.ts';
import { updateHistory } from '../../../records/nights/overview/update.ts';
import { utcNow } from '../../../support/clock.ts';
import { usage } from '../../../support/errors.ts';
import type { EvidenceOptions } from '../../../runner/evidence.ts';
import {
  evidenceOption,
  ledgerBranchOption,
  parseDate,
  signingKeyFdOption,
  signingKeyOption,
} from '../options.ts';

type Stated = Pick<AttestRequest, 'comment' | 'finding' | 'cause' | 'owner' | 'ticket' | 'retest'>;
interface Options extends EvidenceOptions, Stated {
  readonly as: AttestationRole;
  readonly name?: string;
  readonly due?: string;
  readonly until?: string;
  readonly ledgerBranch?: string;
}

const examples = `
Examples:
  swarm-drill attest reports/latest --as reviewer --signing-key ben.pem --comment "compared with BCP-7"
  swarm-drill attest reports/2026-11-* --as reviewer --signing-key ben.pem --comment "nightly runs in November"
  swarm-drill attest reports/latest --as exception --finding shop --cause "index missing in the dump" \\
                     --owner Ada --due 2027-01-31 --ticket OPS-17
  swarm-drill attest reports/2026-11-23T02-15-07Z --as closed-by --finding shop --retest reports/latest
  swarm-drill attest downloads/2026-11-23T02-15-07Z-b141 --as reviewer --ledger-branch swarm-drill-ledger
                     a run of a CI system, downloaded from its job`;

export const attestSubcommand = new Command('attest')
  .description(
    'sign a statement about a run: a review, an approval, an exception, or the closure of a finding',
  )
  .argument('<run...>', 'directory of a run, e.g. reports/latest; a review or an approval can cover several')
  .addOption(new Option('--as <role>', 'type of statement').choices(ATTESTATION_ROLES).makeOptionMandatory())
  .option('--name <person>', 'name of the signer (default: the owner of the key in evidence.yml)')
  .option('--comment <text>', 'what you reviewed or decided', '')
  .option('--finding <drill>', 'the drill that did not recover')
  .option('--cause <text>', 'why it did not recover')
  .option('--owner <person>', 'who fixes it')
  .option('--due <date>', 'due date of the fix, e.g. 2027-01-31', parseDate)
  .option('--ticket <text>', 'where the fix is tracked')
  .option('--until <date>', 'last day on which the finding is accepted', parseDate)
  .option('--retest <run>', 'directory of the later run in which the drill recovered')
  .addOption(signingKeyOption())
  .addOption(signingKeyFdOption())
  .addOption(ledgerBranchOption())
  .addOption(evidenceOption())
  .addHelpText('after', examples)
  .action(async (directories: string[], options: Options) => {
    const { as: role, signingKey, signingKeyFd, evidence, ledgerBranch: branch, ...others } = options;
    const { due: dueDate, until: suppressedUntil, ...stated } = others;
    if (directories.length > 1 && !['reviewer', 'approver'].includes(role))
      throw usage(
        `attest --as ${role}: expected one run, got ${directories.length}`,
        `With --as ${role}, you sign ${role === 'exception' ? 'an acknowledgement that one drill failed' : 'a confirmation that the cause of one failed drill is fixed'}. Pass only the directory of the run in which that drill failed.`,
      );
    const loaded = await readSigningKey({ file: signingKey, descriptor: signingKeyFd });
    if (!loaded)
      throw usage(
        'attest: a signing key is required',
        'Pass a private key file with --signing-key. To create a key, run `swarm-drill keys init --output me.pem`.',
      );
    for (const warning of loaded.warnings) console.error(`warning: ${warning}`);
    const people = (await loadFacts(evidence))?.facts.people;
    const name = options.name ?? nameOf(loaded.key.id, people);
    const request: Omit<AttestRequest, 'directory'> = {
      ...stated,
      role,
      name,
      dueDate,
      suppressedUntil,
      key: loaded.key,
      // Approvers decide about exceptions, too.
      allowed: ((role === 'reviewer' ? people?.reviewers : people?.approvers) ?? [])
        .filter((person) => maySign(person, utcNow()))
        .map(({ key }) => key),
    };
    const changed = new Set<string>();
    try {
      for (const directory of directories) {
        const { file, warnings } =
          branch === undefined
            ? await attest({ ...request, directory })
            : await attestOnBranch({ ...request, directory }, { branch, repository: process.cwd() });
        for (const warning of warnings) console.error(`warning: ${warning}`);
        changed.add(dirname(await realpath(directory)));
        console.log(`${directory}: signed as ${role} by ${name}, key ${loaded.key.id.slice(0, 12)}: ${file}`);
      }
    } finally {
      // If one run fails, the runs before it are signed already.
      for (const reports of changed) await updateHistory({ reports, evidence });
    }
  });

function nameOf(keyId: string, people: People | undefined): string {
  const name = everyone(people ?? {}).find(({ key }) => key === keyId)?.name;
  if (name === undefined)
    throw usage(
      `attest: the signer's name is unknown, because evidence.yml lists no person with the key ${keyId}`,
      'Pass your name with --name. Or add yourself to evidence.yml, e.g. `people: { reviewers: [{ name: <name>, key: me.pub.pem }] }`.',
    );
  return name;
}
