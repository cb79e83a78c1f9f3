// Turns the tables and rows that production had, and the restore lacks, into findings.
import { findingOfChange } from '../trends/change-finding.ts';
import { compareWithProduction } from '../trends/production.ts';
import type { Remembered } from '../trends/remembered.ts';
import { BECAUSE } from '../trends/wording/because.ts';
import { leastToCover } from '../../../formats/wide-acceptances.ts';
import type { Accepted, Change, Contents } from '../../../model/contents.ts';
import type { Finding as Worded } from '../../../model/finding.ts';
import { type Finding, type Judged, notCheckedFor, type Past } from '../application/findings.ts';
import type { DatabasePair } from './databases.ts';
import { toDoubts } from './failures.ts';
import { describeComparedCounts, found, WITHOUT_COUNT } from './wording/databases.ts';

/** @param history shows how fast each table changes @param accepted all that the drill has, for tables that are purged regularly */
export function judgeDatabases(
  pairs: readonly DatabasePair[],
  history: Remembered,
  { settle }: Pick<Past, 'settle'>,
  accepted: readonly Accepted[] = [],
): Judged {
  const unknown = pairs.flatMap((pair) => pair.unknown ?? []);
  const tables = pairs.flatMap(({ production, restored }) =>
    Object.keys((restored && production.amounts.tables) ?? {}).map((name) => production.tables?.[name]),
  );
  const estimated = tables.filter((one) => one?.isEstimate ?? one?.isUnknown).length;
  const findings = pairs.flatMap((pair) => findMissing(pair, history[pair.name] ?? [], accepted)).map(settle);
  const compared = pairs.reduce((sum, pair) => sum + countCompared(pair), 0);
  const remarks = pairs.flatMap((pair) => (pair.hasFailed ? [] : (pair.unknown ?? [])));
  return {
    findings: [
      ...findings,
      ...toDoubts(pairs.flatMap(listFailures)).map(settle),
      ...remarks.map((one): Finding => ({ ...one, thing: '', is: 'remark', number: 0 })),
    ],
    usual: {},
    compared,
    ...(compared === 0
      ? notCheckedFor([unknown[0] ?? found('no-restored-table-in-manifest')])
      : { detail: describeComparedCounts(compared, estimated) }),
    excluded: unknown.map(({ text }) => ({ what: text, count: 1 })),
  };
}

function listFailures({ name, production, unknown, hasFailed }: DatabasePair): Worded[] {
  if (unknown) return hasFailed ? [unknown] : [];
  return Object.values(production.tables ?? {}).some(({ isUnknown }) => isUnknown)
    ? [found('production-database-not-fully-counted', { subject: name, reason: WITHOUT_COUNT })]
    : [];
}

const isUncounted = ({ restored, unknown }: DatabasePair): boolean => !restored && unknown !== undefined;

const countsOf = ({ production }: DatabasePair): number[] =>
  Object.values(production.amounts).flatMap((numbers) => Object.values(numbers));

const countCompared = (pair: DatabasePair): number =>
  pair.missingDatabases.length + (isUncounted(pair) ? 0 : countsOf(pair).length);

function findMissing(
  pair: DatabasePair,
  history: readonly Contents[],
  accepted: readonly Accepted[],
): Finding[] {
  const { name: server, production, restored, missingDatabases, takenAt = new Date() } = pair;
  const databases = missingDatabases.map(({ name, tables, rows }) =>
    wholeLoss(
      `${server}/${name}`,
      found('production-database-missing', { subject: server, database: name, tables, rows }),
    ),
  );
  if (!restored)
    return databases.length > 0 || isUncounted(pair) || !countsOf(pair).some((number) => number > 0)
      ? databases
      : [wholeLoss(server, found('production-data-not-restored', { subject: server }))];
  const now: Contents = { ...restored, takenAt: takenAt.toISOString(), backup: '', release: '' };
  const before = history.filter((one) => one.takenAt < now.takenAt);
  const own = accepted.filter(({ of }) => of === server);
  return [
    ...databases,
    ...compareWithProduction(production, now, before, own).map((change) => toFinding(server, change, now)),
  ];
}

const wholeLoss = (thing: string, loss: Worded): Finding => ({ ...loss, thing, is: 'fault', number: 1 });

/** What is accepted is the missing share in percent, so an excluded table may grow. */
function toFinding(server: string, change: Change, now: Contents): Finding {
  const percent = change.before ? 100 * (1 - (change.now ?? 0) / change.before) : 100;
  return {
    ...findingOfChange(server, change, now),
    thing: `${server}/${change.name}`,
    is: change.isDoubt ? 'doubt' : change.isLoss ? 'fault' : 'remark',
    number: percent,
    // An estimate drifts by a tenth.
    coveredBy: change.because === BECAUSE.unconfirmedEstimate ? percent - 10 : percent,
    coveredByWide: leastToCover(percent),
  };
}
