// Dumps of several databases may share a folder, under names that are only a time. Archives of pg_dump say which database they are of.
import { readHeader } from './age.ts';
import type { RecoveryPoint, StoredFile } from './store.ts';

/** Each has to be opened. */
const MOST_DUMPS = 12;

type Dump = Readonly<{ point: RecoveryPoint; file: StoredFile }>;

interface ToldApart {
  /** True, too, for a dump that names no database: it may be tonight's, and damaged. */
  readonly isOwn: (dump: Dump) => Promise<boolean>;
  /** About the newest dump, if it is of another database. */
  readonly remarks: readonly string[];
}

const databaseOf = async ({ point, file }: Dump): Promise<string | undefined> =>
  (await readHeader(point, file))?.database;

/** If none of the newest dumps is of a wanted database, all count: production may call it otherwise. @param dumps newest first */
export async function tellApart(dumps: readonly Dump[], wanted: readonly string[]): Promise<ToldApart> {
  const [newest] = dumps;
  const all = { isOwn: async () => true, remarks: [] };
  if (!newest || dumps.length === 1 || wanted.length === 0) return all;
  const isOwn = async (dump: Dump): Promise<boolean> =>
    [undefined, ...wanted].includes(await databaseOf(dump));
  if (await isOwn(newest)) return { isOwn, remarks: [] };
  const other = `${newest.file.path} is a dump of the database ${await databaseOf(newest)}`;
  for (const dump of dumps.slice(1, MOST_DUMPS))
    if (wanted.includes((await databaseOf(dump)) ?? ''))
      return { isOwn, remarks: [`${other}, and was not taken`] };
  return { ...all, remarks: [`${other}, not of ${wanted.join(' or ')}`] };
}
