// Judges a restore by what the drill observed during the backup job: does it show one moment, and is it a live copy?
import { PAIR_TABLES } from '../../../../../databases/common/pair.ts';
import type { Reading } from '../../../../../databases/common/reading.ts';
import { databaseOf, runsSql } from '../../../../../databases/recognise.ts';
import type { Check, Observation } from '../../../../../model/check.ts';
import type { Finding } from '../../../../../model/finding.ts';
import { notChecked, observed } from '../../../../../model/observation.ts';
import type { DataSet } from '../data-set.ts';
import type { Snapshot } from '../snapshot.ts';
import type { WriteLog } from './pair-writer.ts';
import type { DatabaseFile } from './watch-files.ts';
import { backupToolsOf, type Origin, type WatchedServer } from './watch-servers.ts';
import { found } from './wording.ts';

/** What the drill has observed while the job made its backup. */
export interface DuringJob {
  readonly writes: readonly WriteLog[];
  /** Why the job failed beside the writers. The backup is then from a second try without them. */
  readonly failure?: string;
  /** Whether the servers refused connections. `writes` are then of an earlier night, and only show who accepts writes. */
  readonly isRefused?: boolean;
  readonly servers: readonly WatchedServer[];
  readonly openFiles: readonly DatabaseFile[];
}

const ruleFiles = [
  'pipeline/verify/baseline/job/busy/',
  'databases/postgres/pair.ts',
  'databases/mariadb/pair.ts',
];

const failed = (fault: Finding): Observation =>
  observed({ compared: 1, differences: [fault], detail: fault });
const passed = (detail: string): Observation => observed({ compared: 1, differences: [], detail });
const warned = (warning: Finding): Observation =>
  notChecked(warning, { findings: [{ ...warning, is: 'remark' }] });

/** Returns the restored counter of each table that has one. */
function countersOf({ service, database }: WriteLog, { servers }: Snapshot): number[] {
  const databases = servers.get(service.fullName);
  const rows = databases instanceof Error ? [] : (databases?.get(database)?.pair ?? []);
  return PAIR_TABLES.flatMap(
    (table) => rows.find((row) => row.table === table && row.service === service.fullName)?.counter ?? [],
  );
}

/** @param data what was restored */
export const oneMomentChecks = (
  { writes, failure, isRefused }: DuringJob,
  data: DataSet,
  restored: Snapshot,
): Check[] =>
  writes.flatMap((log): Check[] => {
    const server = data.servers.find(({ service }) => service.fullName === log.service.fullName);
    if (!server || isRefused) return [];
    const subject = server.databases.length > 1 ? `${log.service.name}/${log.database}` : log.service.name;
    const observe = async (): Promise<Observation> =>
      failure === undefined
        ? judgeMoment(log, countersOf(log, restored))
        : warned(found('job-fails-beside-writes', { failure }));
    return [
      {
        kind: 'one-moment',
        ruleFiles,
        subject,
        name: `${subject}: the restore shows one moment`,
        required: true,
        covers: ['database rows'],
        doesNotProve: 'that different databases, or a database and its files, show the same moment',
        observe,
      },
    ];
  });

function judgeMoment({ service, database, waits }: WriteLog, counters: number[]): Observation {
  const [first, second] = counters;
  if (first === undefined) return notChecked(found('own-tables-left-out', { database }));
  if (first !== second)
    return failed(found('backup-inconsistent', { database, tools: backupToolsOf(service) ?? '' }));
  if (first === 0) return failed(found('backup-lacks-commit', { database }));
  return passed(`both tables show transaction ${first} of ${waits.length}`);
}

export const liveCopyCheck = (
  server: WatchedServer,
  origin: Exclude<Origin, 'other'>,
  during: DuringJob,
  restored: Snapshot,
): Check =>
  copyCheck(server.service.name, async () =>
    origin === 'protocol'
      ? passed('the copy has the label of a backup')
      : judgeCopy(server, during, restored),
  );

const copyCheck = (subject: string, observe: Check['observe']): Check => ({
  kind: 'no-live-copy',
  ruleFiles,
  subject,
  name: `${subject}: the restored files are no live copy`,
  required: true,
  covers: [],
  doesNotProve:
    'that the server stood still for the whole of the copy, if the job has stopped, paused or locked it',
  observe,
});

function judgeCopy({ service, was }: WatchedServer, during: DuringJob, restored: Snapshot): Observation {
  const about = {
    service: service.name,
    server: databaseOf(service)?.name ?? '',
    tools: backupToolsOf(service) ?? '',
  };
  const logs = during.writes.filter((log) => log.service.fullName === service.fullName);
  if (runsSql(service) && logs.length === 0)
    return notChecked(found('server-read-only', { service: service.name }));
  const isCold = (during.failure === undefined && !during.isRefused ? logs : []).flatMap((log) =>
    countersOf(log, restored).map((counter) => wasInterrupted(log, counter, was)),
  );
  if (isCold.length === 0 && was === 'unknown') return warned(found('possible-live-copy', about));
  return (isCold.length > 0 ? isCold.every(Boolean) : was === 'held')
    ? passed('the job has stopped, paused or locked the server')
    : failed(found('live-copy', about));
}

/** In seconds. No job pauses a server, copies its files and resumes it in less time. */
const SHORTEST_INTERRUPTION = 0.03;

/**
 * Whether the writer was interrupted at this counter, which may be on disk without an acknowledgement. A long wait
 * counts only if the job is known to have held the server: its own copy can stall a commit on the disk.
 */
function wasInterrupted({ waits, refused }: WriteLog, counter: number, was: WatchedServer['was']): boolean {
  const wait = Math.max(waits[counter - 1] ?? Infinity, waits[counter] ?? Infinity);
  return (
    refused.has(counter) || refused.has(counter + 1) || (was !== 'running' && wait >= SHORTEST_INTERRUPTION)
  );
}

type Snapshots = Readonly<Record<'before' | 'after' | 'restored', Snapshot>>;

export const rawFileChecks = ({ openFiles }: DuringJob, snapshots: Snapshots): Check[] =>
  [...new Set(openFiles.filter((file) => isRawCopy(file, snapshots)).map(({ name }) => name))].map((name) =>
    copyCheck(name, async () => warned(found('open-file-copied', { subject: name }))),
  );

/**
 * A raw copy keeps the counters in the header of the file. A copy that the database writes counts from zero: it
 * has one transaction, or one for each change of the schema.
 */
function isRawCopy({ source, node, path }: DatabaseFile, snapshots: Snapshots): boolean {
  const read = ({ copies }: Snapshot): Reading['changes'] => {
    const ofMount = copies.filter((one) => one.source === source);
    return (ofMount.find((one) => one.node === node) ?? ofMount[0])?.files.databases?.get(path)?.changes;
  };
  const [before, after, restored] = [snapshots.before, snapshots.after, snapshots.restored].map(read);
  if (!before || !after || !restored) return false;
  const { transactions, ofSchema } = restored;
  const isKept =
    ofSchema === before.ofSchema && before.transactions <= transactions && transactions <= after.transactions;
  return isKept && transactions > 1 && transactions !== ofSchema;
}
