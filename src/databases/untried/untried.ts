// Data stores whose servers no test can start. All of this is from their manuals: `init` proposes it as a comment.
import { decompressingPipe } from '../../support/file-extensions.ts';
import { type DataStore, listensToOthers } from '../data-store.ts';
import { oneNumber } from '../database.ts';
import { called } from '../find-backups.ts';

// No line has a password in an argument, where every user of the machine could read it.

const SQLCMD = '$(ls /opt/mssql-tools*/bin/sqlcmd | tail -n 1) -C -b -S localhost -U sa';

const FROM_MANUALS: readonly DataStore[] = [
  {
    name: 'Neo4j',
    images: /^neo4j$/,
    data: /^\/data\/?$/,
    findBackups: called(/neo4j[^/]*\.dump$|\.neo4j$/i),
    writtenBy: 'neo4j-admin database dump --to-stdout',
    manual: () => ({
      with: 'neo4j-admin database load neo4j --from-stdin --overwrite-destination=true',
      stopped: true,
    }),
    async login(container) {
      const [user = '', ...password] = (await container.setting('NEO4J_AUTH')).split('/');
      return { NEO4J_USERNAME: user, NEO4J_PASSWORD: password.join('/') };
    },
    count: oneNumber('nodes', `cypher-shell --format plain 'MATCH (n) RETURN count(n)'`, /^(\d+)$/m),
  },
  {
    name: 'ClickHouse',
    images: /^clickhouse(?:-server)?$/,
    data: /^\/var\/lib\/clickhouse\/?$/,
    findBackups: called(/clickhouse[^/]*\.(?:sql|zip|tar)$/i),
    writtenBy: 'BACKUP … TO File(…)',
    manual: (_, backup = '') =>
      /\.sql/.test(backup)
        ? { with: `${decompressingPipe(backup)}clickhouse-client --multiquery` }
        : { with: `clickhouse-client --query "RESTORE ALL FROM File('$BACKUP')"` },
    isSetUp: listensToOthers,
    // Below the default of `backups.allowed_path`.
    backupFolder: '/var/lib/clickhouse/backups/swarm-drill',
    async login(container) {
      const password = await container.setting('CLICKHOUSE_PASSWORD');
      return password === '' ? {} : { CLICKHOUSE_PASSWORD: password };
    },
    count: {
      command: `clickhouse-client --query "SELECT total_rows, database || '.' || name FROM system.tables WHERE total_rows IS NOT NULL AND lower(database) NOT IN ('system', 'information_schema')"`,
      kind: 'tables',
      unit: 'rows',
    },
  },
  {
    name: 'SQL Server',
    images: /^(?:mssql-server|server)$/,
    imagesIn: /mssql/,
    data: /^\/var\/opt\/mssql/,
    findBackups: called(/\.bak$/i),
    writtenBy: 'BACKUP DATABASE … TO DISK',
    manual: () => ({
      with: `${SQLCMD} -Q "RESTORE DATABASE [<its name>] FROM DISK = N'$BACKUP' WITH REPLACE"`,
    }),
    // The second: while it sets the password of a new server.
    notReady: /Login timeout expired|Login failed for user 'sa'|script upgrade mode/,
    login: async (container) => ({
      SQLCMDPASSWORD: await container.setting('MSSQL_SA_PASSWORD', 'SA_PASSWORD'),
    }),
    count: oneNumber(
      'databases',
      `${SQLCMD} -h -1 -W -Q "SET NOCOUNT ON; SELECT COUNT(*) FROM sys.databases WHERE database_id > 4"`,
    ),
  },
  {
    name: 'GitLab',
    images: /^gitlab(?:-[ce]e)?$/,
    data: /^\/var\/opt\/gitlab\/?$/,
    findBackups: called(/_gitlab_backup\.tar$/),
    writtenBy: 'gitlab-backup create',
    // It takes only backups of its own folder, called so.
    manual: () => ({
      with: 'install --owner=git "$BACKUP" /var/opt/gitlab/backups/drill_gitlab_backup.tar && gitlab-ctl stop puma && gitlab-ctl stop sidekiq && GITLAB_ASSUME_YES=1 gitlab-backup restore BACKUP=drill && gitlab-ctl restart',
    }),
    // Each start configures it, and starts its programs one by one.
    isSetUp: ({ commands }) => commands.includes('puma') && !/(?:cinc|chef)-client/.test(commands),
    count: oneNumber('projects', "gitlab-psql --tuples-only --command 'SELECT count(*) FROM projects'"),
  },
  {
    name: 'Elasticsearch',
    images: /^(?:elasticsearch|opensearch)$/,
    data: /^\/usr\/share\/(?:elasticsearch|opensearch)\/data/,
    findBackups: called(/(?:elastic|opensearch)[^/]*$/i),
    writtenBy: 'the API _snapshot',
    notReady: /master_not_discovered_exception|cluster_manager_not_discovered_exception|state not recovered/,
    count: {
      command: "curl -fsS 'localhost:9200/_cat/indices?h=docs.count,index'",
      kind: 'tables',
      part: 'index',
      unit: 'documents',
    },
  },
  {
    name: 'Consul',
    images: /^consul$/,
    data: /^\/consul\/data/,
    findBackups: called(/\.snap$|consul[^/]*$/i),
    writtenBy: 'consul snapshot save',
    manual: () => ({ with: ['consul', 'snapshot', 'restore', '$BACKUP'] }),
    notReady: /No cluster leader|No known Consul servers/i,
  },
  ...(
    [
      ['Qdrant', /^qdrant$/, /^\/qdrant\/storage/, /\.snapshot$/i, 'the API snapshots'],
      ['Milvus', /^milvus$/, /^\/var\/lib\/milvus/, /milvus[^/]*$/i, 'milvus-backup'],
      ['Pulsar', /^pulsar(?:-all)?$/, /^\/pulsar\/data/, /pulsar[^/]*$/i, 'its own tools'],
      ['NATS', /^nats$/, /jetstream|^\/data\/?$/, /nats[^/]*$/i, 'nats account backup'],
      [
        'Vault',
        /^vault$/,
        /^\/vault\/(?:file|data)/,
        /\.snap$|vault[^/]*$/i,
        'vault operator raft snapshot save',
      ],
    ] as const
  ).map(([name, images, data, backup, writtenBy]): DataStore => ({
    name,
    images,
    data,
    writtenBy,
    findBackups: called(backup),
  })),
];

export const UNTRIED: readonly DataStore[] = FROM_MANUALS.map((store) => ({ ...store, isUntried: true }));
