// A check is the same one in the ledger, however a version has worded it, and whether or not that version knew kinds.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findLess, listFailed, listPassed } from '../../../src/records/evidence/format/as-strict.ts';
import { identifyCheck, nameInLedger } from '../../../src/formats/released-words.ts';
import { parseJournal, selectEvents } from '../../../src/formats/journal/reader.ts';
import { openReleasedProject } from '../../support/released.ts';

const OLD = { name: 'db/wiki: has all that the backups before had', doesNotProve: 'x' };
const REWORDED = { name: 'nothing of wiki is lost', doesNotProve: 'y', kind: 'has-all', subject: 'db/wiki' };

test('a check of a released version has the kind and the subject of today’s', () => {
  expect(identifyCheck(OLD)).toEqual({ kind: 'has-all', subject: 'db/wiki' });
  expect(nameInLedger(REWORDED)).toBe(OLD.name);
});

test('a drill’s own check is known by its name', () => {
  const own = { name: 'prices: $& add up', doesNotProve: 'x' };
  expect(identifyCheck(own).kind).toBeUndefined();
  expect(nameInLedger(own)).toBe(own.name);
});

test('a reworded check closes the finding of its old name, and one of another subject does not', () => {
  const task = { rto: null, rpo: null, size: 'small' };
  const finding = { ...task, expected: listFailed([{ ...OLD, result: 'fail' }]) };
  const less = (subject: string) =>
    findLess({ ...task, expected: listPassed([{ ...REWORDED, subject, result: 'pass' }]) }, finding);
  expect(less('db/wiki')).toBeNull();
  expect(less('db')).toMatchObject({ finding: OLD.name });
});

test.for(['31c85e4', '3849aa63', '3110a09c', '1b8b5ce4', 'ad511642'] as const)(
  'each check that %s made of a stored backup has a kind, and keeps its name in the ledger',
  async (commit) => {
    await using project = await openReleasedProject(commit);
    const checks = globSync('**/journal.jsonl', { cwd: project.path('.') })
      .map((file) => parseJournal(readFileSync(project.path(file), 'utf8')).events)
      .filter((events) => selectEvents(events, 'plan')[0]?.stored)
      .flatMap((events) => selectEvents(events, 'check').map(({ check }) => check));
    expect(checks.length).toBeGreaterThan(10);
    expect(checks.filter((check) => !identifyCheck(check).kind).map(({ name }) => name)).toEqual([]);
    // ad511642 shows a bind mount by its relative path, and identifies it by its full path.
    const names = checks.map(({ name }) => name.replace(/^\.\/media:/, '/opt/stacks/shop/media:'));
    expect(checks.map(nameInLedger)).toEqual(names);
  },
);

test('the checks of e35e4509 have the names that it wrote into its ledger', async () => {
  await using project = await openReleasedProject('e35e4509');
  const read = (file: string): string => readFileSync(project.path(`reports/${file}`), 'utf8');
  const { events } = parseJournal(read('latest/example/journal.jsonl'));
  const end = JSON.parse(read('ledger.jsonl').split('\n')[1] ?? '') as { drills: { expected: string[] }[] };
  const expected = end.drills[1]?.expected ?? [];
  expect(expected).toHaveLength(7);
  expect(selectEvents(events, 'check').map(({ check }) => nameInLedger(check))).toEqual(
    expect.arrayContaining(expected),
  );
});

test.for([
  ['5554c7c5', 2],
  ['1405a5f3', 3],
] as const)('the checks of %s have the names that it wrote into its ledger', async ([commit, drills]) => {
  await using project = await openReleasedProject(commit);
  const read = (file: string): string => readFileSync(project.path(`reports/${file}`), 'utf8');
  const end = JSON.parse(read('ledger.jsonl').split('\n')[3] ?? '') as {
    drills: { drill: string; expected: string[] }[];
  };
  expect(end.drills).toHaveLength(drills);
  for (const { drill, expected } of end.drills) {
    const { events } = parseJournal(read(`latest/${drill}/journal.jsonl`));
    const names = selectEvents(events, 'check').map(({ check }) => nameInLedger(check));
    expect(names).toEqual(expect.arrayContaining(expected));
  }
});
