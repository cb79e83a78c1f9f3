// Gives a drill a scratch copy of the history of earlier backups, for runs that must not change the real one.
import { existsSync } from 'node:fs';
import { copyFile, mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { MEMORIES } from '../../pipeline/verify/trends/memories.ts';
import { ignoreReports } from '../ignore-reports.ts';

/**
 * Copies the history into `directory`. The drill compares with it as usual, but records its findings only in
 * the copy.
 */
export async function copyHistory(reports: string, directory: string, drill: string): Promise<void> {
  await ignoreReports(reports);
  for (const fileOf of MEMORIES) {
    const aside = fileOf(directory, drill);
    await rm(aside, { force: true });
    if (!existsSync(fileOf(reports, drill))) continue;
    await mkdir(dirname(aside), { recursive: true });
    await copyFile(fileOf(reports, drill), aside);
  }
}
