// The public API of drill authors: `import { drill, checks, methods, disasters, seconds } from 'swarm-drill'`.
// What is needed to write a workload is in the second entry, `swarm-drill/workload`.

export { drill } from './drill/drill.ts';
export { check } from './drill/define-check.ts';
export { attach } from './drill/attach.ts';
/** What is recorded before the backup, for checks to compare with. */
export * as baselines from './pipeline/verify/baseline/baselines.ts';
/** What is compared after the restore. */
export * as checks from './pipeline/verify/baseline/checks.ts';
/** The failures, each with proof of what it destroyed. */
export * as disasters from './pipeline/destroy/disasters.ts';
/** The backup methods, for `vault.keep`. */
export * as methods from './pipeline/backup/methods/methods.ts';
/** What people type at a swarm: scale, pin and drain, and volumes of running services. */
export * as operator from './drill-kinds/scenario/operator/operator.ts';
/** What helps a swarm that lost some of its nodes. */
export * as recoveries from './pipeline/restore/recoveries/recoveries.ts';
/** Drills of a user's own compose files, and of the backups that exist of them. */
export { backupDrill } from './drill-kinds/backup-drill.ts';
export {
  type StoredBackup,
  storedBackup,
  type StoredBackupSource,
} from './drill-kinds/scenario/stored-backup.ts';
export {
  composeProject,
  stack,
  type RunbookOptions,
  type StackOptions,
  type StackWorkload,
} from './drill-kinds/scenario/workload.ts';
export type { DeployedStacks } from './drill-kinds/scenario/deployed-stacks.ts';
export type { DrilledApp } from './drill-kinds/backup-job/drilled-app.ts';
export type { RunningApp } from './pipeline/deploy/app/running-app.ts';
export type { StackData } from './drill-kinds/scenario/stack-data.ts';
export type { StoredPart } from './drill-kinds/scenario/stored-part.ts';
export { minutes, seconds, type Seconds } from './support/clock.ts';

export type { EngineVersion } from './lab/lab.ts';
export type { Inventory } from './lab/swarm/inventory.ts';
export type { Node } from './lab/swarm/node/node.ts';
export type { Site } from './lab/swarm/site.ts';
export { Swarm } from './lab/swarm/swarm.ts';
export type { Topology } from './lab/swarm/name-nodes.ts';
export type { Kept, Vault } from './lab/vault/vault.ts';
export type { Aspect } from './model/aspect.ts';
export type { AspectSeen, Check, Observation } from './model/check.ts';
export type { Aftermath, ProofRow, Reversible } from './model/disaster.ts';
export type { Method } from './model/method.ts';
export type { Application, Plan, Rehearsal as Drill, Restored, Seeded, Size } from './drill/plan.ts';
export type { Subject } from './drill/conditions.ts';
