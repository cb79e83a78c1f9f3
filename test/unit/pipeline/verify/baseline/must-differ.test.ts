// Checks that have to find differences: a drill of a backup that can't bring everything back is green as long as it doesn't.
import { expect, test } from 'vitest';
import { checks } from '../../../../../src/index.ts';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import type { Check, CheckResult, Observation } from '../../../../../src/model/check.ts';
import { finding } from '../../../../../src/support/errors.ts';
import { InMemoryApplication, outagePlan, runInMemory } from '../../../../support/in-memory-drill.ts';

const checkThat = (name: string, observe: Check['observe'], required = true): Check => ({
  name,
  required,
  observe,
  doesNotProve: 'that the application reads them',
  covers: ['volumes'],
});
const files = (observation: unknown): Check =>
  checkThat('uploads: files match', async () => observation as Observation, false);

/** Makes a check that has to find differences. */
const turned = async (check: Check): Promise<CheckResult> => {
  const [only] = checks.mustDiffer([check], [check.name]);
  return runCheck(only as Check);
};

test('passes if there are differences, and says which', async () => {
  const missing = ['tulip.jpg is missing', 'crocus.jpg is missing'];
  expect(await turned(files({ compared: 2, differences: missing }))).toMatchObject({
    name: 'uploads: files match (must differ)',
    result: 'pass',
    compared: 2,
    mismatched: 0,
    differences: [],
    detail: '2 of 2 differ, as they have to; first: tulip.jpg is missing',
  });
  // Everything is missing.
  expect(await turned(files({ compared: 0, differences: missing }))).toMatchObject({
    result: 'pass',
    compared: 2,
  });
});

test('fails if all is equal', async () => {
  expect(await turned(files({ compared: 2, differences: [] }))).toMatchObject({
    result: 'fail',
    compared: 2,
    mismatched: 1,
    reasons: [{ code: 'equal-but-must-differ', is: 'fault', params: { compared: 2 } }],
  });
});

test.for<[string, Check]>([
  ['the original is unproven', files({ unproven: 'the volume is empty' })],
  ['nothing was compared', files({ compared: 0, differences: [] })],
  ['its author has made a mistake', files({ compared: 2, differences: [Number.NaN] })],
  [
    'it could not look, whatever the reason',
    checkThat('files', () => Promise.reject(finding('no task of web runs', { code: 'no-task' }))),
  ],
])('is unproven, and required, if %s', async ([, check]) => {
  expect(await turned(check)).toMatchObject({ result: 'unproven', required: true });
});

test('leaves the other checks as they are', () => {
  const other = checkThat('tasks running', async () => ({ compared: 1, differences: [] }));
  expect(checks.mustDiffer([other, files({})], ['uploads: files match'])[0]).toBe(other);
});

test('names the check that was probably meant', () => {
  expect(() => checks.mustDiffer([files({})], ['upload: files match'])).toThrow(
    expect.objectContaining({
      message:
        'the drill calls `checks.mustDiffer()` with the name "upload: files match", but no check has that name',
      hint: 'Did you mean "uploads: files match"?',
    }),
  );
});

test.for([
  ['recovered', ['tulip.jpg is missing']],
  ['not-recovered', []],
] as const)(
  'a drill whose uploads must not come back is %s with the differences %j',
  async ([verdict, differences]) => {
    const report = await runInMemory({
      ...outagePlan(new InMemoryApplication()),
      recoveryPoint: 'latest',
      verify: () => checks.mustDiffer([files({ compared: 1, differences })], ['uploads: files match']),
    });
    expect(report.verdict, report.reason).toBe(verdict);
  },
);

test('refuses the name that a check has in the ledger, and gives the one to use', () => {
  const renamed = { ...files({}), kind: 'files-whole', name: 'files have a valid format' };
  expect(() => checks.mustDiffer([renamed], ['files are what they claim to be'])).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('"files have a valid format"') as string }),
  );
});
