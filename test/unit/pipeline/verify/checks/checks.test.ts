// Each check of a restored backup can fail, and then begins with what is missing.
import { expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import type { Reason } from '../../../../../src/model/finding.ts';
import type { Answered } from '../../../../../src/pipeline/verify/expect/ask.ts';
import type { Loaded } from '../../../../../src/databases/dumps.ts';
import { checksOfAnswers, checksOfRestore } from '../../../../../src/pipeline/verify/checks/checks.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { found } from '../../../../../src/pipeline/restore/wording/dumps.ts';
import { reasonsOf } from '../../../../support/findings.ts';

const CONTEXT = { drillFile: 'shop.drill.yml', reports: undefined };
const DB = { name: 'db', fullName: 'shop_db', image: 'postgres:15-alpine', database: 'postgres' };
/** @returns the first finding of each check that did not pass */
async function findFaults(restored: {
  readonly uploads?: { readonly compared: number; readonly differences: readonly object[] };
  readonly db?: Loaded;
  readonly answers?: readonly Answered['reply'][];
  /** What the lab says of the image of the service. */
  readonly image?: { readonly origin: string; readonly source: string };
}): Promise<(Reason | undefined)[]> {
  const { uploads, db, answers = [{ holds: true, found: '500' }] } = restored;
  const stacks = {
    drill: {},
    found: {},
    data: {
      entries: new Map([
        ...(uploads ? [['uploads', { kind: 'files', ...uploads }] as const] : []),
        ...(db ? [['db', { kind: 'dump', ...db }] as const] : []),
      ]),
    },
    answers: answers.map((reply) => ({
      question: { name: 'select 1: equal to 1', claim: 'it should be 1', services: [DB], about: ['db'] },
      reply,
    })),
    session: {
      stacks: [{ services: [DB], problems: [] }],
      leftOut: new Set(),
      swarm: { lab: { images: [{ reference: DB.image, ...restored.image }] } },
    },
  } as unknown as RestoredStacks;
  const checks = [...checksOfRestore(stacks), ...checksOfAnswers(stacks, CONTEXT)];
  const results = await Promise.all(checks.map((check) => runCheck(check)));
  return results.filter(({ result }) => result !== 'pass').map((check) => reasonsOf(check)[0]);
}

test('records an expectation as a sentence, and keeps its name for the ledger', async () => {
  const question = { name: 'select 1: equal to 1', claim: 'it should be 1', services: [DB] };
  const restored = { answers: [{ question, reply: { holds: true, found: '1' } }], session: { stacks: [] } };
  const checks = checksOfAnswers(restored as unknown as RestoredStacks, CONTEXT);
  const results = await Promise.all(checks.map((check) => runCheck({ ...check, ruleFiles: [] })));
  expect(results).toMatchObject([{ name: 'select 1: equal to 1', claim: 'it should be 1' }]);
});

test('blames no backup for what a service does that runs another image than the user’s', async () => {
  const answers = [{ holds: false, found: 'FATAL: incompatible (db)', missing: 'service' }] as const;
  const source = 'substitute image: PostgreSQL 17';
  expect(await findFaults({ answers, image: { origin: 'archive', source } })).toMatchObject([
    {
      code: 'expectation-service-not-ready',
      subject: 'db',
      is: 'fault',
      params: { error: 'FATAL: incompatible (db)' },
    },
  ]);
  expect(await findFaults({ answers, image: { origin: 'debian', source } })).toMatchObject([
    {
      code: 'expectation-may-need-image',
      subject: 'db',
      is: 'doubt',
      params: { isServiceDown: true, result: 'FATAL: incompatible (db)', image: DB.image },
    },
  ]);
});

test('leaves open whether the user’s server takes a dump that only the newer one of the lab has read', async () => {
  const loaded = { tables: 1, rows: 9, counted: { amounts: {}, flaws: {} }, warnings: [] };
  const unproven = found('dump-newer-than-image', {
    image: DB.image,
    software: 'PostgreSQL 17',
    dumpVersion: '17.6',
  });
  expect(await findFaults({ db: loaded })).toEqual([]);
  expect(await findFaults({ db: { ...loaded, unproven } })).toMatchObject([{ ...unproven, is: 'doubt' }]);
});

test('says on the first screen what a server or a dump warns of, and recovers', async () => {
  const warnings = ['emoji of posts have probably become question marks'];
  const loaded = { tables: 1, rows: 9, counted: { amounts: {}, flaws: {} }, warnings };
  expect(await findFaults({ db: loaded })).toMatchObject([
    { code: 'dump-load-warning', params: { warning: warnings[0] } },
  ]);
});

test('finds nothing in a complete backup', async () => {
  expect(await findFaults({ uploads: { compared: 2, differences: [] } })).toEqual([]);
});

test.for<[string, Parameters<typeof findFaults>[0], object]>([
  [
    'an empty directory',
    { uploads: { compared: 0, differences: [] } },
    { code: 'backup-has-no-files', subject: 'uploads' },
  ],
  [
    'a dump of the schema alone',
    { db: { tables: 3, rows: 0, counted: { amounts: {}, flaws: {} }, warnings: [] } },
    { code: 'dump-has-no-rows', subject: 'db', params: { tables: 3 } },
  ],
  [
    'a wrong answer',
    { answers: [{ holds: false, found: '0' }] },
    { code: 'expectation-not-met', params: { claim: 'it should be 1', result: '0' } },
  ],
  [
    'a question that failed',
    { answers: [{ holds: false, found: 'relation "orders" does not exist', missing: 'answer' }] },
    {
      code: 'expectation-not-answered',
      params: { claim: 'it should be 1', error: 'relation "orders" does not exist' },
    },
  ],
  [
    'a service that does not run',
    { answers: [{ holds: false, found: 'KeyError: SHOP_KEY (db)', missing: 'service' }] },
    { code: 'expectation-service-not-ready', subject: 'db', params: { error: 'KeyError: SHOP_KEY (db)' } },
  ],
  [
    'no expectation',
    { answers: [] },
    {
      code: 'drill-has-no-expectation',
      params: { proposal: { line: '- { sql: "select count(*) from TODO-table", in: db, at-least: 1 }' } },
    },
  ],
])('finds %s', async ([, restored, fault]) => {
  expect(await findFaults(restored)).toMatchObject([fault]);
});

test('counts all missing files, also those that get no finding', async () => {
  const differences = Array.from({ length: 500 }, (_, index) => ({ listed: { path: `${index}/a.jpg` } }));
  const entries = new Map([['uploads', { kind: 'files', compared: 600, differences }]]);
  const checks = checksOfRestore({ drill: {}, data: { entries } } as unknown as RestoredStacks);
  const [result] = await Promise.all(checks.map((check) => runCheck(check)));
  expect(result).toMatchObject({ compared: 600, mismatched: 500 });
  expect(result?.differences).toHaveLength(50);
  expect(result?.reasons).toHaveLength(50);
});

test('names no missing file', async () => {
  const entry = { kind: 'files', compared: 2, differences: [{ listed: { path: 'patients/anna/scan.pdf' } }] };
  const restored = {
    drill: {},
    data: { entries: new Map([['uploads', entry]]) },
  } as unknown as RestoredStacks;
  const [check] = checksOfRestore(restored);
  const observed = await check?.observe();
  expect(reasonsOf(observed)).toMatchObject([
    { code: 'restored-file-missing', params: { path: expect.stringMatching(/^…[\da-f]{10}\/…$/) } },
    {
      code: 'restored-files-differ',
      subject: 'uploads',
      is: 'fault',
      params: { differingFiles: 1, files: 2 },
    },
  ]);
  expect(JSON.stringify(observed)).not.toMatch(/patients|anna/);
});
