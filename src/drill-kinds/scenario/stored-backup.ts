// `storedBackup()`: lets a TypeScript drill restore production's existing backup into its swarm, after any failure.
import { dirname } from 'node:path';
import type { z } from 'zod';
import { callingFile } from '../../drill/drill.ts';
import type { Volume } from '../../lab/containers/volume.ts';
import { StoreSource } from '../../sources/kinds.ts';
import { usage } from '../../support/errors.ts';
import { describeOptionsError, WITH_DETAILS } from '../../support/schema-issues.ts';
import { declareStore } from './declared-stores.ts';
import type { StoredKind } from '../../project/drill-file/targets.ts';
import { findStored, storesOf, type StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { dumpTarget, filesTarget, newStoredPart, type UnwrappedPart } from './stored-part.ts';
import type { DatabaseTarget } from '../../pipeline/verify/baseline/stack/stack-database.ts';

/** The fields of `from` in a drill file: `{ restic: 's3:https://s3.example/backup', env: '../ops/backup.env' }`. */
export type StoredBackupSource = z.input<typeof StoreSource>;

export interface FilesOptions {
  /** Whether the services only read these files, so that they need no write permission. Default false. */
  readonly readOnly?: boolean;
}

export interface DumpOptions {
  /** Pattern of the file with the roles, where they are not in the dump of a Postgres database. */
  readonly roles?: string;
  /** Default: the one that the service creates. */
  readonly database?: string;
}

/** What production's own backup job has stored. The drill only reads it. */
export interface StoredBackup {
  /**
   * Returns a folder, or a tar of one, for a volume.
   * @param path in the backup; `*` and `?` match within one path segment
   */
  files(path: string, options?: FilesOptions): UnwrappedPart<Volume>;
  /** Returns the newest match, for the Postgres, MariaDB or MySQL server that it is restored into. */
  dump(path: string, options?: DumpOptions): UnwrappedPart<DatabaseTarget>;
}

/**
 * Declares the source of production's last backup. Each part is looked up when it is first restored, and
 * stays the same for the whole drill, even if a newer backup is made meanwhile.
 * @param source paths start from the calling file
 * @throws DrillError `usage` for a field that is wrong
 */
export function storedBackup(source: StoredBackupSource): StoredBackup {
  const file = callingFile();
  const { data: from, error } = StoreSource.safeParse(source, WITH_DETAILS);
  if (!from)
    throw usage(
      `storedBackup: the backup source is not valid: ${describeOptionsError(error)}`,
      'Pass the same fields as for `from` in a drill file, e.g. `{ restic: "/srv/restic" }`. See docs/reference/backup-sources.md.',
    );
  declareStore({ file, from });
  const base = dirname(file);
  const open = storesOf(base);
  /** The directories that the drill restores. The age of a backup without a date is judged by all of them together. */
  const restored: { readonly from: StoreSource; readonly path: string }[] = [];
  const known = new Map<string, Promise<StoredTarget[]>>();
  const find = async <T extends StoredKind>(target: T, at: string | undefined): Promise<StoredTarget<T>> => {
    const key = JSON.stringify([target.kind, target.name, target.path, 'roles' in target && target.roles]);
    const finding = known.get(key) ?? findStored([target], { base, rpo: undefined, at, open, restored });
    known.set(key, finding);
    const [one] = (await finding) as [StoredTarget];
    return { ...one, target };
  };
  return {
    files(path, options = {}) {
      restored.push({ from, path });
      const refusal = (): Error => misplaced(`files('${path}')`, 'volume');
      return newStoredPart(path, refusal, async (volume, { stacks, at }) => {
        if (typeof volume !== 'string') throw refusal();
        return find(filesTarget(volume, { ...options, path, from }, stacks), at);
      });
    },
    dump(path, options = {}) {
      const refusal = (): Error => misplaced(`dump('${path}')`, 'database');
      return newStoredPart(path, refusal, async (service, { stacks, at }) => {
        if (typeof service === 'string') throw refusal();
        return find(dumpTarget(service, { ...options, path, from }, stacks), at);
      });
    },
  };
}

const misplaced = (part: string, place: string): Error =>
  usage(
    `${part} can be restored only into a ${place} of a stack`,
    'Restore the whole stack in one call, with `files(…)` under `volumes` and `dump(…)` under `databases`. For a stack `shop` and a stored backup `backup`: `shop.restoreInto(swarm, { volumes: { uploads: backup.files(…) }, databases: { db: backup.dump(…) } })`.',
  );
