// The types of a drill are checked by the rules of its project's tsconfig.json.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { CheckedTypes } from '../../../src/runner/types/type-check.ts';
import { MAIN } from '../../support/program.ts';

const WORKER = join(MAIN, '../../runner/types/type-check-worker.ts');
const DRILL = 'drills/shop.drill.ts';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-tsconfig-'));
});
afterEach(() => rm(project, { recursive: true }));

/** @param files by path; an object is written as JSON */
async function check(files: Readonly<Record<string, string | object>>): Promise<CheckedTypes> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(project, path)), { recursive: true });
    await writeFile(join(project, path), typeof content === 'string' ? content : JSON.stringify(content));
  }
  const { stdout } = await execa(process.execPath, [WORKER, join(project, DRILL)], { cwd: project });
  return JSON.parse(stdout) as CheckedTypes;
}

test('is strict without a tsconfig.json, but allows an implicit any', async () => {
  const { errors } = await check({ [DRILL]: 'export const f = (x) => x;\nexport const a: string = null;' });
  expect(errors).toEqual([`${DRILL}:2:14: Type 'null' is not assignable to type 'string'.`]);
});

test('follows the rules of an extended file, and checks again when that changes', async () => {
  const { errors, files } = await check({
    'tsconfig.json': '{ "extends": "./config/base.json", /* a comment */ }',
    'config/base.json': { compilerOptions: { noUnusedLocals: true, paths: { '@/*': ['../lib/*'] } } },
    'lib/names.ts': 'export type Name = string;',
    [DRILL]: "import type { Name } from '@/names';\nconst unused: Name = 'a';",
  });
  expect(errors).toEqual([`${DRILL}:2:7: 'unused' is declared but its value is never read.`]);
  expect(files).toContain(join(project, 'config/base.json'));
});

test('accepts options that TypeScript 7 has removed, and finds the modules of baseUrl', async () => {
  const compilerOptions = {
    baseUrl: './src',
    paths: { '@/*': ['lib/*'] },
    target: 'es5',
    module: 'commonjs',
    moduleResolution: 'node',
    esModuleInterop: false,
    allowSyntheticDefaultImports: false,
    alwaysStrict: false,
    downlevelIteration: true,
    importsNotUsedAsValues: 'error',
    outFile: 'all.js',
    composite: true,
  };
  const { errors } = await check({
    'package.json': { type: 'commonjs' },
    'tsconfig.json': { compilerOptions, include: ['src'] },
    'src/lib/names.ts': 'export type Name = string;',
    [DRILL]: `import type { Name } from '@/names';
import type { Name as Same } from 'lib/names';
import { seconds } from 'swarm-drill';
export const good: [Name, Same, number] = [import.meta.url, await Promise.resolve('a'), seconds(1)];
export const wrong: Name | Same = 1;`,
  });
  expect(errors).toEqual([`${DRILL}:5:14: Type 'number' is not assignable to type 'string'.`]);
});

test.for([
  ['a syntax error', '{ "include": [] "files": [] }', "tsconfig.json:1:17: ',' expected."],
  ['a missing file to extend', '{ "extends": "./gone.json" }', 'gone.json'],
  ['a missing package to extend', '{ "extends": "gone" }', "File 'gone' not found."],
  ['a circle', '{ "extends": "./tsconfig.json" }', 'Circularity detected'],
] as const)('reports %s in tsconfig.json', async ([, text, message]) => {
  const { errors } = await check({ 'tsconfig.json': text, [DRILL]: 'export {};' });
  expect(errors).toEqual([expect.stringContaining(message)]);
});
