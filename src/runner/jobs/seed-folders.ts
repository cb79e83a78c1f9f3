// Gives each drill file of which several failures run a private folder for its seeded application.
import { randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Drill } from '../../drill/plan.ts';
import type { SeedFolder } from '../../drill/shared-seed.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';

export interface SeedFolders extends AsyncDisposable {
  /** By the path of the drill file. */
  readonly byFile: ReadonlyMap<string, SeedFolder>;
}

/** @throws DrillError `no-private-folder` */
export async function openSeedFolders(drills: readonly Drill[]): Promise<SeedFolders> {
  const ofJobs = drills.filter(({ plan }) => plan.kind === 'backup-job');
  const files = [...Map.groupBy(ofJobs, ({ file }) => file)].filter(([, { length }]) => length > 1);
  const byFile = new Map<string, SeedFolder>();
  if (files.length === 0) return { byFile, async [Symbol.asyncDispose]() {} };
  const folder = await createPrivateFolder({ at: tmpdir() });
  for (const [index, [file]] of files.entries()) {
    const path = join(folder.path, String(index));
    await mkdir(path);
    byFile.set(file, { path, key: randomBytes(32).toString('hex') });
  }
  return { byFile, [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose]() };
}
