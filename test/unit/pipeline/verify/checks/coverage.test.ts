// What no check looked at is said, also where two stacks use the same names.
import { composePaths, withFiles } from '../../../project/compose/files.ts';
import { expect, test } from 'vitest';
import type { CheckResult } from '../../../../../src/model/check.ts';
import { readStack } from '../../../../../src/project/compose/read-stack.ts';
import { coverageOfStack } from '../../../../../src/pipeline/verify/checks/coverage.ts';
import type { RestoredStacks } from '../../../../../src/pipeline/verify/checks/restored.ts';

const text = `
services: { db: { image: "postgres:17", volumes: ["data:/var/lib/postgresql/data"], secrets: [pw] } }
volumes: { data: {} }
secrets: { pw: { external: true, name: NAME } }`;

async function uncovered(names: readonly string[], restored: string): Promise<string[]> {
  const files = { 'stack.yml': text };
  const stacks = await withFiles(files, (directory) =>
    Promise.all(names.map((name) => readStack(name, composePaths(files, directory), {}))),
  );
  const found = {
    session: { stacks, leftOut: new Set() },
    targets: [{ kind: 'dump', name: restored }],
    questions: [],
  } as unknown as RestoredStacks;
  const results = [
    { name: 'loaded', kind: 'dump-loaded', subject: restored, result: 'pass' },
  ] as unknown as CheckResult[];
  return coverageOfStack(found, results).flatMap(({ object, checkedBy }) =>
    checkedBy.length > 0 ? [] : object,
  );
}

test('a dump covers its database, the volume, and the secrets that this reads', async () => {
  expect(await uncovered(['shop'], 'db')).toEqual([]);
});

test('a dump of one stack covers nothing of another but what they share', async () => {
  expect(await uncovered(['shop', 'crm'], 'shop_db')).toEqual(['database crm_db', 'volume crm_data']);
});
