// Brings back the data of database servers, and counts it, while nothing runs that could write to them.
import { Readable } from 'node:stream';
import { minutes, type Seconds } from '../../support/clock.ts';
import { count } from '../../support/count.ts';
import { labFailure, reasonOf, usage } from '../../support/errors.ts';
import { currentSignal, step } from '../../support/trace.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { findBreaking, USE_COMPOSE } from '../../project/compose/swarm-changes.ts';
import { listTablesByDatabase, type TablesByDatabase } from '../../databases/list-tables.ts';
import { dataStoreOf, isCountable, runsSql } from '../../databases/recognise.ts';
import { deploymentOf } from '../deploy/deployment.ts';
import { awaitRunning, awaitServers, inRecovery, isNotRunning } from '../deploy/running.ts';
import { hasNoApplication, type Session } from '../deploy/session.ts';
import { USE_OTHER_IMAGE } from './chosen-server.ts';
import { isTyped, type LoadTarget } from '../../project/drill-file/load-target.ts';
import type { DumpTarget } from '../../project/drill-file/targets.ts';
import type { StoredTarget } from '../locate/find-stored.ts';
import { loadDump, openForServer } from './load-dumps.ts';
import { awaitReplay } from './load/await-replay.ts';
import { countWhenReady } from './load/count-service.ts';
import { awaitSetUp, type LoadedByTool, loadWithTool, toolOf } from './load/load-with-tool.ts';
import type { Artifacts, RestoredEntry } from './restored-data.ts';
import { describeUnasked, isUnasked } from '../../support/own-question.ts';
import { mountedBy, overlap } from '../../project/drill-file/early-services.ts';

/** For the crashes of a database server: no other service runs that it could be waiting for. */
const PATIENCE = minutes(1);

interface ForServers {
  /** Those that a running server loads. */
  readonly dumps: readonly StoredTarget<DumpTarget>[];
  readonly loads: readonly StoredTarget<LoadTarget>[];
  readonly artifacts?: Artifacts['servers'];
}

/**
 * Runs the tools that need their service to be stopped, starts the servers, and then loads the dumps and runs the other tools.
 * @param limit how long servers may take to start
 * @returns what came back, by the names of the entries; and the services that run now
 */
export async function fillServers(
  session: Session,
  { dumps, loads, artifacts = [] }: ForServers,
  limit: Seconds,
) {
  const entries = new Map<string, RestoredEntry>();
  const runTool = (one: StoredTarget<LoadTarget>): Promise<LoadedByTool> =>
    step(`restore ${one.target.name} with its own tool`, () => loadWithTool(session, one, limit), {
      target: one.target.name,
    });
  const stopped = loads.filter(({ target }) => toolOf(target).needs !== 'running');
  await setUp(session, servicesOf(stopped.filter(({ target }) => toolOf(target).needs === 'set-up')), limit);
  const written = new Map(await Promise.all(stopped.map(async (one) => [one, await runTool(one)] as const)));

  const needed = loads.filter((one) => !written.has(one) || isCountable(one.target.service));
  const started = [...servicesOf([...dumps, ...needed]), ...artifacts.map(({ service }) => service)];
  const byServer = [...Map.groupBy(dumps, ({ target }) => target.service).values()];
  using first = openAhead(byServer.flatMap((ofServer) => ofServer.slice(0, 1)));
  await startServers(session, started, limit, { withDumps: servicesOf(dumps), filled: servicesOf(stopped) });
  await Promise.all([
    // One after the other in each server: they create the same roles.
    ...byServer.map(async (ofServer) => {
      for (const one of ofServer) {
        const { name } = one.target;
        const loaded = await step(
          `load the dump of ${name}`,
          () => loadDump(session, one, first.opening.get(one)),
          { target: name },
        );
        entries.set(name, { ...loaded, kind: 'dump' });
      }
    }),
    ...artifacts.map(({ name, restore }) => step(`restore ${name}`, restore)),
    ...loads.map(async (one) => {
      const loaded = written.get(one) ?? (await runTool(one));
      const { by, service } = one.target;
      if (isTyped(by) && by.stopped) await awaitReplay(session, service, limit);
      entries.set(one.target.name, { ...loaded, kind: 'load', ...(await countLoaded(session, one.target)) });
    }),
  ]);
  const inOrder = [...dumps, ...loads].map(
    ({ target: { name } }) => [name, entries.get(name) as RestoredEntry] as const,
  );
  return { entries: new Map(inOrder), started };
}

