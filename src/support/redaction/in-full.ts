// Everything that other programs have said, in a file that only its owner may read: for people who need more than may be published.
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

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

export const attachmentsOf = (file: string): string => `${file}.attachments`;

/** Saves a file next to the log. @returns its directory; undefined if nobody has asked for the log */
export function attachInFull(name: string, contents: Uint8Array): string | undefined {
  const path = process.env[IN_FULL];
  if (path === undefined || path === '') return undefined;
  const directory = attachmentsOf(path);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileSync(join(directory, name), contents, { mode: 0o600 });
  return directory;
}

/** How many missing files of one database column are written to the file. */
export const MOST_MISSING_FILES = 200;
