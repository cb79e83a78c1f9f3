// What goes wrong with the data of a night before it is backed up. Files keep their times, owners and permissions.
import { glob, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Night } from './nights.ts';

/** @param nights the folder that `makeNights` returns */
export type Damage = (night: Night, nights: string) => Promise<void>;

/** The job backs up a copy of the files, which nobody has updated for three weeks. */
export const staleFiles: Damage = async ({ files }, nights) => {
  await rm(files, { recursive: true });
  await execa('cp', ['--archive', join(nights, 'three-weeks-ago/files'), files]);
};

/** Each tenth picture has lost its second half, whatever its name is. */
export const cutPictures: Damage = async ({ files }) => {
  let pictures = 0;
  for (const file of await filesIn(files, '**'))
    if (isPicture(await readFile(file)) && ++pictures % 10 === 0) await rewrite(file, firstHalf);
};

/** @throws if the file has no such text */
export async function replaceIn(file: string, from: string | RegExp, to: string): Promise<void> {
  await rewrite(file, (bytes) => {
    const changed = Buffer.from(bytes.toString('latin1').replace(from, to), 'latin1');
    if (changed.equals(bytes)) throw new Error(`${file} has no ${String(from)}`);
    return changed;
  });
}

const firstHalf = (bytes: Buffer): Buffer => bytes.subarray(0, Math.floor(bytes.length / 2));

/** JPEG or PNG. */
const isPicture = (bytes: Buffer): boolean => /^(ffd8ff|89504e47)/.test(bytes.toString('hex', 0, 4));

async function filesIn(folder: string, pattern: string): Promise<string[]> {
  const found = await Array.fromAsync(glob(pattern, { cwd: folder, withFileTypes: true }));
  const files = found.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  if (files.length === 0) throw new Error(`no file in ${folder} matches ${pattern}`);
  return files.sort();
}

async function rewrite(file: string, change: (bytes: Buffer) => Buffer): Promise<void> {
  const { atime, mtime } = await stat(file);
  await writeFile(file, change(await readFile(file)));
  await utimes(file, atime, mtime);
}
