// Every kind of store, and with it the field `from` of a drill file. A further one is a folder, and a line in this list.
import { z } from 'zod';
import { ARCHIVES } from './archives/archives.ts';
import { BORG } from './borg/borg.ts';
import { DIRECTORY } from './directory/directory.ts';
import type { StoreKind } from './kind.ts';
import { RESTIC } from './restic/restic.ts';

/** Of those that take a folder or an address for theirs, the first counts. */
const KINDS = [RESTIC, BORG, ARCHIVES, DIRECTORY] as const;

export const StoreSource = z.union(KINDS.map(({ schema }) => schema));
export type StoreSource = z.infer<typeof StoreSource>;

/** Each function takes only the sources that have its `field`. */
export type AnyStoreKind = Omit<StoreKind<StoreSource>, 'field'> & { readonly field: string };
export const STORE_KINDS: readonly AnyStoreKind[] = KINDS;

/** What an address is taken for that no kind takes for its own. */
export const USUAL_STORE: AnyStoreKind = RESTIC;

export const storeKindOf = (source: StoreSource): AnyStoreKind =>
  STORE_KINDS.find(({ field }) => field in source) as AnyStoreKind;
