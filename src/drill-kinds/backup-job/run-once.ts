// Runs the team's job once, and reports the calls that the lab's storage could not serve.
import { runJob } from '../../pipeline/backup/job/run-job.ts';
import { blameUnserved, describeNote } from '../../pipeline/backup/storage/s3-calls.ts';
import type { BucketNote } from '../../pipeline/restore/runbook/servers/bucket-notes.ts';
import { isFinding } from '../../support/errors.ts';
import { reportFact, withoutFacts } from '../../support/trace.ts';
import type { Seeded } from './deploy-seeded.ts';
import type { JobDrill } from './read-job.ts';

/**
 * @param options.isRecorded whether the report gets the output and the calls of a run that succeeds
 * @returns the calls that the lab's S3 server could not serve
 * @throws DrillError a finding, or `call-not-served`
 */
export async function runJobOnce(
  { job }: JobDrill,
  seeded: Seeded,
  { isRecorded = true } = {},
): Promise<BucketNote[]> {
  const run = (): Promise<void> => runJob(seeded.session, job);
  await (isRecorded ? run() : withoutFacts(run)).catch(async (error: unknown) => {
    throw isFinding(error) ? blameUnserved(error, await reportNotes(seeded)) : error;
  });
  return isRecorded ? reportNotes(seeded) : [];
}

async function reportNotes({ storage }: Seeded): Promise<BucketNote[]> {
  const notes = await storage.readNotes();
  if (notes.length > 0) reportFact({ event: 'adapted', differences: notes.map(describeNote) });
  return notes;
}
