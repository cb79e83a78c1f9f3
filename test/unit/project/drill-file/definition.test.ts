// The drill file: its JSON schema for editors, and the examples in the docs.
import { globSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { format } from 'prettier';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { BackupDrill } from '../../../../src/project/drill-file/definition.ts';
import { parseYaml } from '../../../../src/support/yaml.ts';
import { blocksOf } from '../../../support/manual/walk.ts';
import { ROOT } from '../../../support/program.ts';

const docs = path.join(import.meta.dirname, '../../../../docs');
const read = (text: string) => parseYaml(BackupDrill, text, { name: 'shop.drill.yml', hint: 'Correct it.' });

test('docs/drill.schema.json matches the code (update it with UPDATE_SCHEMAS=1)', async () => {
  const schema = z.toJSONSchema(BackupDrill, {
    target: 'draft-2020-12',
    io: 'input',
    unrepresentable: 'any',
  });
  const file = path.join(docs, 'drill.schema.json');
  if (process.env['UPDATE_SCHEMAS'])
    await writeFile(file, await format(JSON.stringify(schema), { parser: 'json', printWidth: 110 }));
  expect(JSON.parse(await readFile(file, 'utf8'))).toEqual(JSON.parse(JSON.stringify(schema)));
});

test('the drill in the guide is one', async () => {
  const text = await readFile(path.join(docs, 'guides/3-last-nights-backup.md'), 'utf8');
  const [, example = ''] = /```yaml\n(# drills[^]*?)```/.exec(text) ?? [];
  const drill = read(example);
  expect(drill).toMatchObject({ rto: 4 * 3600, rpo: 26 * 3600 });
  expect(Object.keys(drill.restore)).toContain('db');
  expect(example.trim().split('\n').length).toBeLessThanOrEqual(15);
});

test('every drill file in the manual, and every excerpt of one, is valid', () => {
  const excerpts = globSync(['README.md', 'docs/**/*.md'], { cwd: ROOT }).flatMap((page) =>
    blocksOf(page)
      .filter(({ language, text }) => language === 'yaml' && /^(restore|copies|swarm):/m.test(text))
      .map(({ text }) => ({ page, text })),
  );
  expect(excerpts.length).toBeGreaterThan(12);
  for (const { page, text } of excerpts) {
    const whole = /^(stack|compose):/m.test(text) ? text : `stack: { shop: shop.yml }\n${text}`;
    expect(() => read(whole), `${page}:\n${text}`).not.toThrow();
  }
});

test('a secret that was written where its place belongs is not repeated', () => {
  const start = 'stack: { shop: shop.yml }\n';
  for (const wrong of [
    'secrets: { crm_pw: Geheimnis }',
    'configs: { site: { value: [Geheimnis] } }',
    'env: { DB_PASSWORD: [Geheimnis] }',
    'from: { restic: repo, env: { RESTIC_PASSWORD: Geheimnis } }',
  ])
    expect(() => read(`${start}${wrong}\n`)).toThrow(/^(?!.*Geheimnis).*line 2/);
});

test('numbers among the variables stay as they are written', () => {
  const text =
    'stack: { shop: shop.yml }\nenv: { VERSION: 1.10, PIN: 007, ON: true }\nexpect: [{ tcp: ":80" }]\n';
  const source = { name: 'shop.drill.yml', hint: 'Correct it.', texts: ['env'] };
  expect(parseYaml(BackupDrill, text, source).env).toEqual({ VERSION: '1.10', PIN: '007', ON: 'true' });
});

test('a field that no kind of entry has is named alone', () => {
  expect(() => read('stack: { shop: shop.yml }\nrestore:\n  db: { mariadbb: x }\n')).toThrow(
    /^shop\.drill\.yml, line 3, column 9: restore\.db: unknown field `mariadbb`$/,
  );
});

test('a name that no stack can have is refused', () => {
  for (const name of ['my shop', 'läden', 'shop.eu', '-'])
    expect(() => read(`stack: { "${name}": shop.yml }\n`)).toThrow(/expected letters, digits, - and _/);
  expect(read('stack: { Shop-2_eu: shop.yml }\n').stack).toEqual({ 'Shop-2_eu': 'shop.yml' });
});

test('a wrong field is named with its line', () => {
  expect(() => read('stack: { shop: shop.yml }\nrestor:\n  db: { postgres: x }\n')).toThrow(
    /shop\.drill\.yml, line 2, column 1: .*restor/,
  );
  expect(() => read('stack: { shop: shop.yml }\nrpo: soon\n')).toThrow(/line 2, column 6: rpo: .*26h/);
});

test('a bandwidth is in bytes a second, and one that may be in bits is refused', () => {
  const plan = (bandwidth: string) =>
    read(`stack: { shop: shop.yml }\nplan:\n  bandwidth: ${bandwidth}\n`).plan;
  expect(plan('9.4 MB/s')).toEqual({ bandwidth: 9.4e6 });
  expect(plan('1GB/s')).toEqual({ bandwidth: 1e9 });
  for (const wrong of ['100Mb/s', '100mb/s', '1Gbit/s', '100', '100MB', '0MB/s', '9,4 MB/s'])
    expect(() => plan(wrong), wrong).toThrow(/line 3.*plan\.bandwidth: expected bytes a second/);
});
