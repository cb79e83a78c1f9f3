// The description of a fixture project in `projects/`, and of the changes that the tests make to it.
import type { StandInImage } from '../../../support/image-archive.ts';
import type { Need } from '../../../support/needs.ts';

/** Replaces a text that occurs exactly once in a file, or appends lines to the file. */
export type Edit =
  | { readonly file: string; readonly replace: string; readonly by: string }
  | { readonly file: string; readonly append: string };

/** A change after which the job still exits with code 0, but the backup lacks data. */
export interface Gap {
  readonly edits: readonly Edit[];
  /** The lost data, as a finding must name it. */
  readonly lost: RegExp;
}

export interface Job {
  /** The name of the project's directory and of its drill. */
  readonly name: string;
  /** How many nodes its placement constraints need. */
  readonly nodes: number;
  /** The failure that it must recover from, as in the name of a drill. */
  readonly failure: string;
  /** The targets that are restored after that failure, sorted. */
  readonly restored: readonly string[];
  /** The programs of this machine that build its images and read its backup. */
  readonly needs: readonly Need[];
  /** The images that no registry has. */
  readonly images: readonly StandInImage[];
  /** The data that the application keeps changing, which the report must list as not compared. */
  readonly changing?: readonly string[];
  /** One drill has them all, so none may hide another. */
  readonly gaps?: Readonly<Record<string, Gap>>;
  /** Other changes, each with a test of its own. */
  readonly variants?: Readonly<Record<string, readonly Edit[]>>;
}
