// The check that files that rows refer to exist: a dump of last night beside the uploads of last month loads without an error.
import type { RowSource } from '../../../../databases/common/row-source.ts';
import { openRows } from '../../../../databases/query.ts';
import type { Finding as Coded } from '../../../../model/finding.ts';
import { HOUR } from '../../../../support/dates-in-names.ts';
import { runsSql } from '../../../../databases/recognise.ts';
import { servicesOf } from '../../../deploy/session.ts';
import type { RestoredApplication } from '../application.ts';
import { type Judged, notCheckedFor, type Past } from '../findings.ts';
import type { Survey } from '../survey.ts';
import { whenServerIsUp } from '../when-server-is-up.ts';
import { NO_FILES } from '../wording/checks.ts';
import { findEmptyBesideRows } from './empty-folders.ts';
import { ENOUGH, sampleColumns } from './find-columns.ts';
import { judgeRows, readBefore } from './judge-rows.ts';
import { type Matched, matchColumn } from './match-column.ts';
import type { BackupTimes } from './sort-missing.ts';
import { found } from './wording.ts';

/** Without an RPO: a nightly backup, and the time that it takes. */
const ALLOWED = 26 * HOUR;

/** @throws DrillError if a database can't be asked */
export async function checkRows(
  application: RestoredApplication,
  survey: Promise<Survey>,
  past: Past,
): Promise<Judged> {
  const { session, backupAt, rpo } = application;
  const { swarm } = session;
  const servers = servicesOf(session).filter(runsSql);
  const [surveyed, ...ofServers] = await Promise.all([
    survey,
    ...servers.map((server) =>
      whenServerIsUp(application, server, () =>
        openRows({ kind: server.database, swarm, service: server.fullName }),
      ),
    ),
  ]);
  const files = [...application.databaseFiles, ...surveyed.databaseFiles];
  const ofFiles = [...new Map(files.map((file) => [`${file.volume.name}/${file.path}`, file])).values()];
  const sources = [
    ...ofServers.flat(),
    ...ofFiles.map(({ database, volume, path }) => database.openRows(volume, path)),
  ];
  const times = { backupAt: Number(backupAt), allowed: rpo === undefined ? ALLOWED : rpo * 1000 };
  return compareRows(sources, surveyed, times, past);
}

/** Finds the columns that name files, reads all of each, and judges what is missing. */
export async function compareRows(
  sources: readonly RowSource[],
  { names, folders }: Pick<Survey, 'names' | 'folders'>,
  times: BackupTimes,
  past: Omit<Past, 'conclude'>,
): Promise<Judged> {
  const sampled = (await Promise.all(sources.map((source) => sampleColumns(source, names)))).flat();
  // A column is known from earlier backups, also if tonight none of its files came back.
  const columns = sampled.map((column) => ({
    ...column,
    shapes: new Map([...column.shapes, ...(readBefore(past.usual, column.label)?.shapes ?? [])]),
  }));
  const matched: Matched[] = [];
  for (const column of columns) if (column.shapes.size > 0) matched.push(await matchColumn(column, names));
  const judged = judgeRows(matched, times, past);
  const findings = [...judged.findings, ...findEmptyBesideRows(columns, folders).map(past.settle)];
  if (judged.compared > 0) return { ...judged, findings };
  const explain = (): Coded => {
    if (sources.length === 0) return found('no-sql-database');
    if (folders.length === 0) return NO_FILES;
    if (columns.length === 0) return found('no-text-values');
    if (matched.length > 0) return found('no-referenced-file-due');
    return found('no-file-references', { minimumFiles: ENOUGH, searchedColumns: columns.length });
  };
  return { ...judged, findings, ...notCheckedFor([explain()]) };
}
