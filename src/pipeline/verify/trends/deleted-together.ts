// Finds files that went with their rows, which is a likely cause of a loss: a faulty backup loses one or the other, an application both.
import type { Compared } from './compared.ts';
import { countTogether, decreases } from './count-files.ts';

/**
 * Returns the tables and folders that have lost about as many rows as files since the previous backup.
 * @param namesFiles whether a column of the table matches the names of restored files
 */
export function findDeletedTogether(
  all: readonly Pick<Compared, 'of' | 'now' | 'before'>[],
  namesFiles: (table: string) => boolean,
) {
  /** Each alone, and all together: the files of one table may be spread over several directories, and the reverse. */
  const groupsOf = (kind: 'tables' | 'folders') => {
    const shrunk = all.flatMap(({ of, now, before }) => {
      const [tonight = now, last = now] = countTogether([now, ...before.slice(-1)]);
      return Object.entries(decreases(last.amounts[kind], tonight.amounts[kind]))
        .filter(([name]) => kind === 'folders' || namesFiles(name))
        .map(([name, gone]) => ({ of, kind, name, gone }));
    });
    return [...shrunk.map((one) => [one]), shrunk];
  };
  const sum = (group: readonly { gone: number }[]) => group.reduce((total, { gone }) => total + gone, 0);
  const folders = groupsOf('folders');
  return groupsOf('tables').flatMap((rows) =>
    folders.flatMap((files) =>
      Math.abs(sum(files) - sum(rows)) <= sum(rows) / 10 ? [...rows, ...files] : [],
    ),
  );
}
