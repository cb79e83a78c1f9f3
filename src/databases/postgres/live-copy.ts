// Tells a copy of a running server's files from a cold copy and from a base backup.
import type { CopiedFiles } from '../physical-backup.ts';

const CONTROL = 'global/pg_control';
/** `DBState` in pg_control.h, and its offset in the control file. */
const STATE = { offset: 16, shutDown: 1, shutDownInRecovery: 2 };

/** A server that was killed leaves the same files as one that runs. */
export async function hasLiveCopy({ paths, read }: CopiedFiles): Promise<boolean> {
  const directories = paths
    .values()
    .filter((path) => `/${path}`.endsWith(`/${CONTROL}`))
    .map((path) => path.slice(0, -CONTROL.length));
  for (const directory of directories) {
    if (paths.has(`${directory}backup_label`)) continue;
    if (paths.has(`${directory}postmaster.pid`)) return true;
    // Many jobs leave that file out.
    const control = await read(directory + CONTROL);
    const state = control.length >= STATE.offset + 4 ? control.readUInt32LE(STATE.offset) : undefined;
    if (state !== STATE.shutDown && state !== STATE.shutDownInRecovery) return true;
  }
  return false;
}
