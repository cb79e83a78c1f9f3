// The backup sources of the stored backup's drill, as a new machine finds them. They come from the drill file, and none is opened.
import { isAbsolute, relative, resolve } from 'node:path';
import { sourcesOf } from '../../pipeline/plan/machine-needs.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { namedIn } from '../../pipeline/restore/swarm/file.ts';
import { storeKindOf, type StoreSource } from '../../sources/kinds.ts';
import { pathInShell } from '../../support/program/shell.ts';
import { PROJECT } from '../../support/project.ts';
import { redactPasswords } from '../../support/redaction/passwords.ts';
import { shownPath } from './project.ts';

export interface BackupStore {
  readonly source: StoreSource;
  /** The field of `source` that has the address. */
  readonly kind: string;
  /** For a sentence, e.g. `restic backup at /mnt/restic`. */
  readonly title: string;
  /** Set if it is on the machine itself, as `portablePath` returns it. */
  readonly path: string | undefined;
  /** Set if it is remote, and has no credentials. */
  readonly address: string | undefined;
  readonly usesSsh: boolean;
  /** Relative to the project. */
  readonly drillFile: string;
  /** The absolute directory of the drill file. */
  readonly base: string;
}

export function listStores({ drill, file, base }: Pick<ReadDrill, 'drill' | 'file' | 'base'>): BackupStore[] {
  const sources = [...sourcesOf(drill), namedIn(drill)?.from ?? []]
    .flat()
    .filter((one): one is StoreSource => !('swarm-state' in one));
  const drillFile = shownPath(file);
  return [...new Map(sources.map((one) => [JSON.stringify(one), one])).values()].map((source) => {
    const kind = storeKindOf(source);
    const { path: local, usesSsh } = kind.placeOf(source);
    const written = (source as Record<string, unknown>)[kind.field] as string;
    const path = local === undefined ? undefined : portablePath(local, base);
    const address = path !== undefined || hasCredentials(written) ? undefined : written;
    const tool = kind.isRepository ? `${kind.field} repository` : 'backup';
    const title = `${tool} at ${path ?? address ?? `the address in ${drillFile}`}`;
    return { source, kind: kind.field, title, path, address, usesSsh, drillFile, base };
  });
}

/** The settings of an rclone remote follow a comma, and may be keys. */
const hasCredentials = (address: string): boolean =>
  redactPasswords(address) !== address || /^rclone:.*,/s.test(address);

/** Returns a path of the drill file as it is on any machine: absolute, below `~`, or relative to the project. */
export const portablePath = (path: string, base: string): string =>
  isAbsolute(path) || /^~(?:\/|$)/.test(path) ? path : relative(PROJECT, resolve(base, path)) || '.';

/** Returns a word for a shell in the project's directory, which expands to the absolute path. @param path from `portablePath` */
export function absoluteInShell(path: string): string {
  if (isAbsolute(path)) return pathInShell(path);
  return /^~(?:\/|$)/.test(path)
    ? `"$HOME"${pathInShell(path.slice(1) || '/')}`
    : `"$PWD"/${pathInShell(path)}`;
}
