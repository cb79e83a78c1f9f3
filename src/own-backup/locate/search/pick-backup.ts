// Which of the backups that a tool has written is the newest of one service.
import type { BackupInStore, FindBackups, ListedFile } from '../../../databases/find-backups.ts';
import type { StoredFile } from '../../../store/store.ts';
import type { ServiceFacts, StackFacts } from '../../compose/facts.ts';
import { databaseOf } from '../../../databases/recognise.ts';
import { readPaths } from './dated-paths.ts';

/** Returns it with `*` for its date. Of several services of one kind, each needs its name in the path. */
export function pickBackup(
  service: ServiceFacts,
  find: FindBackups,
  files: readonly (StoredFile & ListedFile)[],
  stack: StackFacts,
): BackupInStore | undefined {
  const backups = find(files, stack.services);
  const names = readPaths(backups.map(({ path }) => path));
  const times = new Map(files.map(({ path, changedAt }) => [path, changedAt]));
  const all = backups
    .map((one, index) => ({
      backup: { ...one, path: names[index]?.series ?? one.path },
      at: names[index]?.date?.at ?? times.get(one.path) ?? 0,
    }))
    .sort((a, b) => b.at - a.at)
    .map(({ backup }) => backup);
  const named = (name: string): BackupInStore | undefined =>
    all.find(({ path }) =>
      new RegExp(`(?<![a-z0-9])${name.replaceAll(/\W/g, '.')}(?![a-z0-9])`, 'i').test(path),
    );
  const hasTwin = stack.services.some(
    (other) =>
      other !== service &&
      other.backsUp === undefined &&
      databaseOf(other) === databaseOf(service) &&
      other.mounts.some(({ readOnly }) => !readOnly),
  );
  return hasTwin ? named(service.name) : (named(stack.name) ?? all[0]);
}
