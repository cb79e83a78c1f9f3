// Turns the rows of a table into tests, which share one server.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CheckResult } from '../../../src/model/check.ts';
import { wholeOf } from '../../../src/model/finding.ts';
import { reasonsOf } from '../../support/findings.ts';
import type { Need } from '../../support/needs.ts';
import { type DataKind, DRILLS, Host, resultOf } from './host.ts';
import { type Expected, type Row, WARNINGS } from './row.ts';

export const NEEDS: Readonly<Record<DataKind | 'sqlite', readonly Need[]>> = {
  files: ['root', 'unshare', 'python3', 'GNU tar', 'rsync', 'setfattr', 'setfacl', 'setcap'],
  sqlite: ['root', 'unshare', 'python3', 'GNU tar', 'sqlite3'],
  postgres: ['root', 'unshare', 'Postgres', 'script'],
  mariadb: ['root', 'unshare', 'MariaDB'],
};

/** Call it in a suite. */
export function testRows(kind: DataKind, rows: readonly Row[]): void {
  let host: Host;
  beforeAll(async () => {
    host = await Host.start(kind);
  });
  afterAll(() => host[Symbol.asyncDispose]());

  for (const row of rows)
    test(`${row.kind}: ${row.name}`, async () => {
      const results = await host.drill(row.trip);
      for (const drill of DRILLS) {
        const expected = row.expected[drill];
        if (expected) expectOutcome(results[drill], expected, describeChecks(drill, results[drill]));
      }
    });
}

export const describeChecks = (drill: string, checks: readonly CheckResult[]): string =>
  [
    `the ${drill} drill`,
    ...checks.map(({ result, name, detail }) => `  ${result}: ${name}: ${detail}`),
    '',
  ].join('\n');

function expectOutcome(
  checks: readonly CheckResult[],
  { result, finding, isClean }: Expected,
  said: string,
): void {
  expect.soft(resultOf(checks), said).toBe(result);
  if (resultOf(checks) !== result) return;
  expectNumbersAddUp(checks, said);
  if (isClean) expectClean(checks, said);
  if (!finding) return;

  const { code, names, advice = [], params = {} } = finding;
  const is = ({ fail: 'fault', unproven: 'doubt', pass: 'remark' } as const)[result];
  const reasons = reasonsOf({ checks }).filter((one) => one.is === is);
  const found = is !== 'remark' ? reasons[0] : (reasons.find((one) => one.code === code) ?? reasons[0]);
  expect.soft(found, said).toMatchObject({ code, params });
  if (!found) return;
  expect.soft(found.text, said).toMatch(names);
  for (const option of advice) expect.soft(wholeOf(found), said).toContain(option);
}

function expectClean(checks: readonly CheckResult[], said: string): void {
  const warnings = reasonsOf({ checks }).filter(({ code }) => WARNINGS.some((one) => one === code));
  expect.soft(warnings, said).toEqual([]);
  for (const { data } of checks) expect.soft(data?.restored, said).toBe(data?.expected?.count);
}

/** A summary may show two different numbers only with what is missing or added. */
function expectNumbersAddUp(checks: readonly CheckResult[], said: string): void {
  for (const { restored, expected, missing = 0, added = 0 } of checks.flatMap(({ data }) => data ?? []))
    expect.soft(restored - added + missing, `the numbers of ${said}`).toBe(expected?.count);
}
