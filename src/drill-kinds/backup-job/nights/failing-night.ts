// The night on which the database servers refuse the job's connections, long after its last good backup.
import { blameFor } from '../../../drill/verdict/blame.ts';
import { refuseConnections } from '../../../pipeline/destroy/network/refuse.ts';
import { findTarget, type StoredTarget } from '../../../pipeline/locate/find-stored.ts';
import { findOptionsOf } from '../../../restorer/find-backup.ts';
import { found } from '../../../pipeline/verify/baseline/job/nights/wording.ts';
import { readSnapshot } from '../../../pipeline/verify/baseline/job/snapshot.ts';
import { inspectContainers, isRunning } from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import { reasonOf } from '../../../support/errors.ts';
import { step } from '../../../support/trace.ts';
import { watchJob } from '../run-busy.ts';
import { findInCopy, type TakenBackup } from '../take-backup.ts';
import { type LaterCopy, sameTargetIn } from './good-backup.ts';
import { collectAgain, describe, lostBy, type Night, tryJob } from './later-night.ts';
import { ignoreFinding, toError } from './to-error.ts';
import { listUntouched } from './untouched.ts';

/** Longer than most retention periods. It also changes the day of the week and of the month. */
const DAYS = 372;

/** Returns the backup that an operator would restore afterwards. @throws DrillError a finding if there is none */
export async function runFailingNight(night: Night): Promise<TakenBackup> {
  const { drill, seeded, backup } = night;
  const { session, data, calendar } = seeded;
  const services = data.servers.map(({ service }) => service);
  const servers = services.map(({ name }) => name);
  const points = await calendar.advance(DAYS);
  await using watches = new AsyncDisposableStack();
  const finish = await watchJob(drill, seeded, backup.after, watches);
  const undos = await step(`${servers.join(', ')}: refuse new connections`, async () =>
    Promise.all(
      (await inspectContainers(session, services))
        .filter(isRunning)
        .map(({ node, inspection }) => refuseConnections(node, inspection)),
    ),
  );
  // A loop has no exit code with which it could claim a backup.
  const hasSucceeded = (await tryJob(night)) && drill.job.loops.length === 0;
  await Promise.all(undos.map((undo) => undo()));
  const seen = await finish();
  const { later, left } = await collectAgain(night, points);

  const isOfServer = ({ target }: StoredTarget): boolean =>
    target.kind !== 'files' && services.some(({ fullName }) => fullName === target.service.fullName);
  const replaced = async (good: StoredTarget): Promise<StoredTarget> => {
    // The job may have renewed a copy of files before it failed. The comparison judges that copy.
    const newest = isOfServer(good) ? undefined : await findNewest(good, later);
    if (newest) return newest;
    throw lostBy(night, found('failed-job-lost-backup', describe(good)));
  };
  const stored = hasSucceeded
    ? await findClaimed(night, later, servers)
    : await Promise.all(
        backup.found.stored.map(async (good, index) =>
          typeof left[index] === 'object' ? left[index] : replaced(good),
        ),
      );
  const result = { ...backup, found: { ...backup.found, stored } };
  if (stored.every((one) => left.includes(one))) return result;
  return {
    ...result,
    // What the application has changed up to this night may be in its backup.
    after: await step('record the baseline after the job', () => readSnapshot(session, data), {
      harness: true,
    }),
    // After a failed job, the parts of the backup are from different nights.
    during: hasSucceeded
      ? { writes: backup.during.writes, isRefused: true, ...seen }
      : { writes: [], servers: [], openFiles: [] },
    ...(hasSucceeded && { refusedBy: servers }),
  };
}

/** Returns the newest backup, which the job's exit code says is complete. */
async function findClaimed(
  { drill }: Night,
  { directory }: LaterCopy,
  servers: readonly string[],
): Promise<readonly StoredTarget[]> {
  const { stored } = await findInCopy(drill, directory).then(
    (copy) => copy.found,
    (error: unknown) => {
      throw blameExitCode(servers, error);
    },
  );
  const [old] = listUntouched(stored);
  if (!old) return stored;
  throw toError('finding', found('failure-hidden', { servers, error: `${old.subject} got no new backup` }));
}

const findNewest = (good: StoredTarget, { read }: LaterCopy): Promise<StoredTarget | undefined> =>
  findTarget(sameTargetIn(read, good), findOptionsOf(read)).then(
    (one) => ({ ...one, target: good.target }),
    ignoreFinding,
  );

/** @param servers those that refused the job, if it exited with code 0 all the same */
export const blameExitCode = (servers: readonly string[] | undefined, error: unknown): unknown =>
  servers && blameFor(error, 'restore') === 'finding'
    ? toError('finding', found('failure-hidden', { servers, error: reasonOf(error) }))
    : error;
