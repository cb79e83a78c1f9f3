// Makes the past of a backup job older, so that its next run is that of a later night. age.py has the rules.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { commandLine } from '../../../../support/program/shell.ts';
import { MARKER_PREFIX } from '../../../verify/baseline/files/manifest.ts';
import type { InDirectory } from '../directories.ts';

const PROGRAM = readFileSync(join(import.meta.dirname, 'age.py'), 'utf8');

/** The time between two nights. */
export interface Interval {
  readonly days: number;
  /** When the job first ran, in seconds since 1970. */
  readonly since: number;
  /** By how many days the names of each night so far have been moved back. */
  readonly aged: readonly number[];
}

/** A directory whose times and dated names are moved back. All paths are relative to `root`. */
export interface Tree {
  readonly root: string;
  /** Patterns of directories with the application's files, whose names stay. */
  readonly data?: readonly string[];
  readonly excluded?: readonly string[];
  /** Patterns of backups in which a wildcard may stand for the number of a day. */
  readonly patterns?: readonly string[];
  /** Only what has changed since then is aged. */
  readonly since?: number;
  /** Whether a tool may look for its backups by their names. */
  readonly has_catalogue?: boolean;
}

type Subject =
  | { readonly trees: readonly Tree[] }
  | { readonly tool: string; readonly env: Readonly<Record<string, string>> };

export interface Aged {
  /** The old and the new id of each snapshot or archive. */
  readonly points: readonly (readonly [string, string])[];
  /** Small files that still have a date of the lab in them, each with the index of its tree. */
  readonly stamps: readonly (readonly [tree: number, path: string])[];
}

export async function age(run: InDirectory, interval: Interval, subject: Subject): Promise<Aged> {
  let printed = '';
  await run(commandLine(['python3', '-I', '-X', 'utf8', '-c', PROGRAM]), {
    input: Buffer.from(JSON.stringify({ ...interval, ...subject, markerPrefix: MARKER_PREFIX })),
    read: async (output) => (printed = await text(output)),
  });
  return JSON.parse(printed) as Aged;
}
