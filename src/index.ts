// The public API of drill authors: `import { drill, checks, methods, disasters, seconds } from 'swarm-drill'`.
// What is needed to write a workload is in the second entry, `swarm-drill/workload`.

export { drill } from './drill/drill.ts';
export { check } from './drill/define-check.ts';
export { attach } from './drill/attach.ts';
/** What is recorded before the backup, for checks to compare with. */
export * as baselines from './check/baselines.ts';
/** What is compared after the restore. */
export * as checks from './check/checks.ts';
/** The failures, each with proof of what it destroyed. */
export * as disasters from './disaster/disasters.ts';
/** The backup methods, for `vault.keep`. */
export * as methods from './method/methods.ts';
/** What people type at a swarm: scale, pin and drain, and volumes of running services. */
export * as operator from './operator/operator.ts';
/** What helps a swarm that lost some of its nodes. */
export * as recoveries from './recovery/recoveries.ts';
/** Drills of a user's own compose files, and of the backups that exist of them. */
export { backupDrill } from './own-backup/backup-drill.ts';
export {
  type StoredBackup,
  storedBackup,
  type StoredBackupSource,
} from './own-backup/typescript/stored-backup.ts';
export {
  composeProject,
  stack,
  type RunbookOptions,
  type StackOptions,
  type StackWorkload,
} from './own-backup/typescript/workload.ts';
export type { DeployedStacks } from './own-backup/typescript/deployed-stacks.ts';
export type { RunningApp } from './own-backup/typescript/running-app.ts';
export type { StackData } from './own-backup/typescript/stack-data.ts';
export type { StoredPart } from './own-backup/typescript/stored-part.ts';
export { minutes, seconds, type Seconds } from './support/clock.ts';

export type { EngineVersion } from './lab/lab.ts';
export type { Inventory } from './swarm/inventory.ts';
export type { Node } from './swarm/node/node.ts';
export type { Site } from './swarm/site.ts';
export { Swarm } from './swarm/swarm.ts';
export type { Topology } from './swarm/name-nodes.ts';
export type { Kept, Vault } from './vault/vault.ts';
export type { Aspect } from './model/aspect.ts';
export type { AspectSeen, Check, Observation } from './model/check.ts';
export type { Aftermath, ProofRow, Reversible } from './model/disaster.ts';
export type { Method } from './model/method.ts';
export type { Application, Plan, Rehearsal as Drill, Restored, Seeded, Size, Subject } from './drill/plan.ts';
