// The line that `init` prints for a backup job to count the files of a directory.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parseCounts } from '../../../src/pipeline/verify/trends/counts-file.ts';
import { linesFor } from '../../methods/count-lines.ts';
import { needs } from '../../support/needs.ts';

test('counts the files in each directory at the top', needs('GNU find'), async () => {
  await using undo = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill counts-'));
  undo.defer(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, '2026/a b'), { recursive: true });
  for (const name of ['one', '2026/a b/two', '2026/three']) await writeFile(join(folder, name), '');
  const [, line = ''] = linesFor('pg', 'postgres', [folder]);
  undo.defer(() => rm(`${folder}.counts`));
  await execa('sh', ['-ec', `dump='${folder}'\n${line}`]);
  const text = await readFile(`${folder}.counts`, 'utf8');
  expect(parseCounts(text, { file: `${folder}.counts`, service: 'db', volumes: [folder] }).counted).toEqual({
    [folder]: { amounts: { folders: { '.': 1, 2026: 2 } }, flaws: {} },
  });
});
