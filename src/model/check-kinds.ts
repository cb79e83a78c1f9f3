// The kinds of checks. Code tells checks apart by kind and subject: the name is for people, and may be reworded.

const ofDatabases = (...paths: string[]): string[] => paths.map((path) => `databases/${path}`);

/** The files of `src/` with the SQL that reads databases. A check that judges what it reads has them in its rule. */
export const DATABASE_RULES = {
  /** Numbers of rows, hashes of definitions, and flaws. */
  counts: ofDatabases(
    'postgres/counted.ts',
    'postgres/definitions.ts',
    'postgres/flaws.ts',
    'postgres/load/set-sequences.ts',
    'common/switch-line.ts',
    'mariadb/counted.ts',
    'mariadb/catalog.ts',
    'mariadb/definitions.ts',
    'mariadb/lost-characters.ts',
    'postgres/sql-server.ts',
    'mariadb/sql-server.ts',
    'mariadb/missing-calls.ts',
    'sqlite/load-sqlite.py',
    'sqlite/count-copy.ts',
  ),
  /** The commands that count a data store. */
  storeCounts: ofDatabases(
    'store-client.ts',
    'untried/untried.ts',
    'couchdb/couchdb.ts',
    'etcd/etcd.ts',
    'influxdb/influxdb.ts',
    'minio/minio.ts',
    'mongodb/mongodb.ts',
    'openldap/openldap.ts',
    'rabbitmq/rabbitmq.ts',
    'valkey/valkey.ts',
  ),
  /** All rows, definitions and privileges, for the exact comparison. */
  items: ofDatabases(
    'common/reading.ts',
    'common/row-digests.ts',
    'postgres/compare/',
    'postgres/data-source.ts',
    'postgres/definitions.ts',
    'postgres/passwords.ts',
    'mariadb/compare/',
    'mariadb/data-source.ts',
    'mariadb/password-hash.ts',
    'mariadb/sql.ts',
    'sqlite/sqlite-digests.py',
    'valkey/read-keys.ts',
  ),
  /** Values of columns. */
  values: ofDatabases(
    'common/row-source.ts',
    'postgres/row-source.ts',
    'mariadb/row-source.ts',
    'sqlite/row-source.ts',
    'sqlite/sqlite-rows.py',
  ),
  /** A user's own query. */
  queries: ofDatabases('postgres/query.ts', 'mariadb/query-value.ts'),
  /** Who can sign in. MariaDB's query is in a file of `counts`. */
  logins: ofDatabases('postgres/roles.ts'),
};

const ofBaseline = (...paths: string[]): string[] => paths.map((path) => `pipeline/verify/baseline/${path}`);

/** The files of `src/` with the rules of the exact comparison. */
export const COMPARISON_RULES = {
  files: [...ofBaseline('compare/', 'files/'), 'model/access.ts'],
  databases: [
    ...ofBaseline('compare/', 'stack/logins.ts', 'databases/read-databases.ts'),
    'pipeline/deploy/logins.ts',
    ...DATABASE_RULES.items,
  ],
};

const OF_STACK_DATABASES = [
  ...ofBaseline('stack/stack-database.ts', 'databases/database-checks.ts'),
  ...COMPARISON_RULES.databases,
];

/**
 * The kinds that compare with a drill's own baseline or vault, each with the files and folders of `src/` that have its rule. After a change
 * to them, `npm run controls` has to test it again. Checks of a stored backup are in `pipeline/verify/checks/table.ts`.
 */
export const CHECK_RULES = {
  'rows-match': OF_STACK_DATABASES,
  'schema-matches': OF_STACK_DATABASES,
  'grants-match': OF_STACK_DATABASES,
  'files-match': COMPARISON_RULES.files,
  'vault-isolated': ['pipeline/verify/baseline/vault/isolation.ts'],
} as const;

