// The hash of a check changes with the rule that judges, and with nothing else.
import { globSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hashDefinition } from '../../../src/drill/check-definition.ts';
import { digestSource } from '../../../src/drill/rule-digests.ts';
import { runCheck } from '../../../src/drill/run-check.ts';
import { CHECK_RULES, DATABASE_RULES, NAMED_RULES } from '../../../src/model/check-kinds.ts';
import type { Check } from '../../../src/model/check.ts';
import { CHECKS } from '../../../src/pipeline/verify/checks/table.ts';
import { ROOT } from '../../support/program.ts';

const check: Check = {
  name: 'a',
  required: true,
  doesNotProve: '',
  covers: [],
  observe: async () => ({ unproven: '' }),
};

test('each kind has a rule that can be read, and a hash of its own', () => {
  const kinds = [
    ...Object.keys(CHECK_RULES).map((kind) => ({ kind })),
    ...CHECKS.map((row) => ({ kind: row.kind, ruleFiles: row.rule })),
  ];
  expect(new Set(kinds.map((kind) => hashDefinition({ ...check, ...kind }))).size).toBe(kinds.length);
});

test('a check of a kind is the same under each name, and another one if it observes otherwise', () => {
  const ofKind: Check = { ...check, kind: 'files-match' };
  expect(hashDefinition({ ...ofKind, name: 'b', subject: 'b' })).toBe(hashDefinition(ofKind));
  expect(hashDefinition({ ...ofKind, observe: async () => ({ compared: 1, differences: [] }) })).not.toBe(
    hashDefinition(ofKind),
  );
});

test('a changed limit in the rule changes the hash, and a comment or a moved import does not', async () => {
  const sources = await mkdtemp(join(tmpdir(), 'swarm-drill-rule-'));
  onTestFinished(() => rm(sources, { recursive: true }));
  await mkdir(join(sources, 'rule'));
  const hashWith = async (code: string, python = 'LEAST = 5') => {
    await writeFile(join(sources, 'judge.ts'), code);
    await writeFile(join(sources, 'rule/zeros.py'), python);
    return ['judge.ts', 'rule/'].map((path) => digestSource(path, sources)).join();
  };
  const first = await hashWith("import { a } from './a.ts';\nconst MOST = 3;");
  expect(await hashWith("// Why.\nimport {\n  a,\n} from '../b.ts';\n/** Days. */\nconst MOST =\n  3;")).toBe(
    first,
  );
  expect(await hashWith('const MOST = 4;')).not.toBe(first);
  expect(await hashWith('const MOST = 3;', 'LEAST = 6')).not.toBe(first);
});

test('the wording in a folder of the rule does not change the hash', async () => {
  const sources = await mkdtemp(join(tmpdir(), 'swarm-drill-rule-'));
  onTestFinished(() => rm(sources, { recursive: true }));
  await mkdir(join(sources, 'rule/wording'), { recursive: true });
  await writeFile(join(sources, 'rule/judge.ts'), 'const MOST = 3;');
  const first = digestSource('rule/', sources);
  for (const file of ['wording.ts', 'wording/files.ts'])
    await writeFile(join(sources, 'rule', file), "'gone'");
  expect(digestSource('rule/', sources)).toBe(first);
});

const RULE_FILES = [
  ...CHECKS.flatMap(({ rule }) => rule),
  ...Object.values(CHECK_RULES).flat(),
  ...Object.values(NAMED_RULES).flat(),
  ...Object.values(DATABASE_RULES).flat(),
];

test('a built-in check without a kind is another one with another rule, and the same with other words', () => {
  const hashes = Object.values(NAMED_RULES).map((ruleFiles) => hashDefinition({ ...check, ruleFiles }));
  expect(new Set(hashes).size).toBe(hashes.length);
  expect(hashes).toContain(hashDefinition({ ...check, ruleFiles: NAMED_RULES.tasks, doesNotProve: 'more' }));
});

test('no rule names a wording', () => {
  expect(RULE_FILES.filter((path) => path.includes('wording'))).toEqual([]);
});

/** Their SQL decides no check. */
const NOT_OF_CHECKS = [
  // They load a dump, or connect.
  /\/load\/|\/server\.ts$|dump-in-tar|run-statements/,
  // They write the drill's own rows.
  /\/pair\.ts$|sqlite-changes/,
  // They count in production, for the manifest.
  /-live\.ts$|live-count/,
  // Only the checks that users write call it.
  /mariadb\/objects/,
  // Backup methods use them.
  /source-warnings|database-definition|dump-contents|snapshot|wal-position/,
];

test('the SQL that reads a database for a check is in a rule', () => {
  const source = join(ROOT, 'src');
  const withSql = globSync('databases/**/*.{ts,py}', { cwd: source }).filter((file) =>
    /\bSELECT\b/.test(readFileSync(join(source, file), 'utf8')),
  );
  const isInRule = (file: string): boolean =>
    RULE_FILES.some((path) => [file, `${dirname(file)}/`].includes(path));
  expect(withSql.length).toBeGreaterThan(20);
  expect(withSql.filter((file) => !isInRule(file) && !NOT_OF_CHECKS.some((one) => one.test(file)))).toEqual(
    [],
  );
});

test('a drill’s own check may have a property `kind`', async () => {
  const result = await runCheck({ ...check, kind: 'prices', subject: 'shop' });
  expect(result.definition).toBe(hashDefinition(check));
  expect(Object.keys(result)).not.toContain('kind');
});
