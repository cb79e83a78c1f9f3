// The pipeline as `swarm-drill restore` uses it. The command puts the real machines and its own `Deployment`
// into the session.

// 1. Read the drill.
export { readOf } from './stored-backup/stored-drill.ts';
export { listLocalPaths, sourcesOf } from '../pipeline/plan/machine-needs.ts';
export { listAskedServices, requireNames } from '../pipeline/plan/check-stacks.ts';
export { requireAccepted } from '../pipeline/plan/read-drill.ts';
export type { ReadDrill } from '../pipeline/plan/read-drill.ts';

// 2. Find the backup.
export type { StoredTarget } from '../pipeline/locate/find-stored.ts';
export { namedIn, type SwarmFile } from '../pipeline/restore/swarm/file.ts';
export { findBackup } from '../pipeline/restore/restorer/find-backup.ts';
export { type FoundBackup, restorerOf } from '../pipeline/restore/restorer/restorer.ts';
export { findPassedLimit } from '../pipeline/verify/checks/backup-age.ts';
export { underTargetNames } from '../pipeline/verify/checks/other-checkout.ts';

// 3. Find the data that the drill would not restore.
export { openStoredDump } from '../pipeline/restore/load-dumps.ts';
export { readBeginning } from '../pipeline/restore/load/hand-over.ts';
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
export { runBeforeStart } from '../pipeline/restore/load/before-start.ts';
export { type Arrived, compareArrived } from '../pipeline/restore/files.ts';
export { restoreData } from '../pipeline/restore/restore-stacks.ts';
export type { RestoredData } from '../pipeline/restore/restored-data.ts';
export { withoutKnown } from '../pipeline/restore/swarm/swarm-contents.ts';
export { sessionOn } from '../pipeline/restore/restorer/restore-backup.ts';

// 5. Start the services, and run the checks that only read.
export { startAndCheck } from '../pipeline/restore/restorer/start-and-check.ts';
