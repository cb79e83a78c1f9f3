// Which swarm-drill this is: its version, and the commit of its sources.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundledVersion, isClone, PACKAGE } from './project.ts';

export const readVersion = (): string =>
  bundledVersion ??
  (JSON.parse(readFileSync(join(PACKAGE, 'package.json'), 'utf8')) as { version: string }).version;

/** Returns e.g. `swarm-drill 1.2.3`. */
export const toolVersion = (): string => `swarm-drill ${readVersion()}`;

/** Returns the commit of a work tree, with `-dirty` if there are changes; `unknown` outside of git. */
export async function readCommit(directory: string): Promise<string> {
  // Loaded here because every start of the program asks for its version.
  const { runProgram } = await import('./program/command.ts');
  try {
    const head = await runProgram('git', ['rev-parse', '--short=12', 'HEAD'], { cwd: directory });
    const changes = await runProgram('git', ['status', '--porcelain'], { cwd: directory });
    return changes ? `${head}-dirty` : head;
  } catch {
    return 'unknown';
  }
}

let described: Promise<string> | undefined;

/** Returns e.g. `swarm-drill 1.2.3, commit 4f3de74c0b1a`, as it was when this process asked first. */
export const describeProgram = (): Promise<string> =>
  (described ??= programCommit().then((commit) => `${toolVersion()}, commit ${commit}`));

/** build.mjs records from which commit it made a package. */
const programCommit = async (): Promise<string> =>
  isClone ? await readCommit(PACKAGE) : readFileSync(join(PACKAGE, 'dist/commit'), 'utf8').trim();
