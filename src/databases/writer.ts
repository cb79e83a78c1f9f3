// Tells which database a dump is from, for `init` and `run`.
import { type StandaloneDatabase, STANDALONE } from './all.ts';
import type { DumpStart } from './alone.ts';
import { START_OF_SQL } from './common/preamble.ts';

/** In SQL, the first sign decides, because any text may follow in the rows. Returns undefined if it could be for several databases. */
export function writerOf(start: DumpStart): StandaloneDatabase | undefined {
  const fitting = STANDALONE.filter(({ alone }) => alone.wrote(start));
  if (start.kind !== 'sql') return fitting[0];
  const text = start.text.slice(0, START_OF_SQL);
  const found = fitting.flatMap((database) =>
    (database.alone.sqlSigns ?? []).map((sign) => ({ database, at: text.search(sign) })),
  );
  return found.filter(({ at }) => at >= 0).sort((a, b) => a.at - b.at)[0]?.database;
}
