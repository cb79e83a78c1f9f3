// Runs the team's job between two readings of the baseline, and finds its backup as the nightly drill would.
import { join } from 'node:path';
import { blameLoop } from '../../pipeline/backup/job/lab-limits.ts';
import { blameUnserved } from '../../pipeline/backup/storage/s3-calls.ts';
import { homeOf, type Session } from '../../pipeline/deploy/session.ts';
import { type ReadDrill, withSources } from '../../pipeline/plan/read-drill.ts';
import { findWorking, type Working } from '../../pipeline/verify/application/services/working.ts';
import type { DuringJob } from '../../pipeline/verify/baseline/job/busy/checks.ts';
import type { JobPlace } from '../../pipeline/verify/baseline/job/checks.ts';
import type { SecondNight } from '../../pipeline/verify/baseline/job/nights/second-night.ts';
import { readSnapshot, type Snapshot } from '../../pipeline/verify/baseline/job/snapshot.ts';
import { inspectContainers } from '../../pipeline/verify/baseline/stack/service-containers.ts';
import { copiesOf } from '../../project/drill-file/targets.ts';
import { findService } from '../../project/mounts/lookup.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { findBackup } from '../../restorer/find-backup.ts';
import type { FoundBackup } from '../../restorer/found-backup.ts';
import { isWrittenDirectly } from '../../restorer/lab/lab-machines.ts';
import { restorerOf } from '../../restorer/restorer.ts';
import { askOwn } from '../../support/own-question.ts';
import { step } from '../../support/trace.ts';
import type { Seeded } from './deploy-seeded.ts';
import { type Dropped, findDropped } from './dropped.ts';
import { listUntouched } from './nights/untouched.ts';
import type { JobDrill } from './read-job.ts';
import { runBusyJob } from './run-busy.ts';

/** The job's backup and the baseline. Both are kept outside the lab, so they survive the loss of every node. */
export interface TakenBackup extends Pick<Seeded, 'data' | 'directory' | 'canStart'> {
  /** The drill with the copy of the backup as its source. */
  readonly read: ReadDrill;
  readonly found: FoundBackup;
  readonly dropped: Dropped;
  readonly jobPlaces: readonly JobPlace[];
  readonly marker: string;
  readonly working: readonly Working[];
  readonly unseeded: Snapshot;
  readonly before: Snapshot;
  readonly during: DuringJob;
  readonly after: Snapshot;
  /** Undefined if the job ran only once. */
  readonly secondNight:
    (Pick<SecondNight, 'untouched' | 'unaged'> & Pick<Seeded['calendar'], 'points'>) | undefined;
  /** The servers that refused the connections of the run that made this backup, and that exited with code 0. */
  readonly refusedBy?: readonly string[];
}

export const NIGHTS = ['first', 'tested', 'later'] as const;

/** Returns where the copy of the job's storage is, as it was after that night. */
export const copyIn = (directory: string, night: (typeof NIGHTS)[number] = 'tested'): string =>
  join(directory, `backup-${night}`);

/** @throws DrillError if the job fails, or its backup lacks a restore target: a finding, or `call-not-served` */
export async function takeBackup(drill: JobDrill, seeded: Seeded, marker: string): Promise<TakenBackup> {
  const { session, storage, calendar, data, directory, canStart, startedAt } = seeded;
  const record = (when: string): Promise<Snapshot> =>
    step(`record the baseline ${when} the job`, () => readSnapshot(session, data), { harness: true });
  const before = await record('before');
  // A request may change logs and sessions. It is sent between the two readings, so that the baseline shows
  // which data changes.
  const look = (earlier?: readonly Working[]): Promise<Working[]> =>
    step(
      'see what works',
      () => askOwn('look at the application', () => findWorking(session, startedAt, earlier)),
      { harness: true },
    );
  const beforeJob = await look();
  const { notes, during } = await runBusyJob(drill, seeded, before);
  // A script without `set -e` exits with code 0 after a refused upload.
  const orUnserved = (error: unknown): never => {
    throw blameLoop(blameUnserved(error, notes), drill.job.loops);
  };
  const [after] = await Promise.all([
    record('after'),
    step('copy the backup out of the lab', () => storage.collect(copyIn(directory))).catch(orUnserved),
  ]);
  const [{ read, found }, working] = await Promise.all([
    findInCopy(drill, copyIn(directory)).catch(orUnserved),
    // A service without a health check may still have been starting when it was probed before the job.
    look(beforeJob),
  ]);
  const dropped = findDropped(found.stored, (source) => {
    const services = read.targets.flatMap((one) => (copiesOf(one).includes(source) ? one.services : []));
    return isWrittenDirectly(session.swarm, homeOf(session, services), source);
  });
  return {
    read,
    found,
    dropped,
    jobPlaces: await findJobPlaces(drill, session),
    data,
    directory,
    canStart,
    marker,
    working,
    unseeded: seeded.unseeded ?? before,
    before,
    during,
    after,
    secondNight:
      drill.read.drill.nights === 1
        ? undefined
        : { untouched: listUntouched(found.stored), unaged: calendar.unaged, points: calendar.points },
  };
}

/** Finds the newest backup in a copy of the job's storage. @throws DrillError a finding if it lacks a restore target */
export async function findInCopy(
  drill: JobDrill,
  copy: string,
): Promise<Pick<TakenBackup, 'read' | 'found'>> {
  const read = withSources(drill.read, drill.storage.localDrill(copy));
  // A directory that the backup restores must not get its files from the working tree.
  const ofServers = drill.layout.groups.flatMap(({ mounts }) => mounts.filter(({ server }) => server));
  const restored = [...read.targets.flatMap(copiesOf), ...ofServers.map(({ source }) => source)];
  const ofProject = drill.ofProject
    .filter(({ path }) => !restored.some((one) => isWithin(path, one)))
    .map((one) => ({ ...one, except: [...one.except, ...restored] }));
  // A volume without a restore target stays empty, and the comparison names it.
  const origins = { ofProject, missingEntries: [], remarks: [] };
  const found = await step('find the backup', () =>
    findBackup(read, restorerOf(read), { at: undefined, origins }),
  );
  return { read, found };
}

/** Returns the nodes on which the job ran. A service without a container is started for it on the node of its data. */
async function findJobPlaces({ read: { drill, stacks } }: JobDrill, session: Session): Promise<JobPlace[]> {
  const places = [drill.backup ?? []].flat().map(async (one): Promise<JobPlace[]> => {
    if (!('in' in one)) return [{ node: homeOf(session, []).name }];
    const service = findService(one.in, stacks, 'backup.in');
    const nodes = (await inspectContainers(session, [service])).map(({ node }) => node);
    return (nodes.length > 0 ? nodes : [homeOf(session, [service.fullName])]).map(({ name }) => ({
      node: name,
      service,
    }));
  });
  return (await Promise.all(places)).flat();
}
