// Has each restore tool look at its backup in the backup source, so that the restore can refuse before it sets anything aside.
import type { StoredBackup } from '../../databases/tool.ts';
import { isTyped, type LoadTarget } from '../../project/drill-file/load-target.ts';
import { readMounted } from '../../project/sidecars/mounted-files.ts';
import { readEntry } from '../../sources/read-entry.ts';
import type { StoredItem } from '../../sources/store.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { type RestoreRequest, stackOf } from './request.ts';
import { note, type Row, stop } from './row.ts';

/** A backup that can't be read from here gets a note: its tool asks the same again, before any service starts. */
export async function inspectBackups(request: RestoreRequest): Promise<Row[]> {
  const rows: Row[] = [];
  for (const { target, item } of request.found.stored) {
    if (target.kind !== 'load' || isTyped(target.by) || !target.by.inspect) continue;
    try {
      const folder = item.asFolder ? await item.asFolder() : item;
      await target.by.inspect(openBackup(target, folder, request));
    } catch (error) {
      rows.push(
        error instanceof DrillError && ['usage', 'stray-timeline'].includes(error.code)
          ? { ...stop(target.name, error.message, error.hint), cause: error }
          : note(
              target.name,
              `its timelines can't be checked before the restore: ${reasonOf(error)}`,
              'The restore checks them after it has set the existing data aside, and stops if they conflict.',
            ),
      );
    }
  }
  return rows;
}

function openBackup(
  { service, into, timeline }: LoadTarget,
  item: StoredItem,
  request: RestoreRequest,
): StoredBackup {
  return {
    service,
    into,
    timeline,
    path: item.path,
    entries: item.entries,
    readMounted: (path) => readMounted(path, service, stackOf(service, request)),
    read: (path) => readEntry(item, path),
  };
}
