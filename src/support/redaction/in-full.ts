// Everything that other programs have said, in a file that only its owner may read: for people who need more than may be published.
import { appendFileSync } from 'node:fs';

/** The path of the file. Drills run in processes of their own, which inherit it. */
export const IN_FULL = 'SWARM_DRILL_IN_FULL';

let last = '';

/** Does nothing unless somebody has asked for it. The same text again is not written. */
export function noteInFull(said: string): void {
  const path = process.env[IN_FULL];
  if (path === undefined || path === '' || said === last) return;
  last = said;
  try {
    appendFileSync(path, `${new Date().toISOString()} ${said}\n`, { mode: 0o600 });
  } catch {
    // A full disk must not take the place of the error that is being told.
  }
}

/** How many missing files of one database column are written to the file. */
export const MOST_MISSING_FILES = 200;
