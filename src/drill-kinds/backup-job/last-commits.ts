// Commits rows in each SQL server up to the moment of a power cut, and reads which of them have survived.
import { setTimeout as sleep } from 'node:timers/promises';
import type { SqlKind } from '../../databases/all.ts';
import { runsSql, sqlServerOf } from '../../databases/recognise.ts';
import { Connection } from '../../lab/containers/connection.ts';
import type { Check } from '../../model/check.ts';
import { commitsSurvive, type Committed } from '../../pipeline/verify/baseline/job/commits-survive.ts';
import { withServer } from '../../pipeline/verify/baseline/job/connect.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { monotonic, type Seconds } from '../../support/clock.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { once } from '../../support/once.ts';
import { quoteLiteral } from '../../support/sql.ts';
import { currentSignal, reportFact, step } from '../../support/trace.ts';
import type { JobDrill } from './read-job.ts';
import type { Recovery } from './recovery/recovery.ts';

const IDS = Array.from({ length: 20 }, (_, index) => `last-${index + 1}`);
/** The row that is on disk before the others are committed. */
const FLUSHED = 'flushed';
/** The commits take at least this many seconds: a server that was idle flushes the first ones at once. */
const LEAST_SECONDS = 0.3;
/** Linux writes back what is older, so a longer RPO can't be missed. */
const WRITEBACK_SECONDS = 35;

interface Table extends Pick<Committed, 'service' | 'settings' | 'refusal'> {
  readonly insert: (id: string) => Promise<unknown>;
  /** Returns the IDs in the table. The first result is cached. */
  readonly read: () => Promise<readonly string[]>;
}

export class LastCommits {
  readonly #tables: readonly Table[];
  readonly #rpo: Seconds | undefined;
  /** When each commit was sent, on the monotonic clock. */
  readonly #sentAt = new Map<string, number>();
  #cutAt = 0;

  private constructor(tables: readonly Table[], rpo: Seconds | undefined) {
    this.#tables = tables;
    this.#rpo = rpo;
  }

  /** Creates a table in each server, and has the server write out all earlier commits. */
  static async prepare(recovery: Recovery): Promise<LastCommits> {
    const create = (): Promise<Table[]> =>
      Promise.all(
        recovery.backup.data.servers.flatMap(({ service, databases }) => {
          const database = databases.find(({ hasTarget }) => hasTarget) ?? databases[0];
          return runsSql(service) && database ? createTable(recovery, service, database.name) : [];
        }),
      );
    const tables = await step('prepare the last commits', create, { harness: true });
    return new LastCommits(tables, rpoOfEntry(recovery.drill));
  }

  /** Returns as soon as the last commit is acknowledged. */
  async write(): Promise<void> {
    const tables = this.#writable;
    if (tables.length === 0) return;
    const rpo = this.#rpo ?? Infinity;
    const isAtRisk = rpo < WRITEBACK_SECONDS && tables.some(({ settings }) => settings.length > 0);
    // Only commits that take longer than the RPO can show that it is missed.
    const pause = Math.max(LEAST_SECONDS, isAtRisk ? rpo * 1.2 : 0) / IDS.length;
    for (const id of IDS) {
      await sleep(pause * 1000);
      this.#sentAt.set(id, monotonic());
      await Promise.all(tables.map(({ insert }) => insert(id)));
      reportFact({ event: 'written', ids: [id] });
    }
    this.#cutAt = monotonic();
  }

  /** @param restored the full names of the servers that the recovery has restored from the backup */
  checks(restored: readonly string[]): Check[] {
    return this.#tables
      .filter(({ service }) => !restored.includes(service.fullName))
      .map((table) =>
        commitsSurvive({
          ...table,
          rpo: this.#rpo,
          total: IDS.length,
          findLost: async () => {
            const kept = await table.read();
            if (!kept.includes(FLUSHED)) return undefined;
            const lost = [...this.#sentAt].filter(([id]) => !kept.includes(id));
            return { lost: lost.length, seconds: this.#cutAt - (lost[0]?.[1] ?? this.#cutAt) };
          },
        }),
      );
  }

  /** Returns the commits that every server still has. The check of a server reports why it can't be read. */
  async surviving(): Promise<string[]> {
    const kept = await Promise.all(this.#writable.map(({ read }) => read().catch((): string[] => [])));
    return [...this.#sentAt.keys()].filter((id) => kept.every((ids) => ids.includes(id)));
  }

  get #writable(): Table[] {
    return this.#tables.filter(({ refusal }) => refusal === undefined);
  }
}

/** The RPO of the file, or of `all`, is meant for the backup, and excuses no lost commit. */
const rpoOfEntry = ({ read }: JobDrill): Seconds | undefined =>
  [read.drill.disaster ?? []]
    .flat()
    .flatMap((entry) =>
      typeof entry === 'object' && entry.name === 'power-cut' ? (entry.rpo ?? []) : [],
    )[0];

async function createTable(
  recovery: Recovery,
  service: ServiceFacts & { readonly database: SqlKind },
  database: string,
): Promise<Table> {
  const sql = sqlServerOf(service.database);
  const { name, create } = sql.ownTable;
  const connect = (): Connection =>
    new Connection(async () => ({
      name: service.name,
      ...(await withServer(recovery.session.swarm, service, 'start a client', (source) =>
        source.startClient(database),
      )),
    }));
  // A replica also gets the rows of its primary.
  const prefix = `${service.fullName.slice(-80)} `;
  const toInsert = (id: string): string =>
    `BEGIN; INSERT INTO ${name} VALUES (${quoteLiteral(prefix + id)}); COMMIT;`;
  const connection = connect();
  const table = {
    service,
    insert: (id: string) => connection.ask(toInsert(id)),
    read: once(async () =>
      (await connect().ask(`${create} SELECT id FROM ${name};`)).flatMap((id) =>
        id.startsWith(prefix) ? id.slice(prefix.length) : [],
      ),
    ),
  };
  // Whatever its settings, a server writes out its log when it drops a table.
  const flush = `CREATE TABLE IF NOT EXISTS ${name}_flush (id int); DROP TABLE IF EXISTS ${name}_flush;`;
  try {
    const lines = await connection.ask(`${create} ${toInsert(FLUSHED)} ${flush} ${sql.listUnsafeSettings}`);
    const words = lines.map((line) => line.split(' '));
    return {
      ...table,
      settings: words.map(([one = '', value = '', safe = '']) => ({ name: one, value, safe })),
    };
  } catch (error) {
    currentSignal().throwIfAborted();
    if (!(error instanceof DrillError && error.code === 'record-failed')) throw error;
    return { ...table, settings: [], refusal: reasonOf(error) };
  }
}
