// Finds files that went with their rows. A faulty backup loses one or the other; an application deletes both.
import type { Change, Contents, Numbers } from '../../../model/contents.ts';
import { countTogether, decreases, total } from './count-files.ts';
import { BECAUSE } from './wording/because.ts';

/** A database or a volume. */
interface History {
  readonly of: string;
  readonly now: Contents;
  /** Oldest first. */
  readonly before: readonly Contents[];
}

/** A decrease since the previous backup, with its explanation. */
export type Deletion = Required<Pick<Change, 'kind' | 'name' | 'since' | 'because'>> & {
  readonly of: string;
};

/** @param namesFiles whether a column of the table matches the names of restored files */
export function findDeletedTogether(
  all: readonly History[],
  namesFiles: (table: string) => boolean,
): Deletion[] {
  const shrunk = all.map(({ of, now, before }) => {
    const [{ amounts } = now, last = now] = countTogether([now, ...before.slice(-1)]);
    const rows = decreases(last.amounts.tables, amounts.tables);
    // Another installation also has fewer of both, but it lacks most of the database.
    const isSameDatabase = total(rows) * 2 <= total(last.amounts.tables);
    return {
      source: { of, since: last.takenAt },
      rows: total(rows),
      dumps: Object.keys(amounts.bytes ?? {}),
      tables: groupsOf(rows, (table) => isSameDatabase && namesFiles(table)),
      folders: groupsOf(decreases(last.amounts.folders, amounts.folders), () => true),
    };
  });
  const tables = shrunk.flatMap((database) => database.tables.map((group) => ({ ...database, ...group })));
  const folders = shrunk.flatMap(({ source, folders: groups }) =>
    groups.map((group) => ({ source, ...group })),
  );
  return tables.flatMap((table) =>
    folders
      .filter(({ gone }) => isAbout(gone, table.gone))
      .flatMap((folder) => {
        const ofFiles = {
          ...folder.source,
          because: BECAUSE.filesWentWithRows(table.names),
        };
        const ofRows = { ...table.source, because: BECAUSE.rowsWentWithFiles(folder.source.of) };
        return [
          ...each('folders', folder.names, ofFiles),
          ...each('bytes', folder.names, ofFiles),
          ...each('tables', table.names, ofRows),
          ...each('bytes', isAbout(table.rows, table.gone) ? table.dumps : [], ofRows),
        ];
      }),
  );
}

const each = (
  kind: Change['kind'],
  names: readonly string[],
  rest: Omit<Deletion, 'kind' | 'name'>,
): Deletion[] => names.map((name) => ({ ...rest, kind, name }));

const isAbout = (one: number, other: number): boolean => Math.abs(one - other) <= other / 10;

/** Returns each alone, and all together: the files of one table may be spread over several directories, and the reverse. */
function groupsOf(numbers: Numbers, isWanted: (name: string) => boolean) {
  const wanted = Object.entries(numbers).filter(([name]) => isWanted(name));
  return [...wanted.map((one) => [one]), ...(wanted.length > 1 ? [wanted] : [])].map((group) => ({
    names: group.map(([name]) => name),
    gone: total(Object.fromEntries(group)),
  }));
}
