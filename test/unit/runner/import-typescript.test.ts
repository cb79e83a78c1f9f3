// What the author of a drill can rely on when the program imports it.
import { execFile } from 'node:child_process';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { hashDefinition } from '../../../src/drill/check-definition.ts';
import { drill } from '../../../src/index.ts';
import type { Check } from '../../../src/model/check.ts';
import { loadDrills } from '../../../src/runner/select/drill-files.ts';
import { importTypeScript } from '../../../src/runner/select/import-typescript.ts';
import { ROOT } from '../../support/program.ts';

/** Returns the folder of a CommonJS project without packages. */
async function writeProject(files: Readonly<Record<string, string>>): Promise<string> {
  const home = await mkdtemp(join(tmpdir(), 'swarm drill import '));
  onTestFinished(() => rm(home, { recursive: true }));
  for (const [name, text] of Object.entries({ 'package.json': '{ "type": "commonjs" }', ...files }))
    await writeFile(join(home, name), text);
  return home;
}

const importText = async (text: string, others = {}): Promise<unknown> =>
  importTypeScript(join(await writeProject({ 'a.ts': text, ...others }), 'a.ts'));

/** Runs a script in a process of its own, in which `src` is the URL of the sources. */
async function runScript(home: string, script: string): Promise<string> {
  const args = ['--input-type=module', '-e', `const src = 'file://${ROOT}/src';\n${script}`];
  const env = { ...process.env, TMPDIR: home };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { cwd: home, env });
  expect(stderr).toBe('');
  return stdout.trim();
}

test('a drill gets the library of the running program, and may await at its top level', async () => {
  const text = `export { drill } from 'swarm-drill';\nexport const { step } = await import('swarm-drill/workload');`;
  expect(await importText(text)).toMatchObject({ drill, step: expect.any(Function) as unknown });
});

test('`await using` disposes in reverse order, also when the block throws', async () => {
  const text = `
export const log: string[] = [];
try {
  await using stack = new AsyncDisposableStack();
  stack.defer(async () => void log.push('first'));
  using second = { [Symbol.dispose]: () => void log.push('second') };
  throw new Error('body');
} catch (error) {
  log.push((error as Error).message);
}`;
  expect(await importText(text)).toMatchObject({ log: ['second', 'first', 'body'] });
});

test.each([
  ['line feeds', '\n', ''],
  ['the line ends and the mark of Windows', '\r\n', '\uFEFF'],
])('an error names its line, with %s', async (_, end, mark) => {
  const lines = [
    `import { seconds } from 'swarm-drill';`,
    `interface Größe { /* 📦 */`,
    `  bytes: number }`,
    `{ await using a: AsyncDisposable | null =`,
    `    null;`,
    `  seconds(-1) }`,
  ];
  const thrown = (await importText(mark + lines.join(end)).catch((error: unknown) => error)) as Error;
  expect(thrown.stack).toContain('/a.ts:6:');
});

test.each([
  ['nothing special', '', ''],
  [
    'an import below the code',
    '',
    `import 'node:os'; export { EOL } from 'node:os'; export * from 'node:path';`,
  ],
  ['`using` at the top level', 'await using top = null;', ''],
])('every statement keeps its line and every export its value, with %s', async (_, first, last) => {
  const text = `${first} const line = () => Number(/a\\.ts:(\\d+)/.exec(new Error().stack.split('\\n')[2])[1]);
export const early = line();
function inner() { return line(); }
export class Late { at = line(); }
export function hoisted() { return line(); }
export default [early, inner(), new Late().at, hoisted(), line()];
${last}`;
  expect(await importText(text)).toMatchObject({ early: 2, default: [2, 3, 4, 5, 6] });
});

test('`using` at the top level disposes when the module has run', async () => {
  const text = `export const log = [];\nusing a = { [Symbol.dispose]: () => log.push('disposed') };\nlog.push('body');`;
  expect(await importText(text)).toMatchObject({ log: ['body', 'disposed'] });
});

