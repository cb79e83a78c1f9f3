// reports/sample, which people see before they install anything, is what the program makes of the journals in it.
// UPDATE_SAMPLE=1 writes its pages again. test/support/manual/record-sample.ts records other journals.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { writeRunReport } from '../../../../src/pipeline/report/write.ts';
import { ROOT } from '../../../support/program.ts';

const SAMPLE = join(ROOT, 'reports/sample');
const filesIn = (directory: string): string[] => globSync('**/*.{html,json,xml}', { cwd: directory }).sort();

test('the finished sample is made from its journals', async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-sample-'));
  try {
    const made = join(home, 'sample');
    await cp(SAMPLE, made, { recursive: true, filter: (path) => !/\.(?:html|json|xml)$/.test(path) });
    const { drills } = await writeRunReport(made, null);
    expect(drills.map(({ name, verdict }) => [name, verdict])).toEqual([
      ['lost-node', 'recovered'],
      ['shop', 'not-recovered'],
    ]);
    if (process.env['UPDATE_SAMPLE']) await cp(made, SAMPLE, { recursive: true });
    expect(filesIn(made)).toEqual(filesIn(SAMPLE));
    for (const file of filesIn(made))
      expect(readFileSync(join(made, file), 'utf8'), file).toBe(readFileSync(join(SAMPLE, file), 'utf8'));
  } finally {
    await rm(home, { recursive: true, force: true });
  }
});

test('every link in the sample leads to a file of it', () => {
  const links = globSync('**/*.html', { cwd: SAMPLE }).flatMap((page) =>
    [
      ...readFileSync(join(SAMPLE, page), 'utf8')
        .replaceAll('&#x2F;', '/')
        .matchAll(/href="([^"#]+)/g),
    ].map(([, link = '']) => join(dirname(page), decodeURI(link))),
  );
  const inSample = links.filter((link) => !/^\S*https?:/.test(link));
  expect(inSample.length).toBeGreaterThan(10);
  expect(inSample.filter((link) => !existsSync(join(SAMPLE, link)))).toEqual([]);
});
