// A database of production together with its restored counterpart, under the same table names.
import type { Production } from '../trends/production.ts';
import type { Table } from './manifest/format.ts';
import type { Counted } from '../../../model/contents.ts';
import type { Finding } from '../../../model/finding.ts';
import type { Session } from '../../deploy/session.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import type { RestoredData } from '../../restore/restored-data.ts';
import type { Restore } from './mounts.ts';
import { found } from './wording/databases.ts';

export interface RestoredDatabases extends Restore {
  readonly session: Session;
  readonly drill: Pick<BackupDrill, 'restore' | 'unused' | 'rto'>;
  readonly data: Pick<RestoredData, 'entries'>;
  readonly runbook?: object | undefined;
  readonly startedAt: number;
  /** Counts that an upgrade rehearsal took before the application could migrate the data. */
  readonly countedBefore?: ReadonlyMap<string, Counted | Error>;
  /** Set by a real restore, whose plan reports the servers that it does not restore. */
  readonly gaps?: readonly unknown[];
}

export interface DatabasePair {
  /** The entry of the drill, or else the service or the file's mount. */
  readonly name: string;
  readonly production: Production;
  /** Undefined if nothing restored it, or if it is `unknown`. */
  readonly restored: Counted | undefined;
  /** Their tables are not in `production`. */
  readonly missingDatabases: readonly {
    readonly name: string;
    readonly tables: number;
    readonly rows: number;
  }[];
  readonly takenAt?: Date;
  /** Set for a file without an entry of its own. Its path is private, and `name` is that of its mount. */
  readonly sqlite?: { readonly mount: string; readonly path: string };
  /** Why it cannot be compared. */
  readonly unknown?: Finding;
  /** Set if the reason is a failure of `swarm-drill manifest`. */
  readonly hasFailed?: true;
}

export const emptyPair = (name: string): DatabasePair => ({
  name,
  production: { amounts: {}, flaws: {} },
  restored: undefined,
  missingDatabases: [],
});

export const uncountedInProduction = (name: string, reason: string): DatabasePair => ({
  ...emptyPair(name),
  // Without that option, the command does not try to count such a database.
  ...(reason.includes('--count-untested')
    ? { unknown: found('database-not-counted-in-production', { subject: name, reason }) }
    : {
        unknown: found('production-database-not-fully-counted', { subject: name, reason }),
        hasFailed: true,
      }),
});

export const uncountedAfterRestore = (name: string, reason: string): DatabasePair => ({
  ...emptyPair(name),
  unknown: found('database-not-counted-after-restore', { subject: name, reason }),
});

export const toProduction = (
  tables: readonly Table[],
  countedAt: string,
  takenAt: Date | undefined,
  kind: 'tables' | 'objects' = 'tables',
): Production => ({
  amounts: { [kind]: Object.fromEntries(tables.map(({ name, rows }) => [name, rows ?? 0])) },
  flaws: {},
  tables: Object.fromEntries(
    tables.map(({ name, rows, estimated, deleted }) => [
      name,
      {
        isUnknown: rows === null,
        isEstimate: rows !== null && estimated !== undefined,
        ...(deleted !== undefined && { deleted }),
      },
    ]),
  ),
  ...(takenAt && { gap: (takenAt.getTime() - Date.parse(countedAt)) / 1000 }),
});

/** A runbook does not say which file of the backup it loads where. */
export const newestBackup = ({ found: { stored } }: Restore): Date | undefined =>
  stored.map(({ item }) => item.changedAt).toSorted((a, b) => +b - +a)[0];
