// A folder in place of a volume, which the reader of formats reads with the programs of this machine.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import type { TestContext } from 'vitest';
import type {
  FormatsOptions,
  FormatsRead,
} from '../../../src/pipeline/verify/application/formats/read-formats.ts';
import { findPillow, skipWithout } from '../../support/needs.ts';

const MAIN = join(import.meta.dirname, '../../../src/pipeline/verify/application/formats/main.py');
const EVERYTHING: FormatsOptions = { seconds: 50, turn: 0, writtenSince: 2 ** 50, except: [] };

export interface Folder {
  readonly path: string;
  readonly write: (files: Readonly<Record<string, string | Buffer>>) => Promise<void>;
  /** Changes the content of a file. */
  readonly change: (name: string, to: (content: Buffer) => Buffer) => Promise<void>;
  /** Runs Python in the folder. */
  readonly python: (...args: string[]) => Promise<unknown>;
  readonly read: (options?: Partial<FormatsOptions>, env?: Record<string, string>) => Promise<FormatsRead>;
}

let python: string | undefined;

/** Returns the Python that has Pillow. Without it or another tool of the reader, the test is unproven. */
export function pythonOrUnproven(context: TestContext): string {
  skipWithout(context, 'qpdf', 'zstd', 'git', 'Pillow');
  return (python ??= findPillow() as string);
}

export async function readFolder(
  python: string,
  path: string,
  options: Partial<FormatsOptions> = {},
  env: Record<string, string> = {},
): Promise<FormatsRead> {
  const input = JSON.stringify({ ...EVERYTHING, ...options });
  return JSON.parse((await execa(python, ['-B', MAIN, path], { input, env })).stdout) as FormatsRead;
}

/** Creates an empty folder, which is removed after the test. */
export async function createFolder(context: TestContext): Promise<Folder> {
  const python = pythonOrUnproven(context);
  const path = await mkdtemp(join(tmpdir(), 'swarm-drill-formats-'));
  context.onTestFinished(() => rm(path, { recursive: true, force: true }));
  return {
    path,
    async write(files) {
      for (const [name, content] of Object.entries(files)) {
        await mkdir(dirname(join(path, name)), { recursive: true });
        await writeFile(join(path, name), content);
      }
    },
    change: async (name, to) => writeFile(join(path, name), to(await readFile(join(path, name)))),
    python: (...args) => execa(python, args, { cwd: path }),
    read: (options, env) => readFolder(python, path, options, env),
  };
}

export const firstHalf = (content: Buffer): Buffer => content.subarray(0, content.length >> 1);

export const asZeros = (content: Buffer): Buffer => Buffer.alloc(content.length);

export const brokenPaths = ({ examples }: FormatsRead): string[] => examples.map(({ path }) => path).sort();

export const total = ({ kinds }: FormatsRead, what: 'all' | 'read' | 'broken' | 'zeros'): number =>
  Object.values(kinds).reduce((sum, kind) => sum + kind[what], 0);
