// Runs the team's job once, and reports its pings, and the calls that the lab's storage could not serve.
import { blameLab } from '../../pipeline/backup/job/lab-limits.ts';
import { describePings } from '../../pipeline/backup/storage/pings.ts';
import { awaitLoops, runJob } from '../../pipeline/backup/job/run-job.ts';
import { blameUnserved, describeNote } from '../../pipeline/backup/storage/s3-calls.ts';
import type { BucketNote } from '../../pipeline/restore/runbook/servers/bucket-notes.ts';
import { isFinding } from '../../support/errors.ts';
import { reportFact, withoutFacts } from '../../support/trace.ts';
import type { Seeded } from './deploy-seeded.ts';
import type { JobDrill } from './read-job.ts';

/**
 * @param options.isRecorded whether the report gets the output and the calls of a run that succeeds
 * @returns the calls that the lab's S3 server could not serve
 * @throws DrillError a finding, `call-not-served` or `job-needs-more`
 */
export async function runJobOnce(
  drill: JobDrill,
  seeded: Seeded,
  { isRecorded = true } = {},
): Promise<BucketNote[]> {
  await runNight(drill, seeded, { isRecorded }).catch((error: unknown) => explain(drill, seeded, error));
  return isRecorded ? reportNotes(seeded) : [];
}

/** For a night on which the job may fail. @throws DrillError a finding, whatever has made it fail */
export async function runNight(drill: JobDrill, seeded: Seeded, { isRecorded = true } = {}): Promise<void> {
  const run = (): Promise<void> => runJob(seeded.session, drill.job);
  const failure = await (isRecorded ? run() : withoutFacts(run)).catch((error: unknown) => {
    if (isFinding(error)) return error;
    throw error;
  });
  if (drill.storage.pings.length > 0) {
    const pings = await seeded.storage.takePings();
    reportFact({ event: 'adapted', differences: [describePings(seeded.pings.push(pings), pings)] });
  }
  if (failure) throw failure;
}

/** So long ago that the loop also repeats what it saves only once a week or month. */
const DAYS_SINCE_START = 40;

/** A loop has begun when the application started, and may have saved it without fixtures. @throws as `runJobOnce` */
export async function endFirstRounds(drill: JobDrill, seeded: Seeded): Promise<void> {
  if (drill.job.loops.length === 0) return;
  await awaitLoops(seeded.session, drill.job).catch((error: unknown) => explain(drill, seeded, error));
  await Promise.all([seeded.calendar.advance(DAYS_SINCE_START), seeded.storage.takePings()]);
}

async function explain({ storage }: JobDrill, seeded: Seeded, error: unknown): Promise<never> {
  if (!isFinding(error)) throw error;
  throw blameLab(blameUnserved(error, await reportNotes(seeded)), storage.hasScript);
}

async function reportNotes({ storage }: Seeded): Promise<BucketNote[]> {
  const notes = await storage.readNotes();
  if (notes.length > 0) reportFact({ event: 'adapted', differences: notes.map(describeNote) });
  return notes;
}
