// From which part on a drill runs again after a change of its file.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { firstChanged, readSources } from '../../../../src/runner/watch/what-changed.ts';
import type { Drill } from '../../../../src/drill/plan.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-changed-'));
});
afterEach(() => rm(home, { recursive: true }));

const MODULE = `import { drill, stack } from 'swarm-drill';
import { pictures } from './pictures.ts';
const site = await stack({ site: './site.yml' });
const wanted = 100;
const archive = 'pictures';
/** Counts them. */
const count = (text: string): number => text.split(',').length;
export default drill('the pictures come back', {
  topology: site.topology,
  seed: ({ swarm }) => site.deploy(swarm),
  backup: ({ vault }) => vault.keep(archive),
  restore: ({ site: place, kept }) => site.restoreInto(place, kept),
  verify: ({ restored }) => [pictures(count(restored.text), wanted)],
});
`;
const YAML = `stack: { shop: ./site.yml }
from: { restic: ./backup }
restore:
  db: { postgres: /dumps/shop.sql }
expect:
  - { sql: select 1, at-least: 1 }
`;
const HELPERS = {
  'site.yml': 'services: {}',
  'pictures.ts': 'export const pictures = 1;',
  'restore.sh': 'restic restore',
};

async function sourcesOf(name: string, files: Readonly<Record<string, string>>) {
  for (const [path, text] of Object.entries(files)) await writeFile(join(home, path), text);
  const plan = { runbook: { file: join(home, 'restore.sh') } };
  const drill = { file: join(home, name), plan } as unknown as Drill;
  return readSources(
    drill,
    Object.keys(files).map((path) => join(home, path)),
  );
}

test.for([
  ['a check', 'wanted)]', 'wanted + 1)]', 'checks'],
  ['what only the check uses', "split(',')", "split(';')", 'checks'],
  ['a constant of the check', 'wanted = 100', 'wanted = 200', 'checks'],
  ['the restore', 'restoreInto(place, kept)', 'restoreInto(place)', 'recovery'],
  ['the seed', 'site.deploy(swarm)', 'site.deploy(swarm, {})', 'lab'],
  ['a constant of the backup', "archive = 'pictures'", "archive = 'all'", 'lab'],
  ['a comment', 'Counts them', 'Counts all', undefined],
  ['a comment in a field', 'wanted)]', 'wanted /* or more */)]', undefined],
  ['the space between two words', 'const wanted = 100;', 'const wanted   =   100;\n', undefined],
] as const)('%s of a drill in TypeScript', async ([, from, to, part]) => {
  const before = await sourcesOf('site.drill.ts', { 'site.drill.ts': MODULE, ...HELPERS });
  const now = await sourcesOf('site.drill.ts', { 'site.drill.ts': MODULE.replace(from, to), ...HELPERS });
  expect(firstChanged(before, now)).toBe(part);
});

test.for([
  ['a regular expression', '/a+/u', '/a+/v'],
  ['a template', '`é${1}a`', '`é${1}b`'],
  ['the escapes of a tagged template', 'String.raw`\\x41`', 'String.raw`A`'],
  ['a string that looks like a comment', "'😀 // a'", "'😀 // b'"],
  ['a unary operator', '-count.length', '+count.length'],
  ['an optional call', 'count?.()', 'count()'],
  ['the kind of a declaration', '() => { using a = b; }', '() => { const a = b; }'],
] as const)('notices a change of %s', async ([, from, to]) => {
  const sourcesWith = (value: string) =>
    sourcesOf('site.drill.ts', { 'site.drill.ts': MODULE.replace('100', () => value), ...HELPERS });
  expect(firstChanged(await sourcesWith(from), await sourcesWith(to))).toBe('checks');
});

test('follows an import through a module to a file that is not code', async () => {
  const files = { 'site.drill.ts': MODULE, 'pictures.ts': "import './names.txt';", 'names.txt': 'a' };
  const before = await sourcesOf('site.drill.ts', files);
  const now = await sourcesOf('site.drill.ts', { ...files, 'names.txt': 'b' });
  expect(now.checks).not.toBe(before.checks);
});

test.for([
  ['an expectation', 'at-least: 1', 'at-least: 2', 'checks'],
  ['an entry of restore', 'shop.sql', 'shop-*.sql', 'recovery'],
  ['the store', './backup', './backup-2', 'recovery'],
  ['the name of the stack', 'shop: ./site.yml', 'store: ./site.yml', 'lab'],
  ['a comment', 'at-least: 1 }', 'at-least: 1 } # one', undefined],
] as const)('%s of a drill in YAML', async ([, from, to, part]) => {
  const before = await sourcesOf('site.drill.yml', { 'site.drill.yml': YAML, ...HELPERS });
  const now = await sourcesOf('site.drill.yml', { 'site.drill.yml': YAML.replace(from, to), ...HELPERS });
  expect(firstChanged(before, now)).toBe(part);
});

test.for([
  ['pictures.ts', 'checks'],
  ['site.yml', 'lab'],
  ['restore.sh', 'recovery'],
] as const)('%s next to it', async ([name, part]) => {
  const files = { 'site.drill.ts': MODULE, ...HELPERS };
  const before = await sourcesOf('site.drill.ts', files);
  const now = await sourcesOf('site.drill.ts', { ...files, [name]: 'changed: true' });
  expect(firstChanged(before, now)).toBe(part);
});

test('accepts an optional file that is missing, and starts over when it is created', async () => {
  const file = join(home, 'shop.drill.yml');
  await writeFile(file, YAML);
  const read = () => readSources({ file, plan: {} } as unknown as Drill, [file, join(home, '.env')]);
  const before = await read();
  await writeFile(join(home, '.env'), 'TZ=UTC\n');
  expect(firstChanged(before, await read())).toBe('lab');
});
