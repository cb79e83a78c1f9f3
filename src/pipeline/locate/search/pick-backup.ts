// Which of the backups that a tool has written may be those of one service.
import type { BackupInStore, FindBackups, ListedFile } from '../../../databases/find-backups.ts';
import type { StoredFile } from '../../../sources/store.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { databaseOf } from '../../../databases/recognise.ts';
import { type Candidate, newestOfEach } from './candidates.ts';

export type ToolBackups = Readonly<
  Record<'fitting' | 'others', readonly (Candidate & Omit<BackupInStore, 'path'>)[]>
>;

/** Returns the newest of each series. Of several services of one kind, each needs its name in the path. */
export function pickBackup(
  service: ServiceFacts,
  find: FindBackups,
  files: readonly (StoredFile & ListedFile)[],
  stack: StackFacts,
): ToolBackups {
  const listed = new Map(files.map((file) => [file.path, file]));
  const backups = find(files, stack.services).map((one) => {
    const { changedAt = 0, bytes, type } = listed.get(one.path) ?? {};
    return { ...one, changedAt, bytes: type === 'file' ? bytes : undefined };
  });
  const all = newestOfEach(backups).map((one) => ({ ...one, value: one.pattern }));
  const named = (name: string): typeof all =>
    all.filter(({ path }) =>
      new RegExp(`(?<![a-z0-9])${name.replaceAll(/\W/g, '.')}(?![a-z0-9])`, 'i').test(path),
    );
  const hasTwin = stack.services.some(
    (other) =>
      other !== service &&
      other.backsUp === undefined &&
      databaseOf(other) === databaseOf(service) &&
      other.mounts.some(({ readOnly }) => !readOnly),
  );
  const ofStack = named(stack.name).length > 0 ? named(stack.name) : all;
  return { fitting: hasTwin ? named(service.name) : ofStack, others: all };
}
