// One night in a process of its own: reads from a store all that a drill of the shop restores. Prints what came back, or why nothing did.
import { openStore } from '../../src/sources/open.ts';
import { pickItem } from '../../src/sources/pick.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { DrillError, reasonOf } from '../../src/support/errors.ts';
import { listRestored } from '../programs/store/tools.ts';

export type Night =
  | Readonly<{ contents: readonly string[]; backup: string; takenAt: string }>
  | Readonly<{ blame: string; reason: string }>;

async function readNight(source: StoreSource, shop: string): Promise<Night> {
  const store = await openStore(source, { base: process.cwd() });
  const item = await pickItem(store, shop, { now: new Date() });
  const contents = await listRestored(item, { byTool: true });
  return { contents, backup: item.pointName, takenAt: item.changedAt.toISOString() };
}

const [source = '', shop = ''] = process.argv.slice(2);
const night = await readNight(JSON.parse(source) as StoreSource, shop).catch((error: unknown) => ({
  blame: error instanceof DrillError ? error.blame : 'none',
  reason: reasonOf(error),
}));
console.log(JSON.stringify(night));
