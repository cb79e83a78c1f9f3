// Reads the first bytes of files that may be backups of a data store: platforms give them any ending.
import { openPlain } from '../../../databases/common/dump-format.ts';
import { isCalledCompressed } from '../../../support/file-extensions.ts';
import { isNamedAsDump, seriesOf } from './stored-dumps.ts';
import type { Stored } from './tars.ts';

const MOST_SERIES = 20;

/** Returns them by path, for the newest file of each series. */
export async function readStarts(files: Iterable<Stored>): Promise<ReadonlyMap<string, string>> {
  const found = [...files]
    .filter(
      ({ file: { type, path } }) => type === 'file' && (isNamedAsDump(path) || isCalledCompressed(path)),
    )
    .sort((a, b) => b.file.changedAt - a.file.changedAt);
  const patterns = seriesOf(found.map(({ file }) => file.path));
  const newest = [...Map.groupBy(found, (_, index) => patterns[index]).values()].flatMap(
    ([first]) => first ?? [],
  );
  const read = async ({ point, file }: Stored): Promise<string> => {
    const { head, stream } = await openPlain(await point.open(file), file.path);
    stream.on('error', () => undefined).destroy();
    return head.toString('latin1', 0, 1024);
  };
  const starts = newest
    .slice(0, MOST_SERIES)
    .map(async (one) => [one.file.path, await read(one).catch(() => '')] as const);
  return new Map(await Promise.all(starts));
}
