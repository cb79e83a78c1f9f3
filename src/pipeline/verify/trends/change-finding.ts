// Gives a change its code: by what has changed, in which direction, and whether it was compared with production or an earlier backup.
import type { Change, Contents } from '../../../model/contents.ts';
import { displayName } from '../../../formats/display-name.ts';
import type { Finding } from '../../../model/finding.ts';
import { SMALLER } from '../../../formats/released-words.ts';
import { shownDirectory } from '../../../support/redaction/directory-name.ts';
import { ALL, DUMP, TOP } from './count-files.ts';
import { goneBackupIn } from './gone.ts';
import { OLDER_BACKUPS } from './retention.ts';
import { datesOf, found, unitOf } from './wording/changes.ts';

type Described = Pick<Change, 'kind' | 'name' | 'before' | 'now' | 'since' | 'because'>;

/** Some flaws are counted (`empty files`). The stored name of any other says what is wrong with one object. */
export const isOfOneObject = (flaw: string): boolean => !flaw.endsWith(' files');

/** Returns the parameters that stand for a counted folder. */
export const folderIn = (name: string): { readonly folder?: string; readonly isTopLevel?: true } =>
  name === TOP ? { isTopLevel: true } : name === ALL ? {} : { folder: shownDirectory(name) };

/** @param subject the service or volume */
export function findingOfChange(
  subject: string,
  { kind, name, before, now, since, because }: Described,
  { takenAt, words }: Pick<Contents, 'takenAt' | 'words'>,
): Finding {
  const explained = { subject, ...(because !== undefined && { because }) };
  // Production's numbers have the time of the backup itself.
  const dates = since === takenAt ? undefined : datesOf(since, takenAt);
  const amounts = { ...explained, before, now, ...dates };
  const isFewer = now === null || now < (before ?? 0);
  switch (kind) {
    case 'tables': {
      const table = {
        table: name,
        ...amounts,
        ...(words && { part: words.part, unit: unitOf(words.unit, amounts) }),
      };
      if (!dates)
        return found(now === null ? 'production-table-missing' : 'fewer-rows-than-production', table);
      return found(now === null ? 'table-gone' : isFewer ? 'table-lost-rows' : 'table-grew', table);
    }
    case 'folders': {
      const folder = { ...folderIn(name), ...amounts };
      if (!dates) return found('fewer-files-than-production', folder);
      return found(now === null ? 'folder-gone' : isFewer ? 'folder-lost-files' : 'folder-grew', folder);
    }
    case 'bytes':
      return name === DUMP
        ? found('dump-became-smaller', amounts)
        : found('folder-lost-bytes', { ...folderIn(name), ...amounts });
    case 'owners':
      return found('fewer-files-of-owner', { owner: name, ...amounts });
    case 'modes':
      return found('fewer-files-with-permissions', { permissions: name, ...amounts });
    case 'objects':
      if (!dates) return found('fewer-objects-than-production', { name, ...amounts });
      return found(isFewer ? 'fewer-objects-than-before' : 'more-objects-than-before', { name, ...amounts });
    case 'definitions': {
      const definition = { definition: displayName(name), ...explained };
      if (!dates) return found('production-definition-missing', definition);
      return found(now === null ? 'definition-gone' : 'definition-changed', { ...definition, ...dates });
    }
    case 'flaws': {
      if (name === OLDER_BACKUPS) return found('older-backups-gone', { ...explained, before, now });
      if (name === SMALLER) return found('files-became-smaller', amounts);
      const backup = goneBackupIn(name);
      if (backup !== undefined) return found('newest-backup-gone', { backup, ...explained });
      const flaw = displayName(name);
      return isOfOneObject(name)
        ? found('database-has-flaw', { flaw, ...explained })
        : found('more-flawed-files', { flaw, ...amounts });
    }
  }
}
