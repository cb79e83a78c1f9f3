// Runs the team's job as on a busy night: beside a writer in each SQL database, and with its servers observed.
import type { BucketNote } from '../../pipeline/restore/runbook/servers/bucket-notes.ts';
import type { DuringJob } from '../../pipeline/verify/baseline/job/busy/checks.ts';
import { watchPauses } from '../../pipeline/verify/baseline/job/busy/open-files.ts';
import { type PairWriter, startWriters } from '../../pipeline/verify/baseline/job/busy/pair-writer.ts';
import { listDatabaseFiles, watchFiles } from '../../pipeline/verify/baseline/job/busy/watch-files.ts';
import { backupToolsOf, watchServer } from '../../pipeline/verify/baseline/job/busy/watch-servers.ts';
import type { Snapshot } from '../../pipeline/verify/baseline/job/snapshot.ts';
import { inspectContainers, isRunning } from '../../pipeline/verify/baseline/stack/service-containers.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { type DrillError, isFinding } from '../../support/errors.ts';
import { askOwn } from '../../support/own-question.ts';
import { step } from '../../support/trace.ts';
import type { Seeded } from './deploy-seeded.ts';
import type { JobDrill } from './read-job.ts';
import { runJobOnce } from './run-once.ts';

interface BusyRun {
  readonly notes: BucketNote[];
  readonly during: DuringJob;
}

/**
 * If the job fails beside the writers, it gets a second try without them.
 * @param before the baseline before the job
 * @throws as `runJobOnce`, with the error of the first try
 */
export async function runBusyJob(drill: JobDrill, seeded: Seeded, before: Snapshot): Promise<BusyRun> {
  const attempt = async (writers: readonly PairWriter[]): Promise<BusyRun | DrillError> => {
    await using watches = new AsyncDisposableStack();
    watches.defer(async () => {
      await stop(writers);
    });
    const finish = await watchJob(drill, seeded, before, watches);
    const notes = await runJobOnce(drill, seeded).catch((error: unknown) => {
      if (isFinding(error)) return error;
      throw error;
    });
    const writes = await stop(writers);
    const seen = await finish();
    return notes instanceof Error ? notes : { notes, during: { writes, ...seen } };
  };

  const { session, data } = seeded;
  const writers = await step('start writing to the databases', () => startWriters(session, data), {
    harness: true,
  });
  const first = await attempt(writers);
  if (!(first instanceof Error)) return first;
  if (writers.length === 0) throw first;
  // The job may run only once a day.
  await seeded.calendar.advance(1);
  const second = await step('try the job again without writes', () => attempt([]));
  if (second instanceof Error) throw first;
  const writes = await stop(writers);
  return { ...second, during: { ...second.during, writes, failure: first.message } };
}

const stop = (writers: readonly PairWriter[]): Promise<DuringJob['writes']> =>
  Promise.all(writers.map((writer) => writer.stop()));

const observe = <T>(when: string, look: () => Promise<T>): Promise<T> =>
  step(`look at the databases ${when} the job`, () => askOwn('observe the job', look), { harness: true });

type Watched = Pick<DuringJob, 'servers' | 'openFiles'>;

/** @returns a function to call after the job */
export async function watchJob(...args: Parameters<typeof watch>): ReturnType<typeof watch> {
  const finish = await observe('before', () => watch(...args));
  return () => observe('after', finish);
}

async function watch(
  { read }: JobDrill,
  { session, data }: Seeded,
  before: Snapshot,
  watches: AsyncDisposableStack,
): Promise<() => Promise<Watched>> {
  // A dump is never a copy of the server's files.
  const mayGetFiles = ({ fullName }: ServiceFacts): boolean =>
    read.runbook !== undefined ||
    read.targets.some(
      ({ kind, services }) => (kind === 'files' || kind === 'load') && services.includes(fullName),
    );
  const watching = await Promise.all(
    (await inspectContainers(session)).filter(isRunning).map(async (container) => {
      const { service } = container;
      const isServer = backupToolsOf(service) !== undefined && mayGetFiles(service);
      const files = listDatabaseFiles(container, data, before);
      if (!isServer && files.length === 0) return {};
      const pauses = watches.use(await watchPauses(container));
      return {
        server: isServer ? await watchServer(session, container, pauses) : undefined,
        files: files.length > 0 ? await watchFiles(container, files, pauses) : undefined,
      };
    }),
  );
  return async () => ({
    servers: await Promise.all(watching.flatMap(({ server }) => server?.() ?? [])),
    openFiles: (await Promise.all(watching.flatMap(({ files }) => files?.() ?? []))).flat(),
  });
}
