// Runs the job a first time, so that the backup under test is that of a second night, and explains what goes wrong only then.
import { EMBEDDED_DATABASES } from '../../../databases/all.ts';
import { runInVolume } from '../../../lab/containers/volume.ts';
import { isIncremental } from '../../../sources/archives/chain.ts';
import { writeMarker } from '../../../pipeline/verify/baseline/job/markers.ts';
import { FIRST_NIGHT, SECOND_NIGHT } from '../../../pipeline/verify/baseline/job/nights/second-night.ts';
import { found } from '../../../pipeline/verify/baseline/job/nights/wording.ts';
import { locateCopies } from '../../../pipeline/verify/baseline/stack/locate-mount.ts';
import { isFinding } from '../../../support/errors.ts';
import { step, withoutFacts } from '../../../support/trace.ts';
import type { Seeded } from '../deploy-seeded.ts';
import type { JobDrill } from '../read-job.ts';
import { runJobOnce } from '../run-once.ts';
import { copyIn, findInCopy } from '../take-backup.ts';
import { ignoreFinding, toError } from './to-error.ts';

/** @throws DrillError as `runJobOnce` */
export async function runFirstNight(drill: JobDrill, seeded: Seeded): Promise<void> {
  const { storage, directory, calendar } = seeded;
  await step('write the markers of the first night', () => markNight(drill, seeded, FIRST_NIGHT));
  await step('first night', () => runJobOnce(drill, seeded, { isRecorded: false }));
  const keepAndAge = async (): Promise<void> => {
    // The second night says what the job fails to store.
    const keep = (): Promise<void> => storage.collect(copyIn(directory, 'first')).catch(ignoreFinding);
    await step('copy the first backup out of the lab', keep, { harness: true });
    await calendar.advance(1);
  };
  await Promise.all([
    keepAndAge(),
    step('add, change and remove markers', () => markNight(drill, seeded, SECOND_NIGHT, FIRST_NIGHT)),
  ]);
}

/** The dump of a database file lacks the markers beside that file, so the database gets its own. */
async function markNight(
  { read }: JobDrill,
  { session, data }: Seeded,
  id: string,
  replaces?: string,
): Promise<void> {
  await writeMarker(session, data, id, { replaces });
  for (const target of read.targets) {
    if (target.kind !== 'dump' || !target.file || target.isAmongFiles) continue;
    const { volume, path } = target.file;
    const program = EMBEDDED_DATABASES.find(({ kind }) => kind === target.database)?.changeProgram();
    if (program === undefined) continue;
    const argv = ['python3', '-I', '-c', program, 'mark', id, replaces ?? '', `/volume/${path}`];
    const mounts = data.mounts.filter(({ source }) => source === volume);
    for (const copy of await locateCopies(session, mounts, { inUse: true }))
      await runInVolume(copy, '/volume', argv, 'marker-not-written');
  }
}

/** Returns the error of the second night's job or backup, with what the first night shows about it. */
export async function explainSecondNight(drill: JobDrill, seeded: Seeded, error: unknown): Promise<unknown> {
  if (isIncremental(error) || !isFinding(error)) return excuseIncrement(error);
  const hasFailed = error.code === 'backup-job-failed';
  const first = (): Promise<unknown> => findInCopy(drill, copyIn(seeded.directory, 'first'));
  if (!hasFailed && !(await withoutFacts(first).catch(() => false))) return error;
  const { unaged } = seeded.calendar;
  return unaged.length > 0
    ? toError('lab', found('not-aged', { unaged, error: error.message }), error)
    : toError(
        'finding',
        found(hasFailed ? 'second-night-failed' : 'second-night-lost-backup', { error: error.message }),
        error,
      );
}

/** The first night has made the full backup, so an increment is no fault of the job. */
export const excuseIncrement = (error: unknown): unknown =>
  isIncremental(error) ? toError('lab', found('increment-not-applied', { error: error.message })) : error;
