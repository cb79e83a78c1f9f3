// What users stored with released versions: see test/fixtures/released/README.md.
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { readSwarmFile } from '../../src/swarm-backup/file/read.ts';
import { fileSource } from '../../src/swarm-backup/file/target.ts';
import { MAIN, type ProgramResult, ROOT } from './program.ts';

const RELEASED = join(ROOT, 'test/fixtures/released');

/** Returns the path of a sample, which no test may change. */
export const released = (file: string): string => join(RELEASED, file);

/** The releases of which there is a swarm file. */
export const WITH_SWARM_FILE = [
  'f6ad09a',
  '5cb3cbe',
  '31c85e4',
  '3849aa63',
  '3110a09c',
  '1b8b5ce4',
  'ad511642',
  'e35e4509',
  '5554c7c5',
  '1405a5f3',
];

/** Returns the files of a swarm directory that a stopped engine left, by path. */
export async function releasedDirectory(commit: string): Promise<ReadonlyMap<string, Buffer>> {
  const identity = (await readFile(released('identity.txt'), 'utf8')).trim();
  const files = new Map<string, Buffer>();
  const source = fileSource(released(`${commit}/swarm.age`));
  await readSwarmFile(source, { identities: [identity] }, async ({ path, type }, content) => {
    if (type === 'file') files.set(path, await buffer(content));
  });
  return files;
}

/** A release of which there is the project of a user. */
type Release =
  | '5cb3cbe'
  | '31c85e4'
  | '3849aa63'
  | '3110a09c'
  | '1b8b5ce4'
  | 'ad511642'
  | 'e35e4509'
  | '5554c7c5'
  | '1405a5f3';

export interface ReleasedProject extends AsyncDisposable {
  path(file: string): string;
  /** Runs today's program where the user does: in the project. */
  run(...args: readonly string[]): Promise<ProgramResult>;
  /** Replaces text in a file, wherever it has it: it must. */
  damage(file: string, text: string, by: string): Promise<void>;
}

/** Unpacks the project of a user, for one test. @param env of the program, in addition to the current environment */
export async function openReleasedProject(
  commit: Release = '5cb3cbe',
  env: Readonly<Record<string, string>> = {},
): Promise<ReleasedProject> {
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-released-'));
  await execa('tar', ['-xzf', released(`${commit}/project.tar.gz`), '-C', directory]);
  return {
    path: (file) => join(directory, file),
    async run(...args) {
      const { exitCode, stdout, stderr } = await execa(process.execPath, [MAIN, ...args], {
        cwd: directory,
        env: { NO_COLOR: '1', ...env },
        reject: false,
      });
      return { exitCode, stdout, stderr };
    },
    async damage(file, text, by) {
      const before = await readFile(join(directory, file), 'utf8');
      if (!before.includes(text)) throw new Error(`${file} of ${commit} has no ${text}`);
      await writeFile(join(directory, file), before.replaceAll(text, by));
    },
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true }),
  };
}

/** Returns the record of a restore that 0.2.0 did not finish. */
export const releasedRecord = (name: string) =>
  JSON.parse(readFileSync(released(`ad511642/records/${name}.json`), 'utf8')) as {
    homes: object;
    aside: { kept: { source: string; to: string }[]; stopped: { unnamed: Record<string, string> }[] };
  };
