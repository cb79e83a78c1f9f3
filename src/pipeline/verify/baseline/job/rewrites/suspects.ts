// Collects the files or tables that a finding names.
import { posix } from 'node:path';
import type { Judged } from '../../compare/compare.ts';
import type { Names } from '../../compare/wording.ts';
import { nameOf } from '../../files/entry.ts';
import { showPath } from '../../files/entry-list.ts';

/** The first few names, with the entries of `rewrites` that would cover them. */
export type Suspects = Names & { paths: readonly string[] };

const SHOWN = 5;

export class SuspectList {
  readonly #names = new Set<string>();
  readonly #paths = new Set<string>();
  #files = 0;

  add({ item: { kind, name }, outcome }: Judged, root: string): void {
    const isFile = kind === 'file';
    if (isFile) this.#files++;
    if (isFile && this.#names.size >= SHOWN) return;
    // The table of a key-value server has no name.
    this.#names.add(isFile ? showPath(name) : name || 'keys');
    // A file that comes and goes may have another name in the next drill.
    const isInDirectory = isFile && outcome === 'missing' && name.includes('/');
    this.#paths.add(pathOf(root, isInDirectory ? posix.dirname(name) : name, isFile));
  }

  /** Returns undefined if there is none. */
  list(): Suspects | undefined {
    const total = this.#files || this.#names.size;
    const [names, paths] = [[...this.#names].slice(0, SHOWN), [...this.#paths]];
    return total > 0 ? { names, total, paths } : undefined;
  }
}

/** Returns the name of a file or table in `rewrites`. */
export const pathOf = (root: string, name: string, isFile: boolean): string =>
  name === '' ? root : `${root}/${isFile ? nameOf(name) : name.replaceAll('"', '')}`;
