// Whether a store can be opened and read, before a drill starts.
import { dirname } from 'node:path';
import type { CheckedNeed } from '../../drill/conditions.ts';
import { openStore } from '../../sources/open.ts';
import type { StoreSource } from '../../sources/kinds.ts';
import { DrillError, hintOf, reasonOf } from '../../support/errors.ts';
import type { Source } from '../../project/drill-file/definition.ts';

/** Opens a store of a drill in TypeScript, whose paths are known only when it restores. @param file of the drill @throws DrillError `usage` */
export async function checkStore(from: StoreSource, file: string): Promise<CheckedNeed> {
  const subject = 'stored backup';
  if (isFetched(from)) return { subject, state: 'ok', detail: FETCHED };
  return observe(subject, async () => {
    const store = await openStore(from, { base: dirname(file) });
    await store.points();
    return `${store.name} can be read`;
  });
}

export const isFetched = (from: Source): boolean => 'fetch' in from && from.fetch !== undefined;
export const FETCHED = 'not checked: the `fetch` command runs only during a drill';

/** What is missing in the store is a result; a mistake in the drill file is an error. */
export async function observe(subject: string, look: () => Promise<string>): Promise<CheckedNeed> {
  try {
    return { subject, state: 'ok', detail: await look() };
  } catch (error) {
    if (!(error instanceof DrillError) || error.blame === 'usage') throw error;
    return { subject, state: 'missing', detail: reasonOf(error), fix: hintOf(error) };
  }
}
