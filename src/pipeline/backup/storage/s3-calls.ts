// What a job's calls to the lab's S3 server mean for the drill: what it has not tested, and who is to blame for a failure.
import { isFinding, labFailure } from '../../../support/errors.ts';
import type { BucketNote } from '../../restore/runbook/servers/bucket-notes.ts';

const MOST_NAMED = 3;

const DIFFERENCES: Readonly<Record<BucketNote['kind'], (text: string) => string>> = {
  unserved: (call) => `the lab's S3 server could not serve the job's call ${call}`,
  archived: (name) =>
    `the job stores objects in the archive class ${name}, and their retrieval was not tested: the lab reads them at once, but a real restore must first request them, which can take hours`,
  encrypted: (name) =>
    `the job stores objects with ${name}, and access to their key was not tested: the lab does not encrypt them, but a real restore needs that key`,
};

/** Returns how the lab differs from production, as one sentence. */
export const describeNote = ({ kind, text }: BucketNote): string => DIFFERENCES[kind](text);

/** Turns a finding into a failure of the lab if an unserved call came before it: the job may work with a real server. */
export function blameUnserved(error: unknown, notes: readonly BucketNote[]): unknown {
  const calls = notes.filter(({ kind }) => kind === 'unserved').map(({ text }) => text);
  if (calls.length === 0 || !isFinding(error)) return error;
  const more = calls.length > MOST_NAMED ? ` and ${calls.length - MOST_NAMED} more` : '';
  const named = `${calls.length > 1 ? 'calls' : 'call'} ${calls.slice(0, MOST_NAMED).join(', ')}${more}`;
  const { message, node, output, isOwnOutput } = error;
  return labFailure(`the lab's S3 server could not serve the ${named}; after that, ${message}`, {
    code: 'call-not-served',
    node,
    output,
    isOwnOutput,
    hint: "The job may work with your real server. Make the call optional, e.g. with `|| true`, or turn it off in the test settings of the job. docs/reference/backup-jobs.md lists what the lab's S3 server accepts.",
  });
}
