// The backup sources that TypeScript drills name with `storedBackup`, so that a run can check them before
// anything starts.
import { DRILL_SUFFIX } from '../../drill/file-name.ts';
import type { CheckedNeed } from '../../drill/conditions.ts';
import type { StoreSource } from '../../sources/kinds.ts';

interface DeclaredStore {
  /** The file that names it: relative paths start from there. */
  readonly file: string;
  readonly from: StoreSource;
}

const declared: DeclaredStore[] = [];
export const declareStore = (store: DeclaredStore): void => void declared.push(store);

/**
 * Returns the sources of a drill. A source in a shared module counts for every TypeScript drill, since any
 * may import it.
 */
export const storesOfDrill = (drillFile: string): DeclaredStore[] =>
  declared.filter(({ file }) => file === drillFile || (/\.ts$/i.test(drillFile) && !DRILL_SUFFIX.test(file)));

/** Opens each source of the drill. @throws DrillError `usage` if its settings are wrong */
export async function checkStores(drillFile: string): Promise<CheckedNeed[]> {
  const stores = storesOfDrill(drillFile);
  if (stores.length === 0) return [];
  const { checkStore } = await import('../../pipeline/locate/check-store.ts');
  return Promise.all(stores.map(({ file, from }) => checkStore(from, file)));
}
