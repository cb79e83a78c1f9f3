// Failures of a backup job that are due to the lab: in production, the same job may succeed.
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { isFinding, labFailure } from '../../../support/errors.ts';
import { findLackingImage, findLackingProgram, findUnreached } from '../../scripts/lacking.ts';

const MAIL = /\b(?:mailx?|s-nail|mutt|sendmail|[ms]smtp): .*(?:not found|cannot|can't|could not)/i;

/** A monitor may be a container of another project, or have only an address. */
const OF_CURL =
  /curl: \(\d+\) (?:Could not resolve host: (?<name>[\w-]+)|Failed to connect to (?<address>(?!127\.)[\d.]+ port \d+)|Resolving timed out)/;

const OF_REGISTRY = /Error response from daemon: Get "https:\/\/[^/"]+\/v2\/"/;

/** What apk and apt say without their package lists. */
const NOT_INSTALLED = /unable to select packages|unsatisfiable constraints|Unable to locate package/;
const NO_PACKAGES: Limit = {
  reason: 'the lab cannot download packages',
  hint: 'Install them when you build the image. Then the job no longer depends on a package mirror in production either.',
};

/** A job without its programs may go on, and store an empty dump. @param said what `subject` has printed */
export function requirePackages(subject: string, said: string): void {
  if (NOT_INSTALLED.test(said))
    throw labFailure(`${NO_PACKAGES.reason}, and ${subject} installs some when it starts`, {
      code: 'job-needs-more',
      hint: NO_PACKAGES.hint,
    });
}

interface Limit {
  readonly reason: string;
  readonly hint: string;
}

/** Turns a failed job into a failure of the lab, if it lacked something there. @param hasScript whether it runs on the manager */
export function blameLab(error: unknown, hasScript: boolean): unknown {
  if (!isFinding(error)) return error;
  const { message, node, output = '', exitCode, isOwnOutput } = error;
  const ofManager = hasScript ? limitOfManager(exitCode, output) : undefined;
  // Docker names the image that it lacks, and then the registry that it can't reach.
  const limit = (findLackingImage(output) ? ofManager : undefined) ?? limitOfNetwork(output) ?? ofManager;
  if (!limit) return error;
  const { reason, hint } = limit;
  return labFailure(`${reason}, and ${message}`, { code: 'job-needs-more', node, output, isOwnOutput, hint });
}

/** The lab ends a loop's sleep, but can't move its clock. */
export const blameLoop = (error: unknown, [loop]: readonly ServiceFacts[]): unknown =>
  loop && isFinding(error) && ['nothing-stored', 'not-in-store'].includes(error.code)
    ? labFailure(`${error.message}, but the loop in ${loop.name} may wait for a time of day`, {
        code: 'job-needs-more',
        hint: `If it does, set \`backup.command\` in the drill file to the command that it runs then. ${error.hint ?? ''}`,
      })
    : error;

function limitOfNetwork(said: string): Limit | undefined {
  if (NOT_INSTALLED.test(said)) return NO_PACKAGES;
  if (MAIL.test(said))
    return {
      reason: 'the lab cannot send mail',
      hint: "Turn the mail off with a variable under `env` in the drill file, or add `|| true` to the job's line that sends it.",
    };
  if (OF_REGISTRY.test(said))
    return {
      reason: 'the lab does not have an image that the job starts',
      hint: 'Add it to `pulls` under `backup` in the drill file. If a service under `leave-out` has it, `docker compose up` starts that service too.',
    };
  const ofCurl = OF_CURL.exec(said)?.groups;
  const unreached =
    findUnreached(said) ?? (ofCurl && { host: ofCurl['name'] ?? ofCurl['address']?.replace(' port ', ':') });
  return (
    unreached && {
      reason: `the lab cannot reach ${unreached.host ?? 'other hosts'}`,
      hint: `If the job only reports to it over HTTP or HTTPS, add \`pings: [${unreached.host ?? '<host>'}]\` to the drill file. If it stores the backup there, name that address in \`from\`.`,
    }
  );
}

function limitOfManager(exitCode: number | undefined, said: string): Limit | undefined {
  const [image, program] = [findLackingImage(said), findLackingProgram(exitCode, said)];
  if (image !== undefined)
    return {
      reason: `the lab does not have the image ${image}`,
      hint: `Add \`pulls: [${image}]\` under \`backup\` in the drill file.`,
    };
  return program === undefined
    ? undefined
    : {
        reason: `the lab does not have the program ${program}`,
        hint: "If production's machine has it, add its Debian package to `packages` under `backup` in the drill file.",
      };
}
