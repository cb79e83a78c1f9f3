// Checks as people write them without types: what proves nothing is never a pass, and says what came.
import { expect, test } from 'vitest';
import type { Plan } from '../../../src/drill/plan.ts';
import { runCheck } from '../../../src/drill/run-check.ts';
import { renderReport } from '../../../src/pipeline/report/html.ts';
import { Report } from '../../../src/pipeline/report/schema.ts';
import { InMemoryApplication, outagePlan, runInMemory } from '../../support/in-memory-drill.ts';

/** A check of an author whose editor shows no types. */
const returning = (observation: unknown): never =>
  ({
    name: 'orders have names',
    required: true,
    covers: ['database rows'],
    doesNotProve: 'that no order is missing',
    observe: async () => observation,
  }) as never;

/** As the server prints it, if the table is empty or psql says something else. */
const [orders] = 'no rows'.split('|').map(Number);

test.for<[string, unknown, string]>([
  ['NaN', { compared: orders, differences: [] }, 'expected a whole number above 0 as `compared`, got NaN'],
  ['a negative number', { compared: -1, differences: [] }, 'got -1'],
  ['a half', { compared: 2.5, differences: [] }, 'got 2.5'],
  ['no end', { compared: Number.POSITIVE_INFINITY, differences: [] }, 'got Infinity'],
  ['a text', { compared: '12', differences: [] }, 'got the text "12"'],
  ['a long text', { compared: 'anna@example.org', differences: [] }, 'got a text'],
  ['a big integer', { compared: 3n, differences: [] }, 'got 3n'],
  ['nothing', { differences: [] }, 'as `compared`, got undefined'],
  ['a promise', { compared: Promise.resolve(3), differences: [] }, 'got a promise (is an `await` missing?)'],
  [
    'NaN, with a difference made of it',
    { compared: orders, differences: [`${orders} orders have no name`] },
    'got NaN',
  ],
  ['no list of differences', { compared: 3 }, 'expected a list as `differences`, got undefined'],
  ['a text as differences', { compared: 3, differences: '' }, 'expected a list as `differences`'],
  ['a difference that is none', { compared: 3, differences: [false] }, 'one of `differences`, got false'],
  [
    'NaN things that differ',
    { compared: 3, differences: [], mismatched: Number.NaN },
    'expected a whole number as `mismatched`, got NaN',
  ],
  [
    'NaN things left out',
    { compared: 3, differences: [], excluded: [{ what: 'tmp', count: Number.NaN }] },
    'expected a whole number as `count` of `excluded`, got NaN',
  ],
  [
    'a half of an aspect',
    { compared: 3, differences: [], aspects: [{ aspect: 'owner', compared: 3, mismatched: 0.5 }] },
    'expected a whole number as `mismatched` of `aspects`, got 0.5',
  ],
  ['an observation that is missing', undefined, 'its `observe` returned undefined'],
  ['`true`', true, 'its `observe` returned true'],
  ['nothing, and left out what is no list', { unproven: 'no dump', excluded: 'tmp' }, 'no dump'],
  ['a reason that is missing', { unproven: undefined, compared: 3, differences: [] }, 'it gives no reason'],
])('is unproven after it compared %s', async ([, observation, reason]) => {
  const result = await runCheck(returning(observation));
  expect(result).toMatchObject({ result: 'unproven', compared: 0, mismatched: 0 });
  expect(result.detail).toContain(reason);
});

test('is unproven after it compared 0', async () => {
  expect(await runCheck(returning({ compared: 0, differences: [] }))).toMatchObject({
    result: 'unproven',
    compared: 0,
    mismatched: 0,
    reasons: [{ code: 'nothing-to-compare' }],
  });
});

test('still fails for differences that are no sentences', async () => {
  const result = await runCheck(returning({ compared: 3, differences: [17, { id: 18 }, new Error('gone')] }));
  expect(result).toMatchObject({ result: 'fail', mismatched: 3, differences: ['17', 'an object', 'gone'] });
  expect(await runCheck(returning({ compared: 0, differences: ['all orders are gone'] }))).toMatchObject({
    result: 'fail',
  });
});

const reportOf = (verify: () => unknown) =>
  runInMemory({
    ...outagePlan(new InMemoryApplication()),
    recoveryPoint: 'latest',
    verify: verify as Plan['verify'],
  });

test.for<[string, () => unknown, string]>([
  ['compared NaN', () => [returning({ compared: orders, differences: [] })], 'got NaN'],
  [
    'has no `observe`',
    () => [{ name: 'orders' }],
    'required check "orders" is unproven: expected a function as its `observe`, got undefined',
  ],
  [
    'has no `name`',
    () => [{ observe: async () => ({ compared: 3, differences: [] }) }],
    'check 1 of the drill" is unproven: expected a text as its `name`, got undefined',
  ],
  ['is a list of checks', () => [[returning({})]], 'expected a check, got a list'],
  ['is missing', () => undefined, 'expected a list of checks, got undefined'],
])('makes a drill inconclusive, with a report, when a check %s', async ([, verify, reason]) => {
  const report = await reportOf(verify);
  expect(report.verdict).toBe('inconclusive');
  expect(report.reason).toContain(reason);
  expect(Report.parse(report)).toEqual(report);
  expect(renderReport(report)).toContain('unproven');
  // The other checks were made.
  expect(report.checks.filter(({ result }) => result === 'pass').length).toBeGreaterThan(1);
});

test('makes the checks of a function that is `async`, and of a check that only says what it compares', async () => {
  const report = await reportOf(async () => [
    { name: 'orders', observe: async () => ({ compared: 3, differences: [] }) },
  ]);
  expect(report).toMatchObject({ verdict: 'recovered' });
  expect(Report.parse(report)).toEqual(report);
});
