// Backups as a cron job writes them into a directory: compressed, with the date in their names.
import { utimes } from 'node:fs/promises';
import { execa } from 'execa';
import type { Night } from './nights.ts';

/** As `date +%F_%H%M`. */
const dateOf = (time: Date): string => time.toISOString().slice(0, 16).replace('T', '_').replace(':', '');

/** @param start of the tar's path, before the date */
export async function storeFiles({ files, time }: Night, start: string): Promise<void> {
  const file = `${start}-${dateOf(time)}.tar.gz`;
  await execa('tar', ['--create', '--gzip', '--numeric-owner', '--file', file, '--directory', files, '.']);
  await utimes(file, time, time);
}
