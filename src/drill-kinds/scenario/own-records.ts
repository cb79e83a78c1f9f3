// The drill's markers: rows in a table of its own, or files in a volume. They are written and read
// through a client that stays open in the service's container.
import type { Application } from '../../drill/plan.ts';
import { outputOf } from '../../lab/engine/process.ts';
import { RECORDS_DIRECTORY } from '../../model/own-writes.ts';
import { quoteLiteral } from '../../support/sql.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { ObjectFacts, ServiceFacts } from '../../project/compose/facts.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import { locateNamed } from '../../pipeline/verify/baseline/stack/locate-mount.ts';
import { type Client, Connection } from '../../lab/containers/connection.ts';
import { databaseTarget, sqlOf } from '../../pipeline/verify/baseline/stack/stack-database.ts';

export type OwnStorage =
  | { readonly kind: 'rows'; readonly service: ServiceFacts }
  | {
      readonly kind: 'files';
      readonly volume: ObjectFacts;
      readonly service: ServiceFacts;
      /** Where the service mounts it. */
      readonly path: string;
    };

/** Requests to a client. Each creates the table or directory, which may have been lost. */
interface Requests {
  readonly open: () => Promise<Client>;
  readonly write: (id: string) => string;
  /** Prints the stored ids, one per line. It may print others than `ids`, too. */
  readonly list: (ids: readonly string[]) => string;
}

export function ownRecords(session: Session, storage: OwnStorage): Application {
  const { swarm } = session;
  const requests = storage.kind === 'files' ? inFiles(session, storage) : inTable(swarm, storage.service);
  const connection = new Connection(requests.open);
  return {
    async write(id) {
      await connection.ask(requests.write(id));
    },
    async present(ids) {
      const there = new Set(await connection.ask(requests.list(ids)));
      return ids.filter((id) => there.has(id));
    },
  };
}

function inTable(swarm: Swarm, service: ServiceFacts): Requests {
  const server = sqlOf(service);
  const { name, create } = server.ownTable;
  return {
    write: (id) => `${create} INSERT INTO ${name} VALUES (${quoteLiteral(id)});`,
    list: (ids) =>
      `${create} SELECT id FROM ${name} WHERE id IN (${['', ...ids].map(quoteLiteral).join(', ')});`,
    open: async () => ({
      name: service.name,
      ...(await server.startClient(await databaseTarget(swarm, service))),
    }),
  };
}

/** A write returns only after the file is synced to disk. */
const inFiles = (
  session: Session,
  { volume, service, path }: Extract<OwnStorage, { kind: 'files' }>,
): Requests => ({
  write(id) {
    const file = `${RECORDS_DIRECTORY}/${id}`;
    return `mkdir -p ${RECORDS_DIRECTORY}\n: >${file}\nsync ${file} ${RECORDS_DIRECTORY} .`;
  },
  list: () => `ls -A ${RECORDS_DIRECTORY} 2>/dev/null || :`,
  async open() {
    // Each replica has its own volume, so always use the same one.
    const hasReplicas = service.mode === 'global' || service.replicas > 1;
    const first = hasReplicas ? await locateNamed(session, volume.fullName) : undefined;
    // Use the service's container, so that a write is acknowledged only while the service runs. If its image has no
    // shell, use a tool container.
    const { node, id } = await session.swarm.taskContainer(service.fullName, first?.node);
    const { containers } = node.engine;
    const needed = ['sh', '-c', 'command -v mkdir sync ls'];
    const { exitCode } = await outputOf(await containers.startProcess(id, needed));
    const shellIn = (directory: string): string[] => ['sh', '-c', 'cd "$0" && exec sh -e', directory];
    const running = await (exitCode === 0
      ? containers.startProcess(id, shellIn(path), { user: '0' })
      : node.startTool({ argv: shellIn('/data'), volumes: { [volume.fullName]: '/data' } }));
    return { name: `${service.name}: sh`, running, echo: (text) => `echo ${text}` };
  },
});
