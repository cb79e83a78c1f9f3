// Shows the sentence of every finding, in docs/finding-codes.yml. Each wording of src/ has its samples at the same path in test/unit/.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { adviceOf, type Finding, type Params, redactParams } from '../../src/model/finding.ts';
import { ROOT } from '../support/program.ts';

type Maker = ((code: string, params?: Params) => Finding) & { readonly wording: object };

async function readWording(file: string): Promise<[code: string, examples: Finding[]][]> {
  const { found } = (await import(join(ROOT, 'src', file))) as { found?: Maker };
  if (!found) return [];
  const { samples } = (await import(join(ROOT, 'test/unit', file.replace(/\.ts$/, '.samples.ts')))) as {
    samples: Record<string, Params[]>;
  };
  return Object.keys(found.wording).map((code) => {
    const [first, ...others] = samples[code] ?? expect.unreachable(`${code} has no sample`);
    return [code, [first, ...others].map((params) => found(code, params))];
  });
}

const files = globSync('**/{wording.ts,wording/*.ts}', { cwd: join(ROOT, 'src') });
const all = (await Promise.all(files.map(readWording))).flat().sort(([a], [b]) => (a < b ? -1 : 1));

test('each code is in kebab case, and has one wording', () => {
  const codes = all.map(([code]) => code);
  expect(codes.filter((code) => !/^[a-z\d]+(?:-[a-z\d]+)+$/.test(code))).toEqual([]);
  expect(codes.filter((code, index) => codes.indexOf(code) < index)).toEqual([]);
});

test('each sentence shows the strings among its parameters, so none is redacted', () => {
  for (const finding of all.flatMap(([, examples]) => examples))
    expect(redactParams(finding)).toEqual(finding);
});

const OPENING = `# The codes of findings, each with examples of its parameters and its text. See "Finding codes" in reference/reports.md.
# \`npm run docs\` generates this file.

`;

test('docs/finding-codes.yml has every sentence', async () => {
  const listed = all.map(([code, examples]) => [
    code,
    examples.map(({ subject, params, text, cause, ...rest }) => ({
      subject,
      params: Object.keys(params).length > 0 ? params : undefined,
      text,
      cause,
      advice: adviceOf(rest),
    })),
  ]);
  const text = stringify(Object.fromEntries(listed), { lineWidth: 0, aliasDuplicateObjects: false });
  await expect(OPENING + text).toMatchFileSnapshot(join(ROOT, 'docs/finding-codes.yml'));
});
