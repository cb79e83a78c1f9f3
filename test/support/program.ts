// Runs the program as a user does: as a process, returning its output and exit code.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';

export const ROOT = join(import.meta.dirname, '../..');
export const MAIN = join(ROOT, 'src/cli/main.ts');
/** Arguments of Node.js for a script that imports built-in drills, fixtures, or `swarm-drill` by its name. */
export const WITH_SOURCES = ['--import', join(ROOT, 'test/support/typescript/register.mjs')];

export interface ProgramResult {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export const swarmDrill = (...args: string[]): Promise<ProgramResult> => swarmDrillWith({}, ...args);

/** @param env in addition to the current environment */
export async function swarmDrillWith(
  env: Readonly<Record<string, string>>,
  ...args: string[]
): Promise<ProgramResult> {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [MAIN, ...args], {
    cwd: ROOT,
    env: { NO_COLOR: '1', ...env },
    reject: false,
  });
  return { exitCode, stdout, stderr };
}

/** With an empty cache, whose lock no other run has: a run next to another one prints a notice. `clean` finds nothing of others there. */
export async function swarmDrillAlone(...args: string[]): Promise<ProgramResult> {
  const cache = await mkdtemp(join(tmpdir(), 'swarm-drill-alone-'));
  try {
    return await swarmDrillWith({ SWARM_DRILL_CACHE: cache, TMPDIR: cache }, ...args);
  } finally {
    await rm(cache, { recursive: true, force: true });
  }
}
