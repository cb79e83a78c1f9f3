// What a backup has in place of dumps and folders: `init` names it where something is left to fill in.
import { posix } from 'node:path';
import type { Store } from '../../../sources/store.ts';
import { describeUnreadable, isPacked, noBackupIn } from '../../../sources/unreadable.ts';
import type { Files } from './folders.ts';
import { isCalledBackup } from './tars.ts';

/** Backups that an application made of itself: the names of files that all have to be there, and what reads them. */
const OF_APPLICATIONS: readonly (readonly [names: readonly RegExp[], what: string])[] = [
  [[/_gitlab_backup\.tar$/], 'a backup of GitLab, which `gitlab-backup restore` reads'],
  [[/\/manifest\.json$/, /-thumbnail\.webp$/], 'an export of Paperless, which `document_importer` reads'],
];

/** Returns it as an object of "has". @throws DrillError a finding if there is nothing that a drill can read */
export function findInstead(store: Store, listed: Files): string | undefined {
  const files = [...listed.values()].flatMap(({ file }) => (file.type === 'file' ? file.path : []));
  // A volume may have only such files, too: it is a folder.
  const isBackup = (path: string): boolean =>
    posix.dirname(path) === '/' && describeUnreadable([path]) !== undefined;
  if (files.length > 0 && files.every(isBackup)) throw noBackupIn({ ...store, others: files });
  const own = OF_APPLICATIONS.find(([names]) => names.every((name) => files.some((path) => name.test(path))));
  if (own) return `${own[1]}: write { load: <its path>, with: <that command> }`;
  return describeUnreadable(files.filter((path) => !isPacked(path) || isCalledBackup(path)));
}
