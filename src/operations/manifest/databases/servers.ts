// Recognises the database servers among production's containers, and counts their contents.
import { asService } from '../../../lab/containers/as-service.ts';
import { findTask } from '../../../lab/containers/task.ts';
import { countDataStore } from '../../../databases/count-live-store.ts';
import { type LiveServer, STATEMENT_TIMEOUT } from '../../../databases/common/live-count.ts';
import type { Database } from '../../../databases/database.ts';
import {
  databaseOf,
  dataStoreOf,
  isDataDirectory,
  kindOfImage,
  kindOfService,
} from '../../../databases/recognise.ts';
import type { Engine } from '../../../lab/engine/engine.ts';
import { orAborted } from '../../../support/abort.ts';
import { monotonic, utcNow } from '../../../support/clock.ts';
import { DrillError } from '../../../support/errors.ts';
import type { ServerRecord } from '../../../pipeline/verify/production/manifest/format.ts';
import type { Budget, LiveContainer } from '../live.ts';

/** More could exceed the limit for one line of a manifest. */
const MOST_DEFINITIONS = 50_000;

/** Returns one record per service that is a database server. A failure becomes its `unknown`. */
export async function recordServers(
  engine: Engine,
  containers: readonly LiveContainer[],
  budget: Budget,
): Promise<ServerRecord[]> {
  const records: ServerRecord[] = [];
  // One server at a time, to limit the load on production.
  for (const replicas of Map.groupBy(
    containers,
    ({ project, service }) => `${project}/${service}`,
  ).values()) {
    const container = (replicas.find(isRunning) ?? replicas[0]) as LiveContainer;
    const { project, service } = container;
    const database = databaseOf(
      describe(
        container,
        containers.filter((one) => one.project === project),
      ),
    );
    if (!database) continue;
    const countedAt = utcNow();
    const counted = await countServer(engine, container, database, budget);
    if (!counted) continue;
    const { definitions, ...rest } = counted;
    records.push({
      record: 'server',
      project,
      service,
      product: database.name,
      countedAt,
      ...rest,
      ...(definitions && definitions.length <= MOST_DEFINITIONS && { definitions }),
    });
  }
  return records;
}

/** Whether a database server keeps its own files at this path of the container. */
export function isServerData(container: LiveContainer, path: string): boolean {
  const service = describe(container);
  return isDataDirectory(service, path) || dataStoreOf(service)?.data.test(path) === true;
}

const isRunning = ({ inspection }: LiveContainer): boolean => inspection.State.Status === 'running';

function describe(
  { service: name, inspection, environment }: LiveContainer,
  project: readonly LiveContainer[] = [],
) {
  const { Config, Mounts } = inspection;
  const service = {
    name,
    image: Config.Image,
    run: [Config.Entrypoint ?? [], Config.Cmd ?? []].flat().join(' '),
    environment,
    mounts: Mounts.map(({ Destination }) => ({ target: Destination })),
  };
  const others = project.flatMap((one) => kindOfImage(one.inspection.Config.Image) ?? []);
  return { ...service, database: kindOfService(service, others) };
}

/** Returns undefined if the container has no server process: backup sidecars often use the server's image. */
async function countServer(
  engine: Engine,
  container: LiveContainer,
  database: Database,
  budget: Budget,
): Promise<LiveServer | undefined> {
  if (!isRunning(container)) return { databases: [], unknown: 'its container is not running' };
  const service = asService(engine, container.service, container.inspection.Id);
  const deadline = monotonic() + budget.counting;
  // A server that hangs must not use up the time of the others.
  const hung = new AbortController();
  const timer = setTimeout(() => hung.abort(), (budget.counting + STATEMENT_TIMEOUT) * 1000);
  const signal = AbortSignal.any([budget.signal, hung.signal]);
  try {
    signal.throwIfAborted();
    return await orAborted(signal, async () =>
      database.sql
        ? database.sql.countLive(service, { deadline, signal })
        : countDataStore(await findTask(service), database, describe(container), budget),
    );
  } catch (error) {
    const { code, command }: Partial<DrillError> = error instanceof DrillError ? error : {};
    if (code === 'no-server' && command === undefined) return undefined;
    // The client's own message may quote a password or a value.
    const reason =
      code === 'no-access' ? 'could not sign in with the credentials of its container' : 'its client failed';
    return { databases: [], unknown: signal.aborted ? 'it did not answer before the timeout' : reason };
  } finally {
    clearTimeout(timer);
  }
}
