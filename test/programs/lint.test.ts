// The linter with the project's configuration, on a small tree with planted mistakes.
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';

const GOOD = {
  'src/support/low.ts': 'export const low = async (): Promise<number> => 1;\nexport type Low = number;',
  'src/lab/high.ts': "import { low } from '../support/low.ts';\nexport const high = await low();",
  'src/model/typed.ts': "import type { Low } from '../support/low.ts';\nexport type Typed = Low[];",
  'src/databases/postgres/name.ts': "export const name = 'postgres';",
  'src/drill/event.ts': 'export const version = 4;\nexport type Version = number;',
  'src/formats/journal/typed.ts': "export type { Version } from '../../drill/event.ts';",
  'src/pipeline/plan/shared.ts': 'export const shared = 1;',
  'src/drill-kinds/stored-backup/own.ts':
    "export { shared } from '../../pipeline/plan/shared.ts';\nexport type Own = number;",
  'src/drill-kinds/backup-job/own.ts': "export { shared } from '../../pipeline/plan/shared.ts';",
};

const PLANTED = {
  'src/support/one.ts': [
    'no-cycle',
    "import type { Two } from './two.ts';\nexport interface One { two: Two }",
  ],
  'src/support/two.ts': [
    'no-cycle',
    "import type { One } from './one.ts';\nexport interface Two { one: One }",
  ],
  'src/support/upward.ts': ['layers', "export { high } from '../lab/high.ts';"],
  'src/support/upward-later.ts': ['layers', "export const later = await import('../lab/high.ts');"],
  'src/model/value.ts': ['layers', "export { low } from '../support/low.ts';"],
  'src/drill-kinds/backup-job/sideways.ts': ['layers', "export type { Own } from '../stored-backup/own.ts';"],
  'src/drill-kinds/scenario/sideways.ts': ['layers', "export { shared } from '../stored-backup/own.ts';"],
  'src/drill-kinds/stored-backup/sideways.ts': ['layers', "export { shared } from '../backup-job/own.ts';"],
  'src/formats/upward.ts': ['layers', "export { high } from '../lab/high.ts';"],
  'src/formats/journal/upward.ts': ['layers', "export { version } from '../../drill/event.ts';"],
  'src/formats/runs/upward.ts': ['layers', "export { version } from '../../drill/event.ts';"],
  'src/formats/circle.ts': ['layers', "export type { Version } from './journal/typed.ts';"],
  'src/lab/floating.ts': ['no-floating-promises', "import { low } from '../support/low.ts';\nlow();"],
  'src/lab/library.ts': ['guarded-libraries', "export { execa } from 'execa';"],
  'src/lab/database.ts': ['no-database-name', "export const name = 'postgres';"],
  'src/lab/spread.ts': ['no-spread-literal', 'export const spread = { ...{ one: 1 } };'],
  'test/skipped.ts': ['no-restricted-properties', 'declare const test: { skip(): void };\ntest.skip();'],
} as const;

let folder: string;
let found: { filename: string; code: string }[];

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lint-'));
  for (const file of ['.oxlintrc.json', '.ci/lint', 'tsconfig.json', 'package.json'])
    cpSync(file, join(folder, file), { recursive: true });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  const planted = Object.entries(PLANTED).map(([file, [, text]]) => [file, text] as const);
  for (const [file, text] of [...Object.entries(GOOD), ...planted]) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  const { stdout, exitCode } = await execa('node_modules/.bin/oxlint', ['--format=json', 'src', 'test'], {
    cwd: folder,
    reject: false,
  });
  expect(exitCode).toBe(1);
  found = (JSON.parse(stdout) as { diagnostics: typeof found }).diagnostics;
});
afterAll(() => rmSync(folder, { recursive: true }));

const rulesFor = (file: string): string[] =>
  found.filter(({ filename }) => filename === file).map(({ code }) => code.replaceAll(/^.*\(|\)$/g, ''));

test.for(Object.entries(PLANTED))('refuses %s', ([file, [rule]]) => {
  expect(rulesFor(file)).toEqual([rule]);
});

test('accepts the files that keep the rules', () => {
  expect(Object.keys(GOOD).flatMap(rulesFor)).toEqual([]);
});
