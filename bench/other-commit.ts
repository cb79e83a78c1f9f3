// A work tree of another commit, for the parts of the bench that compare today's program with it.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runProgram } from '../src/support/program/command.ts';
import { PACKAGE } from '../src/support/project.ts';

/** @param use gets the work tree, and a folder for its own files; both are removed afterwards */
export async function withCommit(
  commit: string,
  use: (other: string, home: string) => Promise<void>,
): Promise<void> {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  const other = join(home, 'other');
  try {
    await runProgram('git', ['worktree', 'add', '--detach', other, commit], { cwd: PACKAGE });
    await use(other, home);
  } finally {
    await runProgram('git', ['worktree', 'remove', '--force', other], { cwd: PACKAGE }).catch(
      () => undefined,
    );
    await rm(home, { recursive: true, force: true });
  }
}
