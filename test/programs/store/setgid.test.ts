// A folder that a group shares has the setgid bit, which new folders inherit. What is restored into it has the modes of the backup.
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { fillDirectory, unpackCommand } from '../../../src/pipeline/restore/unpack.ts';
import type { Packed } from '../../../src/sources/store.ts';

const PACKED = { root: 'data', members: [] } as unknown as Packed;
const WAYS = {
  'from a tar': async (tar: string, target: string) => {
    const [program = '', ...args] = unpackCommand(target, PACKED);
    await execa(program, args, { inputFile: tar });
  },
  'by a tool': (tar: string, target: string) =>
    fillDirectory(target, PACKED, async (cwd) => {
      await execa('tar', ['-xpf', tar], { cwd });
    }),
};

test.for(Object.entries(WAYS))('only a folder that had the bit gets it: %s', async ([, restore]) => {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-setgid-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const prepare = 'mkdir -m 700 data data/own; mkdir -m 2770 data/shared target; tar -cf data.tar data';
  await execa('sh', ['-ec', prepare], { cwd });
  await restore(join(cwd, 'data.tar'), join(cwd, 'target'));
  const modeOf = async (name: string) => ((await stat(join(cwd, 'target', name))).mode & 0o7777).toString(8);
  expect([await modeOf('own'), await modeOf('shared')]).toEqual(['700', '2770']);
});
