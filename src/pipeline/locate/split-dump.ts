// A dump that `split` has cut into parts: a pattern matches the last one, which is no dump by itself.
import { posix } from 'node:path';
import type { StoredItem } from '../../sources/store.ts';
import { usage } from '../../support/errors.ts';

/** `shop.sql.gz.ab`, `shop.sql.part-02`, `shop.dump.003`. */
const PART = /^(?<whole>.+?[._-](?:part[-_.]?)?)(?<number>[a-z]{2}|\d{2,4})$/;

/** @throws DrillError `usage` if the file is one of several parts */
export async function requireWhole(name: string, item: StoredItem): Promise<void> {
  const { whole, number = '' } = PART.exec(posix.basename(item.path))?.groups ?? {};
  if (whole === undefined || item.kind !== 'file' || /^(?:gz|xz|bz|pg|db)$/.test(number)) return;
  const parts = (await item.near?.(`${whole}${'?'.repeat(number.length)}`)) ?? [];
  // Days and months are numbers, too, but no dump has a round size.
  const first = parts.find(
    ({ path, bytes }) =>
      /(?:aa|\D0+1?)$/.test(path) && (path.endsWith('aa') || bytes % 1000 === 0 || bytes % 1024 === 0),
  );
  if (!first || parts.length < 2) return;
  throw usage(
    `${name}: ${item.path} is only one of ${parts.length} parts of a dump that was split into several files`,
    'Join the parts with `cat` before the restore. For an example to copy into the drill file, see "Split dumps" in docs/reference/backup-sources.md.',
  );
}
