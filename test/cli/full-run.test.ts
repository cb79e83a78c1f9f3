// What `.ci/full` selects, records and reports.
import { appendFileSync } from 'node:fs';
import { mkdtempDisposable, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { appendResult, readResults, type Result } from '../schedule/full/results.ts';
import { listParts, withoutDone } from '../schedule/full/select.ts';
import { summarise } from '../schedule/full/summary.ts';
import { PROJECTS } from '../schedule/projects.ts';
import { ROOT } from '../support/program.ts';

const result = (name: string, revision: string, passed: boolean): Result => ({
  name,
  revision,
  passed,
  seconds: 60,
  skipped: [],
});
const NAMES = ['old', 'good', 'bad', 'new'];
const RESULTS = [result('old', 'a', true), result('good', 'b', true), result('bad', 'b', false)];

test('an area selects files by their path, and projects by their name', () => {
  const names = listParts(PROJECTS, ROOT, ['restore', 'smoke']).flatMap((part) => part.names);
  expect(names).toEqual(
    expect.arrayContaining([
      'test/restore/project.test.ts',
      'test/cli/more/restore-forecast.test.ts',
      'smoke-drills',
    ]),
  );
  expect(names.filter((name) => !/restore|smoke/.test(name))).toEqual([]);
});

test.for([
  [false, ['old', 'new']],
  [true, ['bad', 'new']],
] as const)('a run with repairs: %s resumes with %j', ([repairs, names]) => {
  const left = withoutDone([{ project: 'one', names: NAMES }], { results: RESULTS, revision: 'b', repairs });
  expect(left).toEqual([{ project: 'one', names }]);
});

test('the summary passes only when everything has, and names a pass that needed a second run', () => {
  expect(summarise(NAMES, RESULTS, 'b')).toMatchObject({
    passed: false,
    text: expect.stringContaining('2 passed, 1 failed, 1 not run'),
  });
  expect(summarise(['good', 'new'], RESULTS, 'b').passed).toBe(false);
  expect(summarise(['bad'], [...RESULTS, result('bad', 'b', true)], 'b')).toMatchObject({
    passed: true,
    text: expect.stringContaining('== passed only when run again\n  bad'),
  });
});

test('each file is recorded with its skipped tests, also after a line that a kill has cut off', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'swarm-drill-full-'));
  const file = join(directory.path, 'results.jsonl');
  appendResult(file, result('earlier', 'a', true));
  appendFileSync(file, '\n{"name":"cut');
  const files = {
    'vitest.config.mjs': `import { ResultReporter } from '${ROOT}/test/schedule/full/reporter.ts';
      export default { test: { reporters: [new ResultReporter()] } };`,
    'good.test.mjs': `import { test } from 'vitest'; test('runs', () => {}); test.skip('waits', () => {});`,
    'broken.test.mjs': `import './missing.mjs';`,
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory.path, name), text);
  await symlink(join(ROOT, 'node_modules'), join(directory.path, 'node_modules'));
  const env = { FULL_RESULTS: file, FULL_REVISION: 'b' };
  await execa(join(ROOT, 'node_modules/.bin/vitest'), ['run'], { cwd: directory.path, env, reject: false });
  expect(readResults(file).toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject([
    { name: 'broken.test.mjs', revision: 'b', passed: false },
    { name: 'earlier' },
    { name: 'good.test.mjs', passed: true, skipped: ['waits, without a reason'] },
  ]);
});
