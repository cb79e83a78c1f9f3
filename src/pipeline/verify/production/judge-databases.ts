// Turns the tables and rows that production had, and the restore lacks, into findings.
import { describeChange } from '../trends/describe.ts';
import { compareWithProduction } from '../trends/production.ts';
import type { Remembered } from '../trends/remembered.ts';
import type { Change, Contents } from '../../../model/contents.ts';
import { count } from '../../../support/count.ts';
import type { Finding, Judged, Past } from '../application/findings.ts';
import type { DatabasePair } from './databases.ts';

/** @param history shows how fast each table changes */
export function judgeDatabases(
  pairs: readonly DatabasePair[],
  history: Remembered,
  { settle }: Pick<Past, 'settle'>,
): Judged {
  const unknown = pairs.flatMap(({ name, unknown: reason }) =>
    reason === undefined ? [] : `${name} is not fully compared with production: ${reason}`,
  );
  const tables = pairs.flatMap(({ production, restored }) =>
    Object.keys((restored && production.amounts.tables) ?? {}).map((name) => production.tables?.[name]),
  );
  const estimated = tables.filter((one) => one?.isEstimate ?? one?.isUnknown).length;
  const findings = pairs.flatMap((pair) => findMissing(pair, history[pair.name] ?? [])).map(settle);
  const compared = pairs.reduce((sum, pair) => sum + countCompared(pair), 0);
  return {
    findings: [
      ...findings,
      ...unknown.map((text): Finding => ({ thing: '', text, is: 'remark', number: 0 })),
    ],
    usual: {},
    compared,
    detail:
      compared === 0
        ? (unknown[0] ?? 'the manifest has no table that this drill restores')
        : `compared ${count(compared, 'count')} with production${estimated > 0 ? `; ${estimated} of them estimated or unknown` : ''}`,
    excluded: unknown.map((what) => ({ what, count: 1 })),
  };
}

const isUncounted = ({ restored, unknown }: DatabasePair): boolean => !restored && unknown !== undefined;

const countsOf = ({ production }: DatabasePair): number[] =>
  Object.values(production.amounts).flatMap((numbers) => Object.values(numbers));

const countCompared = (pair: DatabasePair): number =>
  pair.missingDatabases.length + (isUncounted(pair) ? 0 : countsOf(pair).length);

function findMissing(pair: DatabasePair, history: readonly Contents[]): Finding[] {
  const { name: server, production, restored, missingDatabases, takenAt = new Date() } = pair;
  const databases = missingDatabases.map(({ name, tables, rows }) =>
    wholeLoss(
      `${server}/${name}`,
      `the database ${name} (${server}) is missing: production had ${count(tables, 'table')} with ${count(rows, 'row')} in it`,
    ),
  );
  if (!restored)
    return databases.length > 0 || isUncounted(pair) || !countsOf(pair).some((number) => number > 0)
      ? databases
      : [
          wholeLoss(
            server,
            `the data of ${server} is missing: production had it, and the drill does not restore it`,
          ),
        ];
  const now: Contents = { ...restored, takenAt: takenAt.toISOString(), backup: '', release: '' };
  const before = history.filter((one) => one.takenAt < now.takenAt);
  return [
    ...databases,
    ...compareWithProduction(production, now, before).map((change) => toFinding(server, change, now)),
  ];
}

const wholeLoss = (thing: string, text: string): Finding => ({ thing, text, is: 'fault', number: 1 });

/** What is accepted is the missing share in percent, so an excluded table may grow. That share may double. */
function toFinding(server: string, change: Change, now: Contents): Finding {
  const percent = change.before ? 100 * (1 - (change.now ?? 0) / change.before) : 100;
  return {
    thing: `${server}/${change.name}`,
    text: describeChange(server, change, now),
    is: change.isLoss ? 'fault' : 'remark',
    number: percent,
    coveredBy: percent / 2,
  };
}
