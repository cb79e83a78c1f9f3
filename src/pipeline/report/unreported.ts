// Why a run whose drills ended has no report: a few bytes in its directory, which often fit where the pages did not. They go when the report is
// written after all.
import { readFileSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const FILE = 'no-report.txt';

/** Best effort: there may be no room for it, either. */
export const noteUnreported = (directory: string, reason: string): Promise<void> =>
  writeFile(join(directory, FILE), reason).catch(() => undefined);

/** @returns the reason; undefined if none was noted */
export function readUnreported(directory: string): string | undefined {
  try {
    return readFileSync(join(directory, FILE), 'utf8').trim() || undefined;
  } catch {
    return undefined;
  }
}

export const forgetUnreported = (directory: string): Promise<void> =>
  rm(join(directory, FILE), { force: true });
