// swarm-drill verify: verifies evidence with what an auditor has from elsewhere, and trusts.
import { accessSync, constants } from 'node:fs';
import { Command, InvalidArgumentError } from 'commander';
import { readChain } from '../../../records/evidence/format/certificates.ts';
import { type PublicKey, readPublicKey } from '../../../records/evidence/format/keys.ts';
import { EVIDENCE_LIMITS } from '../../../records/evidence/format/limits.ts';
import { type Pinned, readPeople } from '../../../records/evidence/verify/pinned.ts';
import { renderVerification } from '../../../records/evidence/verify/print.ts';
import { verifyEvidence } from '../../../records/evidence/verify/verify.ts';
import { systemReason } from '../../../support/system-error.ts';
import { jsonOption, parseTime, repeated } from '../options.ts';

interface Options {
  readonly key?: readonly PublicKey[];
  readonly people?: Pick<Pinned, 'people' | 'persons'>;
  readonly personKey?: readonly PublicKey[];
  readonly tsaChain?: readonly Buffer[];
  readonly artifact?: readonly string[];
  readonly earlierHead?: string;
  readonly at?: string;
  readonly json?: true;
}

export const verifySubcommand = new Command('verify')
  .description('verify signed evidence offline, and list what the evidence does not prove')
  .argument('<directory>', 'directory of one run, or the reports directory with all runs')
  .option('--key <pem>', 'public key that signs runs (repeatable)', repeated(readPublicKey))
  .option('--people <yml>', 'your copy of evidence.yml: who has which role, and their keys', readPeople)
  .option('--person-key <pem>', 'public key of a person who attests (repeatable)', repeated(readPublicKey))
  .option('--tsa-chain <pem>', 'certificate chain of the time-stamp authority, including the root', readChain)
  .option(
    '--artifact <file>',
    'backup file that a run must have restored, by its hash (repeatable)',
    repeated(readable),
  )
  .option(
    '--earlier-head <file>',
    'your earlier copy of ledger.sigstore.json, to check that the ledger has only been appended to',
    readable,
  )
  .option('--at <UTC>', 'check for overdue runs up to this time (default: now)', parseTime)
  .addOption(jsonOption('the result'))
  .addHelpText(
    'after',
    '\nExit codes: 0 nothing failed, 1 something failed, 2 an essential point could not be verified, 64 usage error.',
  )
  .action(async (directory: string, options: Options) => {
    const { people, persons } = options.people ?? { people: null, persons: [] };
    const verification = await verifyEvidence(directory, {
      keys: options.key ?? [],
      people,
      persons: [...persons, ...(options.personKey ?? [])],
      timeAuthority: options.tsaChain ?? null,
      artifacts: options.artifact ?? [],
      earlierHead: options.earlierHead ?? null,
      now: options.at === undefined ? Date.now() : Date.parse(options.at),
    });
    console.log(
      options.json
        ? JSON.stringify({ ...verification, limits: EVIDENCE_LIMITS }, null, 2)
        : renderVerification(verification),
    );
    process.exitCode = verification.exitCode;
  });

/** Returns the file. A mistake in its path would otherwise count as a failure of the evidence. */
function readable(file: string): string {
  try {
    accessSync(file, constants.R_OK);
    return file;
  } catch (error) {
    throw new InvalidArgumentError(`It can't be read: ${systemReason(error)}.`);
  }
}
