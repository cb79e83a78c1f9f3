// A program in a container returns at most 16 MiB of text, which is less than a full segment takes.
import { randomBytes } from 'node:crypto';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { openCopiedWal } from '../../../src/databases/postgres/physical/wal-archive.ts';
import type { Restoring } from '../../../src/databases/tool.ts';

test('reads a segment that does not compress in several parts', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'swarm-drill-segment-'));
  const [name, segment] = ['000000010000000000000007', randomBytes(2 ** 24)];
  const path = join(directory.path, name);
  await writeFile(path, segment);
  const run: Restoring['run'] = async ({ command, env = {} }) =>
    (await execa('sh', ['-c', command as string], { env })).stdout.slice(0, 2 ** 24);
  const wal = openCopiedWal({ run } as Restoring, [path], { command: 'cp "$STORED" "$FILE"' });
  expect((await wal.read(name)).equals(segment)).toBe(true);
});