/** The rules of the built-in checks that have no kind, because ledgers know them by their names. */
export const NAMED_RULES = {
  attemptFailed: ['pipeline/verify/baseline/attempt-failed.ts'],
  database: [
    ...ofBaseline('databases/database.ts', 'databases/database-checks.ts'),
    ...COMPARISON_RULES.databases,
  ],
  inventory: [
    'pipeline/verify/baseline/inventory.ts',
    'pipeline/verify/baseline/stack/rebuilt-inventory.ts',
    'pipeline/verify/baseline/stack/rebuilt-objects.ts',
    'lab/swarm/differences.ts',
    'lab/swarm/inventory.ts',
    'lab/swarm/network-spec.ts',
    'lab/swarm/service/service-spec.ts',
  ],
  mountedFiles: [
    'pipeline/verify/baseline/mounted.ts',
    'pipeline/verify/baseline/rendered-template.ts',
    'pipeline/verify/baseline/swarm/new-task.ts',
    'pipeline/verify/baseline/volumes/service-containers.ts',
    'pipeline/verify/baseline/stack/project-secrets.ts',
    'lab/swarm/differences.ts',
  ],
  routingMesh: ['pipeline/verify/baseline/routing-mesh.ts'],
  tasks: [
    'pipeline/verify/baseline/tasks.ts',
    'lab/swarm/service/convergence.ts',
    'lab/swarm/service/task-progress.ts',
    'lab/swarm/service/steady.ts',
  ],
  containers: [
    'pipeline/verify/baseline/stack/containers-running.ts',
    'pipeline/deploy/running.ts',
    'pipeline/deploy/project/container-state.ts',
  ],
  addressPool: ['pipeline/verify/baseline/swarm/address-pool.ts'],
  identity: ['pipeline/verify/baseline/swarm/identity.ts', 'lab/swarm/differences.ts'],
  locked: ['pipeline/verify/baseline/swarm/locked.ts', 'lab/swarm/autolock.ts'],
  managers: [
    'pipeline/verify/baseline/swarm/managers.ts',
    'pipeline/verify/baseline/swarm/manager-addresses.ts',
    'lab/swarm/peers.ts',
  ],
  nodes: ['pipeline/verify/baseline/swarm/nodes.ts'],
  volumes: [
    'pipeline/verify/baseline/volumes/data-in-volumes.ts',
    'pipeline/verify/baseline/volumes/mounted-volumes.ts',
    'pipeline/verify/baseline/volumes/pinned.ts',
    'pipeline/verify/baseline/volumes/service-containers.ts',
    'pipeline/verify/baseline/volumes/volume-facts.ts',
    'lab/swarm/service/placement.ts',
  ],
  vaultEncryption: [
    'pipeline/verify/baseline/vault/encryption.ts',
    'pipeline/verify/baseline/vault/search.sh',
  ],
  writes: ['drill/writes/acknowledged-writes.ts'],
} as const;

/** The kinds that reports and ledgers refer to. A new row of the table needs no entry here. */
export type CheckKind =
  | keyof typeof CHECK_RULES
  | 'baseline-rows'
  | 'baseline-files'
  | 'one-moment'
  | 'no-live-copy'
  | 'commits-survive'
  | 'works-as-before'
  | 'backup-recent'
  | 'dump-renewed'
  | 'copy-consistent'
  | 'files-arrived'
  | 'dump-loaded'
  | 'dump-without-warning'
  | 'tool-restored'
  | 'expectation'
  | 'own-tests'
  | 'something-expected'
  | 'part-arrived'
  | 'whole-in-time'
  | 'database-has-rows'
  | 'database-intact'
  | 'no-new-database'
  | 'database-logins'
  | 'store-has-data'
  | 'tar-in-place'
  | 'file-access'
  | 'places-have-data'
  | 'links-lead-to-data'
  | 'backup-all-used'
  | 'replicas-have-data'
  | 'places-have-entries'
  | 'files-survive'
  | 'needs-data'
  | 'services-asked'
  | 'has-all'
  | 'matches-production'
  | 'runbook-works'
  | 'swarm-of-file'
  | 'files-whole'
  | 'rows-find-files'
  | 'folders-in-use'
  | 'services-run'
  | 'application-answers';
