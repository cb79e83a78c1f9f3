// The pipeline as `swarm-drill restore` uses it. The command brings its own machines and its own `Deployment` in the session.

// 1. Read the drill.
export { readOf } from './backup-drill.ts';
export { listLocalPaths, sourcesOf } from './stored-backup/machine-needs.ts';
export { listAskedServices, requireNames } from './stored-backup/needs.ts';
export { requireAccepted } from './stored-backup/read-drill.ts';
export type { ReadDrill } from './stored-backup/read-drill.ts';

// 2. Find the backup.
export type { StoredTarget } from '../pipeline/locate/find-stored.ts';
export { namedIn, type SwarmFile } from '../pipeline/restore/swarm/file.ts';
export { findBackup } from './stored-backup/find-backup.ts';
export { type FoundBackup, restorerOf } from './stored-backup/restorer.ts';

// 3. Find the data that the drill would not restore.
export { describeEntry, type MissingEntry, nameInDrill } from '../pipeline/locate/origins/missing-entries.ts';
export { sortPlaces } from '../pipeline/locate/origins/sort.ts';
export {
  type FoundData,
  type Search,
  searchEverywhere,
  searchNearby,
} from '../pipeline/locate/search/gaps-search.ts';
export type { Unused } from '../pipeline/locate/unused.ts';
export { adviseOnUnused, describeUnused } from '../pipeline/locate/wording/unused.ts';
export type { JudgedGap } from '../pipeline/verify/checks/restored.ts';
export { found as foundGap, WHY_GAP } from '../pipeline/verify/checks/wording/gaps.ts';

// 4. Restore the data.
export { putFiles } from '../pipeline/restore/bring-files.ts';
export { type Arrived, compareArrived } from '../pipeline/restore/files.ts';
export { restoreData } from '../pipeline/restore/restore-stacks.ts';
export type { RestoredData } from '../pipeline/restore/restored-data.ts';
export { withoutKnown } from '../pipeline/restore/swarm/swarm-contents.ts';
export { sessionOn } from './stored-backup/restore-backup.ts';

// 5. Start the services, and run the checks that only read.
export { startAndCheck } from './stored-backup/start-and-check.ts';
