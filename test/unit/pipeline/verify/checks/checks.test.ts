// Each check of a restored backup can fail, and then begins with what is missing.
import { expect, test } from 'vitest';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import type { Answered } from '../../../../../src/pipeline/verify/expect/ask.ts';
import type { Loaded } from '../../../../../src/databases/dumps.ts';
import { checksOfAnswers, checksOfRestore } from '../../../../../src/pipeline/verify/checks/checks.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';
import { found } from '../../../../../src/pipeline/restore/wording/dumps.ts';

const DAY = 24 * 60 * 60_000;
const daysAgo = (days: number): Date => new Date(Date.now() - days * DAY);
const DB = { name: 'db', fullName: 'shop_db', image: 'postgres:15-alpine', database: 'postgres' };
/** @returns the first difference of each that failed, and why others are open */
async function findFaults(restored: {
  readonly daysOld?: number;
  readonly uploads?: { readonly compared: number; readonly differences: readonly object[] };
  readonly db?: Loaded;
  readonly answers?: readonly Answered['reply'][];
  readonly found?: object;
  /** What the lab says of the image of the service. */
  readonly image?: { readonly origin: string; readonly source: string };
}): Promise<string[]> {
  const { daysOld = 0, uploads, db, answers = [{ holds: true, found: '500' }] } = restored;
  const item = { path: '/dumps/shop-1.sql', changedAt: daysAgo(daysOld), doubts: [] };
  const stacks = {
    drill: { rpo: 26 * 60 * 60 },
    found: restored.found ?? { stored: [{ target: { name: 'db' }, item }] },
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
  const checks = [...checksOfRestore(stacks), ...checksOfAnswers(stacks)];
  const results = await Promise.all(checks.map((check) => runCheck(check)));
  return results.flatMap(({ result, differences, detail }) =>
    result === 'pass' ? [] : (differences[0] ?? detail),
  );
}

test('records an expectation as a sentence, and keeps its name for the ledger', async () => {
  const question = { name: 'select 1: equal to 1', claim: 'it should be 1', services: [DB] };
  const restored = { answers: [{ question, reply: { holds: true, found: '1' } }], session: { stacks: [] } };
  const checks = checksOfAnswers(restored as unknown as RestoredStacks);
  const results = await Promise.all(checks.map((check) => runCheck({ ...check, ruleFiles: [] })));
  expect(results).toMatchObject([{ name: 'select 1: equal to 1', claim: 'it should be 1' }]);
});

test('blames no backup for what a service does that runs another image than the user’s', async () => {
  const answers = [{ holds: false, found: 'FATAL: incompatible (db)', missing: 'service' }] as const;
  const source = 'substitute image: PostgreSQL 17';
  expect(await findFaults({ answers, image: { origin: 'archive', source } })).toEqual([
    'service "db" is not ready: FATAL: incompatible (db)',
  ]);
  expect(await findFaults({ answers, image: { origin: 'debian', source } })).toEqual([
    'service "db" is not ready: FATAL: incompatible (db). Possible cause: the service ran a substitute image, because postgres:15-alpine could not be pulled. What to do: Make the image postgres:15-alpine available on this machine, and run the drill again. If the error remains with that image, look for missing or damaged data in the backup',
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
  expect(await findFaults({ db: { ...loaded, unproven } })).toEqual([unproven.text]);
});

test('says on the first screen what a server or a dump warns of, and recovers', async () => {
  const warnings = ['emoji of posts have probably become question marks'];
  const loaded = { tables: 1, rows: 9, counted: { amounts: {}, flaws: {} }, warnings };
  expect(await findFaults({ db: loaded })).toEqual(warnings);
});

test('finds an old backup of the swarm, also where nothing else is restored', async () => {
  const swarm = { item: { path: '/swarm.age' }, manifest: { createdAt: daysAgo(31).toISOString() } };
  expect(await findFaults({ found: { stored: [], swarm } })).toEqual([
    'swarm: /swarm.age is 31 d old, but the RPO is 26 h',
  ]);
});

test('finds nothing in a complete backup', async () => {
  expect(await findFaults({ uploads: { compared: 2, differences: [] } })).toEqual([]);
});

test.for<[string, Parameters<typeof findFaults>[0], string]>([
  ['an old dump', { daysOld: 31 }, 'db: /dumps/shop-1.sql is 31 d old, but the RPO is 26 h'],
  [
    'a file that did not arrive',
    { uploads: { compared: 2, differences: [{ listed: { path: 'a.jpg' } }] } },
    'uploads: a.jpg: is missing',
  ],
  [
    'an empty directory',
    { uploads: { compared: 0, differences: [] } },
    'uploads: the backup has no files for this restore target',
  ],
  [
    'a dump of the schema alone',
    { db: { tables: 3, rows: 0, counted: { amounts: {}, flaws: {} }, warnings: [] } },
    'db: the dump has 3 tables, but no rows',
  ],
  [
    'a wrong answer',
    { answers: [{ holds: false, found: '0' }] },
    'failed expectation: it should be 1; got 0',
  ],
  [
    'a question that failed',
    { answers: [{ holds: false, found: 'relation "orders" does not exist', missing: 'answer' }] },
    'failed expectation: it should be 1; relation "orders" does not exist',
  ],
  [
    'a service that does not run',
    { answers: [{ holds: false, found: 'KeyError: SHOP_KEY (db)', missing: 'service' }] },
    'service "db" is not ready: KeyError: SHOP_KEY (db)',
  ],
  [
    'no expectation',
    { answers: [] },
    'the drill has no expectation that tests the restored application. What to do: Add this line under `expect:` in the drill file, and replace TODO-table with a table that always has rows: - { sql: "select count(*) from TODO-table", in: db, at-least: 1 }',
  ],
])('finds %s', async ([, restored, fault]) => {
  expect(await findFaults(restored)).toEqual([fault]);
});

test('counts all missing files, also those that get no finding', async () => {
  const differences = Array.from({ length: 500 }, (_, index) => ({ listed: { path: `${index}.jpg` } }));
  const entries = new Map([['uploads', { kind: 'files', compared: 600, differences }]]);
  const checks = checksOfRestore({ drill: {}, data: { entries } } as unknown as RestoredStacks);
  const [result] = await Promise.all(checks.map((check) => runCheck(check)));
  expect(result).toMatchObject({ compared: 600, mismatched: 500 });
  expect(result?.differences).toHaveLength(50);
  expect(result?.reasons).toHaveLength(50);
});

test('names no missing file where names are hidden', async () => {
  const entry = { kind: 'files', compared: 2, differences: [{ listed: { path: 'anna.pdf' } }] };
  const restored = {
    drill: {},
    data: { entries: new Map([['uploads', entry]]) },
  } as unknown as RestoredStacks;
  const [check] = checksOfRestore(restored, { hidesFileNames: true });
  expect(await check?.observe()).toMatchObject({
    differences: ["uploads: 1 of 2 files do not match the backup's listing"],
  });
});
