// Which backups of mariadb-backup make up the newest: a full one, and the increments on top of it.
import { posix } from 'node:path';
import { finding } from '../../../support/errors.ts';

export interface Part {
  /** Its folder, as it is in the backup. */
  readonly name: string;
  readonly isFull: boolean;
  /** Positions in the log of the server: it has the pages that changed between the first two, and the log until the last. */
  readonly from: bigint;
  readonly to: bigint;
  readonly last: bigint;
  /** The name of the folder that it was told to continue. */
  readonly base: string | undefined;
}

/** @param printed for each backup a line `part = <name>`, then its file of checkpoints and that with its command */
export const readParts = (printed: string): Part[] =>
  printed
    .split(/^(?=part = )/m)
    .filter((text) => text.startsWith('part = '))
    .map((text) => {
      const field = (name: string): string | undefined => new RegExp(`^${name} = (.*)$`, 'm').exec(text)?.[1];
      const [, base] = /--incremental[-_]basedir[= ](\S+)/.exec(text) ?? [];
      return {
        name: field('part') ?? '',
        isFull: field('backup_type') !== 'incremental',
        from: BigInt(field('from_lsn') ?? 0),
        to: BigInt(field('to_lsn') ?? 0),
        last: BigInt(field('last_lsn') ?? 0),
        base: base && posix.basename(base),
      };
    });

/** Returns the full one first. @param path of their folder, for messages @throws DrillError `increment-missing`, `not-loaded`: findings */
export function chainOf(parts: readonly Part[], path: string): Part[] {
  const [newest, ...older] = parts.toSorted(
    (a, b) => Number(b.last - a.last) || b.name.localeCompare(a.name),
  );
  if (!newest)
    throw finding(`${path} contains no completed backup made by mariadb-backup`, {
      code: 'not-loaded',
      hint: 'In the drill file, set `mariadb-backup` to the directory that contains the full backup and its incremental backups. If that path is already correct, check the log of the backup job.',
    });
  if (newest.isFull) return [newest];
  const before = older.findIndex(({ to }) => to === newest.from);
  if (before >= 0) return [...chainOf(older.slice(before), path), newest];
  throw finding(
    `${newest.base ?? 'a backup'} is missing: the incremental backup ${newest.name} depends on it (${newest.name} starts at LSN ${newest.from}, and no backup ends there)`,
    {
      code: 'increment-missing',
      hint: 'Take a new full backup now. Make the backup job keep each backup as long as an incremental backup depends on it.',
    },
  );
}
