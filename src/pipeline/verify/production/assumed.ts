// What the comparison assumes that production changed between the manifest and the backup, and how the next manifest can refute that.
import { type Difference, merge } from './differences.ts';
import { keyOf } from './file-index.ts';
import type { FileEntry } from './manifest/format.ts';

/** For each group of files. */
const MOST_WITNESSES = 10;

export interface Assumed extends Difference {
  /** Each identifies one of its files. If the next manifest has the same one, and the next backup differs again, it was lost. */
  readonly witnesses: readonly string[];
}

/** Files that differ in the same way. */
export class Suspects {
  difference: Difference;
  /** The oldest ones, which are the least likely to change by the next manifest. */
  readonly files: [FileEntry, ...FileEntry[]];

  constructor(file: FileEntry, difference: Difference) {
    this.difference = difference;
    this.files = [file];
  }

  add(file: FileEntry, difference: Difference): void {
    this.difference = merge(this.difference, difference);
    this.files.push(file);
    this.files.sort((a, b) => a[2] - b[2]).splice(MOST_WITNESSES);
  }

  /** @param isByName whether the same name with another time refutes it, too */
  assume({ isByName = false } = {}): Assumed {
    const witnesses = this.files.map(([path, , mtime]) =>
      keyOf(`${isByName ? '' : mtime} ${path}`).toString(36),
    );
    return { ...this.difference, witnesses };
  }
}
