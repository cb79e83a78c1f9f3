// Files as people save them give what they meant, or a message that names the cause.
import { execa } from 'execa';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readAccepted } from '../../../src/pipeline/verify/trends/accepted.ts';
import { parseCounts } from '../../../src/pipeline/verify/trends/counts-file.ts';
import { BackupDrill, TEXT_FIELDS } from '../../../src/project/drill-file/definition.ts';
import { besideDrill } from '../../../src/support/beside-drill.ts';
import { parseEnvFile } from '../../../src/support/env-file/env-file.ts';
import { parseYaml, readYaml } from '../../../src/support/yaml.ts';

const source = { name: 'shop.drill.yml', hint: 'Correct it.', texts: TEXT_FIELDS };
const drillWith = (more: string) =>
  parseYaml(BackupDrill, `stack: { shop: shop.yml }\nfrom: { directory: backup }\n${more}\n`, source);

test.for([
  ['shop.drill.yml', 'shop.proof.json'],
  ['shop.drill.YML', 'shop.proof.json'],
  ['Shop.Drill.Yaml', 'Shop.proof.json'],
  ['shop.drill.mts', 'shop.drill.mts.proof.json'],
  ['shop', 'shop.proof.json'],
] as const)('the proof of %s is never written over it', ([file, beside]) => {
  expect(besideDrill(file, 'proof.json')).toBe(beside);
});

test.for([
  'export PASSWORD="a" REGION="eu"',
  'PASSWORD="a"; REGION=eu;',
  `export PASSWORD='a b;c'; export REGION=eu # both`,
  'PASSWORD="a" REGION="$PASSWORD"',
])('the line %s sets what a shell sets', async (line) => {
  const { stdout } = await execa('sh', ['-c', `${line}\nprintf '%s\\n' "$PASSWORD" "$REGION"`]);
  const [PASSWORD, REGION] = stdout.split('\n');
  expect(parseEnvFile(line, 'backup.env')).toEqual({ PASSWORD, REGION });
});

test('a number that may have a thousands separator is a question', () => {
  const counting = (number: string) => drillWith(`expect: [{ in: db, sql: select 1, at-least: ${number} }]`);
  expect(() => counting('20.000')).toThrow(/line 3.*20\.000 is ambiguous: write 20000 .* or 20\.0000 /);
  expect(counting('20.5').expect).toHaveLength(1);
});

test('what people type stays as it is written', () => {
  const { runbook, env } = drillWith(
    'runbook: { run: r.sh, answers: [0042, 1.10, true] }\nenv: { TAG: 1.100 }',
  );
  expect(runbook?.answers).toEqual(['0042', '1.10', 'true']);
  expect(env).toEqual({ TAG: '1.100' });
});

const counts = (text: string) =>
  parseCounts(text, { file: 'shop.dump.counts', service: 'db', volumes: ['uploads'] }).counted;

test.for([
  ['psql -t', ' 20001 | orders\n\n     3 | uploads/2026\n'],
  ['psql -At', '20001|orders\r\n3|uploads/2026\r\n(2 rows)\r\n'],
  ['find .', '20001 public.orders\n      3 ./uploads/2026\n'],
] as const)('counts as %s writes them are the same', ([, text]) => {
  expect(counts(text)).toEqual(counts('20001 orders\n3 uploads/2026\n'));
});

test('a count with a space in it is not taken for its first digits', () => {
  expect(() => counts('20 001 orders\n')).toThrow('line 1: expected a number without spaces in it');
});

test.for(['utf8', 'utf16le'] as const)(
  'accepted changes open with a byte order mark in %s',
  async (encoding) => {
    const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    await writeFile(join(folder, 'shop.accepted.json'), '\uFEFF{"accepted":1,"changes":[]}\r\n', encoding);
    expect(await readAccepted(join(folder, 'shop.drill.YML'))).toEqual([]);
  },
);

test.for([
  ['brackets', `a: ${'['.repeat(10_000)}${']'.repeat(10_000)}`, 'nested more than 100 levels deep'],
  ['dashes', `${'- '.repeat(10_000)}a`, 'nested more than 100 levels deep'],
  ['size', `a: ${'x'.repeat(2_000_000)}`, 'larger than 2 MB'],
  ['a fence', '```yaml\na: 1\n```', 'line 1, column 1: a Markdown code fence'],
  ['a no-break space', 'a: 1\nb:\u00a02\nc: 3', 'line 2, column 3: a no-break space'],
  ['a key twice', 'a: 1\nb: 2\na: 3', 'line 3, column 1: Map keys must be unique'],
] as const)('YAML is refused with the cause: %s', ([, text, cause]) => {
  expect(() => readYaml(text, source)).toThrow(cause);
});

test('brackets in a text are no nesting', () => {
  expect(readYaml(`a: "${'['.repeat(500)}"`, source).value).toEqual({ a: '['.repeat(500) });
});
