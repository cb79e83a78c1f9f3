// What is behind a link is not part of a folder, in each version of Node.js.
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listTree } from '../../../src/support/list-tree.ts';

test('lists a link, and nothing behind it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'real'));
  await writeFile(join(folder, 'real/file'), '');
  await symlink('real', join(folder, 'link'));
  expect(
    listTree(folder)
      .map(({ name }) => name)
      .sort(),
  ).toEqual(['file', 'link', 'real']);
});
