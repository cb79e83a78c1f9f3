// What an application had on three nights: its files and the dump of its database. Its script `production.ts` makes them.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import { debianImage } from '../../../src/lab/image/debian.ts';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { WITH_SOURCES } from '../../support/program.ts';
import type { Application } from './application.ts';
import { textOf } from './recipes.ts';

export type NightName = 'three-weeks-ago' | 'first' | 'next';

export interface Night {
  /** The folder with the application's volume. */
  readonly files: string;
  /** The file with the dump, if the application has a database. */
  readonly dump: string;
  /** When the backup job runs. */
  readonly time: Date;
}

/** What the script mounts or starts is gone with it, and it has no network. */
const APART = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

/** Returns the folder with the nights, and with what else the script has kept. It is used for an hour at most: backups get old. */
export async function makeNights({ name, images }: Application): Promise<string> {
  await Promise.all([toolsRecipe, ...images.map(({ base }) => base)].map(debianImage));
  const script = join(import.meta.dirname, '..', name, 'production.ts');
  const sources = [`${name}/production.ts`, 'support/production.ts', 'support/uploads.py'].map(textOf);
  const hour = new Date().toISOString().slice(0, 13);
  return cached(`test-backups/${name}@${keyOf(images, sources, hour)}`, async (out) => {
    const scratch = await mkdtemp(join(tmpdir(), 'swarm-drill-production-'));
    try {
      await execa('unshare', [...APART, process.execPath, ...WITH_SOURCES, script, scratch, out]);
    } finally {
      await rm(scratch, { recursive: true, force: true });
    }
  });
}

/** Copies a night into `to`, where a test may damage it. */
export async function copyNight(nights: string, name: NightName, to: string): Promise<Night> {
  await execa('cp', ['--archive', '--no-target-directory', join(nights, name), to]);
  const time = new Date(await readFile(join(to, 'time'), 'utf8'));
  return { files: join(to, 'files'), dump: join(to, 'dump.sql'), time };
}
