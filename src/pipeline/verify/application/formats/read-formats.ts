// Reads whether the files of a volume are what they claim to be, with the Python program of this folder. It counts, and does not judge.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runSidecar } from '../../../../lab/containers/sidecar.ts';
import type { Volume } from '../../../../lab/containers/volume.ts';
import type { Seconds } from '../../../../support/clock.ts';
import { DrillError } from '../../../../support/errors.ts';
import { commandReason } from '../../../../support/program/command-reason.ts';

export type FileKind = 'pictures' | 'documents' | 'archives' | 'other files' | 'repositories' | 'databases';

/** A file that was read has the kind of its content, any other that of its name. */
export interface KindRead {
  readonly all: number;
  readonly read: number;
  /** Of those that were read. */
  readonly broken: number;
  /** Of the broken ones. */
  readonly zeros: number;
  /** The broken ones by top folder; `.` for the top. */
  readonly folders: Readonly<Record<string, number>>;
}

/** The first bytes of up to 1,000 files. They are chosen by the hashes of their paths, so each night has mostly the same ones. */
export interface FormatSample {
  /** How many files each sampled one stands for. */
  readonly weight: number;
  readonly recognised: number;
  /** Unrecognised files that look encrypted. */
  readonly random: number;
  /** Ids of recognised files for `FormatsOptions.tracked`, databases first. */
  readonly ids: readonly string[];
  /** Files whose extension promises a format, by its kind. */
  readonly named: Readonly<
    Partial<Record<FileKind, Readonly<Record<'all' | 'unrecognised' | 'random', number>>>>
  >;
}

export interface TrackedFile {
  /** `misnamed`: it lacks the format of its extension. `renamed`: it is gone, and random bytes have its name with another extension. */
  readonly state: 'recognised' | 'random' | 'misnamed' | 'renamed' | 'unknown';
  /** Not for reports. */
  readonly path: string;
}

export interface FormatsRead {
  readonly kinds: Readonly<Partial<Record<FileKind, KindRead>>>;
  /** How many of the files that were read have no known format. */
  readonly unrecognised: number;
  /** Files that a checker refuses, but that are blocks of larger files. They do not count as broken. */
  readonly blocks: number;
  /** SQLite files whose only flaw is a full-text index that differs from its table. They do not count as broken. */
  readonly staleIndexes: number;
  readonly sample: FormatSample;
  /** By id. Deleted files are absent. */
  readonly tracked: Readonly<Record<string, TrackedFile>>;
  /** The sizes of all files, and of those that were read. */
  readonly bytes: { readonly all: number; readonly read: number };
  /** Where the next drill goes on: a whole number below 2^52. */
  readonly turn: number;
  /** At most 200 broken ones. Paths and reasons come from the data, so they belong only where full texts go. */
  readonly examples: readonly { readonly kind: FileKind; readonly path: string; readonly reason: string }[];
}

export interface FormatsOptions {
  /** For listing and reading. Reading goes on beyond them until it has had 1.5 s of processor time, but for 20 s at most. */
  readonly seconds: number;
  /** What the drill before returned; 0 at first. */
  readonly turn: number;
  /** Ids of files to look at again, from an earlier sample. Default none. */
  readonly tracked?: readonly string[];
  /** Milliseconds since 1970. Plain files that changed later were written by the running application, and are left out. */
  readonly writtenSince: number;
  /** Folders to leave out, relative to the root of the volume. */
  readonly except: readonly string[];
}

/** Where the program lies in its container. */
const FOLDER = 'opt/formats';

const modules = (): Record<string, string> =>
  Object.fromEntries(
    readdirSync(import.meta.dirname)
      .filter((name) => name.endsWith('.py'))
      .map((name) => [`${FOLDER}/${name}`, readFileSync(join(import.meta.dirname, name), 'utf8')]),
  );

/**
 * Reads as much of the volume as fits into the time. It writes nothing and takes no lock, so the application may run meanwhile.
 * Does not prove that the middle of a file is right, unless its format has checksums.
 * @throws DrillError `formats-unread` if the program itself fails, which says nothing about the backup
 */
export const readFormats = (volume: Volume, options: FormatsOptions): Promise<FormatsRead> =>
  runOn(volume, 'main.py', options);

/** An SQLite file as the backup has it. Its path and reason are not for reports. */
export interface DatabaseAtRest {
  readonly path: string;
  /** Set if it is damaged. */
  readonly reason?: string;
  /** Set if the time ran out before the end of its check. */
  readonly isUnchecked?: true;
}

/**
 * Checks all of each SQLite file among the paths. No service may have started: it would apply or replace the logs.
 * @param limit for all of them together
 * @throws as `readFormats`
 */
export const checkAtRest = async (
  volume: Volume,
  paths: readonly string[],
  limit: Seconds,
): Promise<DatabaseAtRest[]> =>
  paths.length === 0 ? [] : runOn(volume, 'at_rest.py', { paths, seconds: limit });

async function runOn<T>({ swarm, node, name }: Volume, program: string, input: unknown): Promise<T> {
  const { exitCode, output, stderr } = await runSidecar(node, {
    image: swarm.imageOf('tools'),
    user: '0:0',
    argv: ['python3', '-B', `/${FOLDER}/${program}`, '/volume'],
    volumes: { [name]: '/volume:ro' },
    files: modules(),
    input: JSON.stringify(input),
  });
  if (exitCode === 0) return JSON.parse(output) as T;
  throw new DrillError(`volume ${name}: ${commandReason('python3', exitCode, stderr)}`, {
    code: 'formats-unread',
    node: node.name,
    output: stderr,
  });
}
