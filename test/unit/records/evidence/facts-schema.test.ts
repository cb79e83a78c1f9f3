import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { format } from 'prettier';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { parseFacts } from '../../../../src/records/evidence/load-facts.ts';
import { EvidenceFacts } from '../../../../src/records/evidence/format/facts.ts';
import { buildScope } from '../../../../src/records/evidence/statement/results.ts';
import { Run } from '../../../../src/pipeline/report/schema.ts';
import { openReleasedProject } from '../../../support/released.ts';

const docs = path.join(import.meta.dirname, '../../../../docs');
const file = path.join(docs, 'evidence.schema.json');
const schema = z.toJSONSchema(EvidenceFacts, { target: 'draft-2020-12' });

/** The whole file that docs/reference/evidence.md shows. */
async function example(): Promise<string> {
  const page = await readFile(path.join(docs, 'reference/evidence.md'), 'utf8');
  const [, text] = /^```yaml\n(# evidence\.yml\n.*?)^```$/ms.exec(page) ?? [];
  if (text === undefined) throw new Error('docs/reference/evidence.md shows no evidence.yml');
  return text;
}

test('docs/evidence.schema.json matches the code (update it with UPDATE_SCHEMAS=1)', async () => {
  if (process.env['UPDATE_SCHEMAS'])
    await writeFile(file, await format(JSON.stringify(schema), { parser: 'json', printWidth: 110 }));
  expect(JSON.parse(await readFile(file, 'utf8'))).toEqual(JSON.parse(JSON.stringify(schema)));
});

test('accepts the file that docs/reference/evidence.md shows, and refuses it with an unknown field', async () => {
  const text = await example();
  const facts = parseFacts(text, 'evidence.yml');
  expect(Object.keys(facts).sort()).toEqual(
    Object.keys(EvidenceFacts.shape)
      .filter((field) => !['notify', 'objectives-over-time'].includes(field))
      .sort(),
  );
  const validate = new Ajv2020({ validateFormats: false }).compile(schema);
  expect(validate(parse(text)), JSON.stringify(validate.errors)).toBe(true);
  expect(validate({ ...(parse(text) as object), ownr: 'me' })).toBe(false);
});

test('the exclusions that docs/reference/evidence.md shows are enough for the smallest drill', async () => {
  await using project = await openReleasedProject();
  const run = Run.parse(
    JSON.parse(await readFile(project.path('reports/2026-12-20T11-23-52Z/run.json'), 'utf8')),
  );
  const { exclusions = [] } = parseFacts(await example(), 'evidence.yml');
  const open = (excluded: typeof exclusions): string[] =>
    buildScope(run, excluded).uncovered.flatMap(({ object, excluded: is }) => (is ? [] : [object]));
  expect(open(exclusions)).toEqual([]);
  expect(open([])).toEqual(['images', 'routing mesh']);
});