test('a syntax error names its file and line', async () => {
  const home = await writeProject({ 'a.drill.ts': `import './b.ts';`, 'b.ts': 'const a = 1;\nconst b = (;' });
  await expect(loadDrills({ name: 'a', file: join(home, 'a.drill.ts') })).rejects.toThrow(
    /a\.drill\.ts can't be loaded: .*Unexpected token .*b\.ts:2:\d+$/,
  );
});

test('a module runs once if two drills import it at the same time', async () => {
  const again = `export { made } from './shared.ts';`;
  const shared = `await new Promise((done) => setTimeout(done, 20));\nexport const made = {};`;
  const home = await writeProject({ 'a.ts': again, 'b.ts': again, 'shared.ts': shared });
  const both = await Promise.all(['a.ts', 'b.ts'].map((name) => importTypeScript(join(home, name))));
  expect(new Set(both.map((one) => (one as { made: object }).made)).size).toBe(1);
});

test('the hash of a drill’s own check changes with its code, and not with its file or its position', async () => {
  const hashOf = async (least: number, before = ''): Promise<string> => {
    const text = `import { check } from 'swarm-drill';\n${before}export const own = check('a', () => {\n  if (Date.now() < ${least}) throw new Error();\n});`;
    return hashDefinition(((await importText(text)) as { own: Check }).own);
  };
  expect(await hashOf(1, 'type A = 1;\n\n')).toBe(await hashOf(1));
  expect(await hashOf(2)).not.toBe(await hashOf(1));
});

test('the messages about a drill stay the same if its project configures zod', async () => {
  const home = await writeProject({});
  const script = `
const { z } = await import('file://${ROOT}/node_modules/zod/index.js');
const { parseYaml } = await import(src + '/support/yaml.ts');
const complain = () => { try { parseYaml(z.object({ to: z.email() }), 'to: nobody', { name: 'a', hint: '' }); } catch ({ message }) { console.log(message); } };
complain();
z.config({ ...z.locales.de(), customError: () => 'of the project' });
complain();
console.log(z.email().safeParse('nobody').error.issues[0].message);`;
  const [before, after, own] = (await runScript(home, script)).split('\n');
  expect(before).toContain('invalid email address');
  expect([after, own]).toEqual([before, 'of the project']);
});

test('no copy of a user’s drill is written, since it may contain passwords', async () => {
  const home = await writeProject({ 'a.ts': `export const password: string = 'secret';` });
  const script = `await (await import(src + '/runner/select/import-typescript.ts')).importTypeScript(process.cwd() + '/a.ts');`;
  await runScript(home, script);
  expect(await readdir(home)).toEqual(['a.ts', 'package.json']);
});

test('`watch` follows and reloads modules in TypeScript, JavaScript and JSON', async () => {
  const modules = {
    'b.ts': 'export default 1 as number;',
    'c.mjs': `export { default } from './d.mjs';`,
    'd.mjs': 'export default 1;',
    'e.cjs': 'module.exports = 1;',
    'f.json': '[1]',
  };
  const imports = `import b from './b.ts'; import c from './c.mjs'; import e from './e.cjs'; import f from './f.json' with { type: 'json' };`;
  const home = await writeProject({ ...modules, 'a.ts': `${imports} console.log(b, c, e, f[0]);` });
  const script = `
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
const { importTypeScript } = await import(src + '/runner/select/import-typescript.ts');
const { forgetProjectModules, takeProjectModules } = await import(src + '/runner/watch/project-modules.ts');
for (const _ of [1, 2]) {
  forgetProjectModules();
  await importTypeScript(process.cwd() + '/a.ts');
  const files = [...new Set(takeProjectModules())];
  console.log(files.map((file) => basename(file)).sort().join(' '));
  for (const file of files) writeFileSync(file, readFileSync(file, 'utf8').replace('1', '2'));
}`;
  const files = ['a.ts', ...Object.keys(modules)].join(' ');
  expect((await runScript(home, script)).split('\n')).toEqual(['1 1 1 1', files, '2 2 2 2', files]);
});
