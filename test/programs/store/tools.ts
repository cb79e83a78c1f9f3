// Real stores for the tests, made with the tools that people use.
import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { execa } from 'execa';
import { fillDirectory, unpackCommand } from '../../../src/pipeline/restore/unpack.ts';
import type { StoredItem } from '../../../src/sources/store.ts';

export interface Stage extends AsyncDisposable {
  readonly path: string;
  /** Runs a command in the directory. */
  run(env: Readonly<Record<string, string>>, ...argv: string[]): Promise<string>;
}

export async function createStage(): Promise<Stage> {
  const path = await mkdtemp(join(tmpdir(), 'swarm-drill-store-'));
  return {
    path,
    run: async (env, program = '', ...args) => (await execa(program, args, { cwd: path, env })).stdout,
    [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }),
  };
}

/** Returns one hash over names, contents, sizes and times of everything in the directory. */
export async function hashOf(directory: string): Promise<string> {
  const hash = createHash('sha256');
  for (const name of (await readdir(directory, { recursive: true })).sort()) {
    const file = join(directory, name);
    const { mtimeMs, mode, size } = await stat(file);
    hash.update(JSON.stringify([name, mtimeMs, mode, size]));
    if ((mode & 0o170000) === 0o100000) hash.update(await readFile(file));
  }
  return hash.digest('hex');
}

export const read = async (item: StoredItem): Promise<Buffer> => buffer(await item.open());
export const readText = async (item: StoredItem): Promise<string> => (await read(item)).toString();

/** Fills an empty directory as a drill does a volume. @param options.byTool as in a lab on this machine, where tools restore by themselves */
export async function restoreItem(item: StoredItem, volume: string, { byTool = false } = {}): Promise<void> {
  const packed = await item.packed();
  if (byTool && item.restoreTo) return fillDirectory(volume, packed, item.restoreTo);
  const [program = '', ...args] = unpackCommand(volume, packed);
  await execa(program, args, { input: await item.open({ allowsSparse: true }) });
}

/** Lists what is in a volume then: itself first, owners as numbers, one line an entry, without the times. */
export async function listRestored(item: StoredItem, options = {}): Promise<readonly string[]> {
  const volume = await mkdtemp(join(tmpdir(), 'swarm-drill-volume-'));
  try {
    await restoreItem(item, volume, options);
    return await listTree(volume);
  } finally {
    await rm(volume, { recursive: true, force: true });
  }
}

async function listTree(directory: string): Promise<readonly string[]> {
  const line = (size: string): string => `%M %U/%G ${size} ./%P -> %l\\0`;
  const format = ['-type', 'f', '-printf', line('%s'), '-o', '-printf', line('0')];
  const { stdout } = await execa('find', [directory, ...format], { encoding: 'latin1' });
  return stdout
    .split('\0')
    .filter(Boolean)
    .map((one) => Buffer.from(one, 'latin1').toString().replace(/ -> $/, ''))
    .sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
}
const nameOf = (line: string): string => line.replace(/^(?:\S+ ){3}/, '');
