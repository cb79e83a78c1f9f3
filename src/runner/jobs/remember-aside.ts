// What earlier backups had, for a drill whose run does not count: it reads a copy, and changes only that.
import { existsSync } from 'node:fs';
import { copyFile, mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { MEMORIES } from '../../pipeline/verify/trends/memories.ts';
import { ignoreReports } from '../ignore-reports.ts';

/** What earlier backups had is compared as in a run, and what this drill finds stays out of it. */
export async function rememberAside(reports: string, directory: string, drill: string): Promise<void> {
  await ignoreReports(reports);
  for (const fileOf of MEMORIES) {
    const aside = fileOf(directory, drill);
    await rm(aside, { force: true });
    if (!existsSync(fileOf(reports, drill))) continue;
    await mkdir(dirname(aside), { recursive: true });
    await copyFile(fileOf(reports, drill), aside);
  }
}
