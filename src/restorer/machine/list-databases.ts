// Lists the databases of a server that a machine already has. It only reads.
import { countDataStore } from '../../databases/count-live-store.ts';
import { listTablesByDatabase } from '../../databases/list-tables.ts';
import { dataStoreOf, runsSql, sqlServerOf } from '../../databases/recognise.ts';
import { asService } from '../../lab/containers/as-service.ts';
import { findTask } from '../../lab/containers/task.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { orAborted } from '../../support/abort.ts';
import { seconds } from '../../support/clock.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { currentSignal } from '../../support/trace.ts';
import type { Machine } from './machine.ts';
import { runScript } from './run-script.ts';

export interface ExistingServer {
  readonly service: ServiceFacts;
  readonly machine: Machine;
  /** The id of its container, if that runs. */
  readonly running: string | undefined;
  /** The volumes and directories that may have its data. */
  readonly sources: readonly string[];
}

/** A server that has to be restored may well hang. */
const PATIENCE = seconds(20);

/** Queries the server, or else reads its files. A database without tables may be left out. @returns undefined if neither works */
export async function listDatabases(server: ExistingServer): Promise<string[] | undefined> {
  const timeout = AbortSignal.timeout(scaled(PATIENCE) * 1000);
  const queried = await orAborted(timeout, () => query(server)).catch(() => undefined);
  currentSignal().throwIfAborted();
  // Its files may be damaged, and that must not stop the restore that replaces them.
  const listed = queried ?? (await readFiles(server).catch(() => undefined));
  currentSignal().throwIfAborted();
  return listed;
}

async function query({ service, machine, running }: ExistingServer): Promise<string[] | undefined> {
  if (running === undefined) return undefined;
  const server = asService(machine.engine, service.fullName, running);
  if (runsSql(service))
    return [...(await listTablesByDatabase({ ...server, kind: service.database })).keys()];
  const store = dataStoreOf(service);
  if (!store) return undefined;
  const { databases } = await countDataStore(await findTask(server), store, service, {
    counting: seconds(0),
  });
  const parts = databases[0]?.tables.map(({ name }) => store.databaseOfPart?.(name) ?? name);
  return parts && [...new Set(parts)];
}

/** Goes to the shallowest directory below /data that has the file `$1`: a deeper one may be a base backup. */
const TO_DATA = `file=$(find /data -maxdepth 6 -path "*/$1" -printf '%d %p\\n' | sort -n | sed -n '1s/^[0-9]* //p')
[ -n "$file" ] || exit 0
cd "\${file%/"$1"}"`;

async function readFiles({ service, machine, sources }: ExistingServer): Promise<string[] | undefined> {
  if (!runsSql(service)) return undefined;
  const { inDataFolder, listAtRest } = sqlServerOf(service.database);
  const printed = await runScript(machine, {
    purpose: `list the databases of ${service.name}`,
    text: `${TO_DATA}\n${listAtRest.script}`,
    args: [inDataFolder],
    reads: Object.fromEntries(sources.map((source, index) => [`/data/${index}`, source])),
  });
  return listAtRest.read(printed);
}
