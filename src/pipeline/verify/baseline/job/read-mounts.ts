// Reads all mounts of one node with a single run of read-mounts.py.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { EMBEDDED_DATABASES } from '../../../../databases/all.ts';
import { forEachLine } from '../../../../support/for-each-line.ts';
import { type Item, Spool } from './spool.ts';

/** The node's name follows it, so that one node's copy of a volume cannot pass for another's. */
export const MARKER_PREFIX = '.swarm-drill-marker-';

export interface MountContents {
  readonly files: Spool;
  /** Database files, by their path in the mount. */
  readonly databases: Map<string, Spool>;
}

interface Line {
  readonly mount: number;
  readonly database?: string;
  readonly item?: Item;
  readonly error?: string;
}

type Execute = (
  argv: readonly string[],
  input: string,
  read: (output: Readable) => Promise<void>,
) => Promise<void>;

/** @param execute runs a program that can see each `root` */
export async function readMounts<T extends { readonly root: string; readonly excluded: readonly string[] }>(
  mounts: readonly T[],
  directory: string,
  execute: Execute,
): Promise<(T & MountContents)[]> {
  const contents = mounts.map((mount) => ({
    ...mount,
    files: new Spool(directory),
    databases: new Map<string, Spool>(),
  }));
  const take = (line: string): void => {
    const { mount, database, item, error } = JSON.parse(line) as Line;
    const { files, databases } = contents[mount] as MountContents;
    const spool = database === undefined ? files : (databases.get(database) ?? new Spool(directory));
    if (database !== undefined) databases.set(database, spool);
    if (item) spool.add(item);
    else spool.error = error;
  };
  const program = readFileSync(join(import.meta.dirname, 'read-mounts.py'), 'utf8');
  const modules = EMBEDDED_DATABASES.map((one) => one.digestModule());
  const input = JSON.stringify({ mounts, modules, markerPrefix: MARKER_PREFIX });
  await execute(['python3', '-I', '-X', 'utf8', '-c', program], input, (output) =>
    forEachLine(output, '\n', take),
  );
  return contents;
}
