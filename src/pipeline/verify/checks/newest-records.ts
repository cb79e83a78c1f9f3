// Records the newest row of each database that was restored from a dump, for the table on the report's first screen.
import type { RowSource } from '../../../databases/common/row-source.ts';
import { openRows } from '../../../databases/query.ts';
import { ownDatabaseOf, runsSql } from '../../../databases/recognise.ts';
import { reportFact, step } from '../../../support/trace.ts';
import { asWallTime } from '../application/application.ts';
import { findNewestRecord } from '../application/rows/newest-record.ts';
import { databaseFileOf } from '../application/stored.ts';
import type { Session } from '../../deploy/session.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import type { RestoredStacks } from './restored.ts';

/** Never fails: the checks report a database that can't be read. */
export async function recordNewestRecords({
  session,
  found,
  data,
  startedAt,
}: RestoredStacks): Promise<void> {
  const dumps = found.stored.filter(({ target }) => data.entries.get(target.name)?.kind === 'dump');
  const record = async (one: StoredTarget): Promise<void> => {
    const { name } = one.target;
    const source = await sourceOf(session, one);
    const rows = data.entries.get(name)?.counted.amounts.tables ?? {};
    const newest = source && (await findNewestRecord(source, rows, asWallTime(startedAt)));
    if (!newest) return;
    const changedAt = new Date(newest.at).toISOString();
    reportFact({ event: 'newest-record', of: name, column: newest.column, changedAt });
  };
  if (dumps.length > 0)
    await step('find the newest rows', () => Promise.allSettled(dumps.map(record)), { harness: true });
}

async function sourceOf(session: Session, one: StoredTarget): Promise<RowSource | undefined> {
  const { target } = one;
  const file = databaseFileOf(session, one);
  if (file) return file.database.openRows(file.volume, file.path);
  if (target.kind !== 'dump' || !runsSql(target.service)) return undefined;
  const { database: kind, fullName } = target.service;
  const sources = await openRows({ kind, swarm: session.swarm, service: fullName });
  const name = target.databaseName ?? ownDatabaseOf(target.service);
  return sources.find(({ database }) => database === name) ?? (sources.length === 1 ? sources[0] : undefined);
}
