// Which stores drills in TypeScript name with `storedBackup`, so that a run can look at them before anything starts, and which of the backups
// in them the run asks for. A drill runs in a process of its own.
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

/** Returns those of a drill. One that a shared module names may be that of any drill in TypeScript. */
export const storesOfDrill = (drillFile: string): DeclaredStore[] =>
  declared.filter(({ file }) => file === drillFile || (/\.ts$/i.test(drillFile) && !DRILL_SUFFIX.test(file)));

/** Opens each of them. @throws DrillError `usage` for one that can't be opened as the drill says */
export async function checkStores(drillFile: string): Promise<CheckedNeed[]> {
  const stores = storesOfDrill(drillFile);
  if (stores.length === 0) return [];
  const { checkStore } = await import('../../pipeline/locate/check-store.ts');
  return Promise.all(stores.map(({ file, from }) => checkStore(from, file)));
}
