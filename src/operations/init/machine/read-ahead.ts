// Reads the small files that `init` will open for many projects in one run of the backup tool, which is slow to start.
import { posix } from 'node:path';
import { readFiles } from '../../../sources/read-files.ts';
import type { Stored } from '../../../pipeline/locate/search/tars.ts';
import type { FoundProject } from './find-projects.ts';

/** In bytes. A larger file takes longer to read than the tool takes to start. */
const KEPT = { one: 4 * 2 ** 20, all: 64 * 2 ** 20 };
/** The tool compares each name with each file of the backup. */
const MOST_FILES = 2000;

export const canReadAhead = ({ point, file }: Stored): boolean =>
  point.kept !== undefined && file.type === 'file' && file.bytes <= KEPT.one;

/** Keeps as many as fit in memory. @param files the most important first */
export async function readAhead(files: readonly Stored[]): Promise<void> {
  let bytes = 0;
  const kept = files.slice(0, MOST_FILES).filter(({ file }) => (bytes += file.bytes) <= KEPT.all);
  for (const [point, own] of Map.groupBy(kept, (one) => one.point))
    await readFiles(
      point,
      own.map(({ file }) => file),
    );
}

/** Returns its env files, and each file that a word of its compose files may name. A wrong guess only costs time. */
export function filesNamedBy({ path, texts, machine }: FoundProject): Stored[] {
  const directory = posix.dirname(path);
  const words = texts.join('\n').split(/[\s"',[\]{}]+/);
  return [...(machine.envFiles.get(directory) ?? []), ...words]
    .flatMap((word) => machine.files.get(posix.resolve(directory, word)) ?? [])
    .filter(canReadAhead);
}
