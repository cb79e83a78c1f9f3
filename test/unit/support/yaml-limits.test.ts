import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readWritten } from '../../../src/project/compose/project/project-files.ts';
import { readYaml } from '../../../src/support/yaml.ts';

const level = (index: number): string => `x-${index + 1}: &a${index + 1} [${`*a${index}, `.repeat(10)}]\n`;
const aliases = (levels: number): string =>
  `x-0: &a0 [x]\n${Array.from({ length: levels }, (_, index) => level(index)).join('')}`;

async function asIncluded(text: string): Promise<unknown> {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-limits-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'compose.yml'), 'include: [other.yml]\n');
  await writeFile(join(folder, 'other.yml'), text);
  return readWritten([join(folder, 'compose.yml')]);
}

test.for([
  ['more than 2 million values', aliases(12)],
  ['more than 10,000 keys', Array.from({ length: 10_001 }, (_, key) => `k${key}: v`).join('\n')],
  ['inside of its own anchor', 'x: &self { again: *self }\n'],
  ['larger than 2 MB', `x: ${'x'.repeat(3_000_000)}\n`],
  ['more than 100 levels', `x: ${'['.repeat(5000)}${']'.repeat(5000)}\n`],
] as const)(
  'refuses the file of a stack, and that of a project before Compose starts: %s',
  async ([cause, text]) => {
    expect(() => readYaml(text, { name: 'stack.yml', hint: '' })).toThrow(cause);
    await expect(asIncluded(text)).rejects.toThrow(cause);
  },
);

test('looks at each document of a project, and leaves other mistakes to Compose', async () => {
  await expect(asIncluded(`name: shop\n---\n${aliases(12)}`)).rejects.toThrow('million values');
  expect(await asIncluded(`x: *unknown\n---\n${aliases(3)}`)).toHaveLength(2);
});