/** Omits a server that cannot be queried: counting its rows has already reported why. */
export async function listLoadedTables(
  { swarm }: Session,
  servers: readonly ServiceFacts[],
): Promise<Map<string, TablesByDatabase>> {
  const listed = await Promise.allSettled(
    [...new Set(servers)]
      .filter(runsSql)
      .map(
        async ({ database: kind, fullName: service }) =>
          [service, await listTablesByDatabase({ kind, swarm, service })] as const,
      ),
  );
  currentSignal().throwIfAborted();
  return new Map(listed.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : [])));
}

/** While the servers start, a store derives its key or reads an archive up to the dump. Whoever loads a dump gets its error. */
function openAhead(dumps: readonly StoredTarget<DumpTarget>[]) {
  const opening = new Map(dumps.map((one) => [one, openForServer(one.item)]));
  const opened = [...opening.values()].map((dump) => dump.catch(() => undefined));
  return {
    opening,
    [Symbol.dispose]() {
      for (const one of opened)
        void one.then((dump) => {
          if (dump?.content instanceof Readable) dump.content.on('error', () => undefined).destroy();
        });
    },
  };
}

const servicesOf = (all: readonly StoredTarget<DumpTarget | LoadTarget>[]): ServiceFacts[] =>
  all.map(({ target }) => target.service);

/** Lets the images of these services write their configuration, and stops them again. */
async function setUp(session: Session, services: readonly ServiceFacts[], limit: Seconds): Promise<void> {
  if (services.length === 0) return;
  await startServers(session, services, limit);
  await Promise.all(services.map((service) => awaitSetUp(session, service, limit)));
  await deploymentOf(session).hold();
}

/** A tool may restore nothing, and end without an error. */
async function countLoaded(session: Session, { name, service }: LoadTarget) {
  const counted = { amounts: {}, flaws: {} };
  const store = dataStoreOf(service)?.name ?? service.image;
  if (!isCountable(service))
    return {
      counted,
      uncounted: `swarm-drill does not know how to count records in this kind of service (${store})`,
    };
  return step(`count what ${name} has`, () => countWhenReady(session, service)).then(
    (found) => ({ counted: found }),
    // It may want an account that nobody here knows.
    (error: unknown) => ({
      counted,
      uncounted: isUnasked(error) ? describeUnasked(error) : `${store} can’t be queried: ${reasonOf(error)}`,
    }),
  );
}

/**
 * Starts database servers, and nothing that could write to them. Those that don't answer SQL may not be ready then: their own tools say that.
 * @param options.withDumps they answer SQL, also if their image does not show it
 * @param options.filled a tool has written their files
 */
export async function startServers(
  session: Session,
  servers: readonly ServiceFacts[],
  limit: Seconds,
  { withDumps = [], filled = [] }: Partial<Record<'withDumps' | 'filled', readonly ServiceFacts[]>> = {},
): Promise<void> {
  const { swarm } = session;
  const names = [...new Set(servers.map(({ fullName }) => fullName))];
  if (names.length === 0) return;
  await deploymentOf(session).release(limit, names);
  await step(`start ${count(names.length, 'database server')}`, async () => {
    await awaitRunning(swarm, servers, { limit, patience: PATIENCE });
    await awaitServers(swarm, [...new Set([...withDumps, ...servers.filter(runsSql)])], inRecovery(limit));
  }).catch((error: unknown) => {
    const change = isNotRunning(error) && findBreaking(session.stacks, names);
    if (change)
      throw usage(
        `${change.reason}. That is probably why the service failed with this error: ${reasonOf(error)}`,
        USE_COMPOSE,
      );
    // Of a dump alone, a server of the same image has already loaded the files.
    const hasData = (one: ServiceFacts): boolean => filled.includes(one) || hasRestoredFiles(session, one);
    if (!isNotRunning(error) || (!hasNoApplication(session) && servers.some(hasData))) throw error;
    throw labFailure(`a database server failed to start before any data was loaded: ${reasonOf(error)}`, {
      code: error.code,
      output: error.output,
      hint: hasNoApplication(session)
        ? USE_OTHER_IMAGE
        : 'The service may need a variable, a directory or a file owner that only production has. To find out, start it from your compose file on a test machine, with empty volumes. If it starts there, run `swarm-drill doctor` on the machine that runs the drill. This error says nothing about the backup.',
    });
  });
}

/** Whether the server starts on anything of the backup. */
function hasRestoredFiles({ copied, stacks, addedVolumes }: Session, server: ServiceFacts): boolean {
  const isShared = (path: string): boolean => mountedBy(server, stacks).some((one) => overlap(one, path));
  return copied === undefined || addedVolumes?.has(server.fullName) === true || copied.some(isShared);
}
