// The public API of workload authors: `import { step, waitUntil, … } from 'swarm-drill/workload'`.
// A workload deploys a stack, fills it from a seed, reads its own data back and brings checks for it.

// Run programs, and wait with a reason.
export { outputOf } from './lab/engine/process.ts';
export type { ContainerProcess } from './lab/engine/start-process.ts';
export { runProgram } from './support/program/command.ts';
export { retryAsWritten as retryWhile, waitAsWritten as waitUntil } from './support/poll.ts';
export { scaled } from './support/timeout-scale.ts';
export { currentSignal, operatorCommand, step } from './support/trace.ts';
export { orAborted } from './support/abort.ts';

/** Compose files may need what only newer CLIs know. */
export { readCliVersion } from './lab/swarm/docker-cli.ts';

// Report what is wrong.
export { DrillError, finding, reasonOf } from './support/errors.ts';

// Compare.
export { compareFiles, type Comparison } from './pipeline/verify/baseline/files/compare-files.ts';
export type { Entry } from './pipeline/verify/baseline/files/entry.ts';
export type { FileManifest } from './pipeline/verify/baseline/files/manifest.ts';
export { differencesBetween } from './lab/swarm/differences.ts';
export { readMariadbObjects, type MariadbObjects, type MariadbQuery } from './databases/mariadb/objects.ts';
export {
  compareDatabases,
  compareWithRows as compareMariadb,
  type DatabaseDifferences,
} from './pipeline/verify/baseline/databases/compare-objects.ts';
export type { DatabaseBaseline, SqlDatabase } from './pipeline/verify/baseline/databases/database.ts';
export type { DatabaseObjects } from './databases/common/contents.ts';
export { readDatabaseObjects } from './databases/postgres/compare/catalog.ts';
export { CATALOG_LIMITS, NOT_COMPARED } from './databases/postgres/compare/not-compared.ts';
export { STABLE_SESSION, type SqlQuery } from './databases/postgres/compare/session.ts';
export {
  DATABASE_ASPECTS,
  DEFINITION_ASPECTS,
  FILE_ASPECTS,
  KEY_VALUE_ASPECTS,
  STORAGE_ASPECTS,
} from './model/aspect.ts';
export type { InventoryKind, Objects } from './lab/swarm/inventory.ts';

// Volumes and images.
export type { ImageRecipe, NamedImage } from './lab/lab.ts';
export { mariadbImage, mysqlImage, postgresImage, valkeyImage } from './lab/image/recipes.ts';
export { measurePackAndUnpack } from './pipeline/backup/methods/volume/baseline-timing.ts';
export { evictAndEmptyVolume } from './lab/containers/evict.ts';
export { withServicesStopped } from './lab/containers/stop-services.ts';
export type { Volume } from './lab/containers/volume.ts';

// Databases, key-value servers and secrets, as the methods see them.
export { loadMariadbDump, type LoadedDump, type LoadOptions } from './databases/mariadb/load-dump.ts';
export { mariadbQuery, type MariadbService } from './databases/mariadb/server.ts';
export type { PostgresService } from './databases/postgres/server.ts';
export { combineWithWal } from './pipeline/backup/methods/postgres/point-in-time.ts';
export type { PointInTimeResult, PointInTimeTarget } from './pipeline/backup/methods/postgres/wal/replay.ts';
export {
  readWalPosition,
  type PostgresArchive,
  type RestoredWal,
} from './pipeline/backup/methods/postgres/wal-archive.ts';
export { openKeyValueClient, type KeyValueClient, type KeyValueService } from './databases/valkey/client.ts';
export type {
  RedeployedStack,
  StackSource,
  StackTarget,
} from './pipeline/backup/methods/stack/git-stack/git-stack.ts';
export type {
  RebuildTarget,
  RebuiltServices,
} from './pipeline/backup/methods/stack/service-export/service-export.ts';
export {
  createAgeIdentity,
  sealSecrets,
  type SealedSecrets,
  type SecretValues,
} from './pipeline/backup/methods/stack/sealed-secrets.ts';
export { readSecretsInTasks } from './pipeline/backup/methods/stack/secrets-in-tasks.ts';
