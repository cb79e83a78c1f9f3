// Writes compose files to a directory of their own, and reads them as a stack.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StackFacts } from '../../../../src/project/compose/facts.ts';
import { readStack } from '../../../../src/project/compose/read-stack.ts';

type Files = Readonly<Record<string, string | Uint8Array>>;
type Env = Readonly<Record<string, string>>;

/** Calls `use` with the directory that has `files`, and removes it afterwards. */
export async function withFiles<T>(files: Files, use: (directory: string) => Promise<T>): Promise<T> {
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-compose-'));
  try {
    for (const [name, contents] of Object.entries(files)) await writeFile(join(directory, name), contents);
    return await use(directory);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Reads all files that end in `.yml`, in their order, as the stack `shop`. */
export const readFiles = (files: Files, env: Env = {}): Promise<StackFacts> =>
  withFiles(files, (directory) => readStack('shop', composePaths(files, directory), env));

export const composePaths = (files: Files, directory: string): string[] =>
  Object.keys(files)
    .filter((name) => name.endsWith('.yml'))
    .map((name) => join(directory, name));

export const reasonsOf = ({ problems }: StackFacts): string[] => problems.map(({ reason }) => reason);
