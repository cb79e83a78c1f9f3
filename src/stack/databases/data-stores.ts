// Data stores with a tool of their own that restores a backup: `init` proposes its line, and a drill counts what came back. What can't be tried
// without the makers' images comes from their manuals.
import type { Database } from './database.ts';

const isGzip = (path = ''): boolean => /\.t?gz$/i.test(path);
/** Compressed backups are read through their program. */
const unzipped = (path: string | undefined, tool: string): string => (isGzip(path) ? `zcat | ${tool}` : tool);

// No line has a password in an argument, where every user of the machine could read it.

/** MongoDB's tools take a password from a file, and from no variable. */
const MONGO_LOGIN =
  '${MONGO_INITDB_ROOT_USERNAME:+--username "$MONGO_INITDB_ROOT_USERNAME" --authenticationDatabase admin --config "$(f=$(mktemp); printf \'password: |-\\n  %s\\n\' "$MONGO_INITDB_ROOT_PASSWORD" >"$f"; echo "$f")"}';
const SIGN_IN_MONGO =
  'const {MONGO_INITDB_ROOT_USERNAME: user, MONGO_INITDB_ROOT_PASSWORD: password} = process.env; if (user) db.getSiblingDB("admin").auth(user, password);';
const COUNT_MONGO =
  'db.adminCommand({listDatabases: 1, nameOnly: true}).databases.filter(({name}) => !/^(admin|config|local)$/.test(name)).forEach(({name}) => db.getSiblingDB(name).getCollectionNames().forEach((one) => print(db.getSiblingDB(name)[one].estimatedDocumentCount(), name + "." + one)))';

const SQLCMD =
  'SQLCMDPASSWORD="${MSSQL_SA_PASSWORD:-$SA_PASSWORD}" $(ls /opt/mssql-tools*/bin/sqlcmd | tail -n 1) -C -b -S localhost -U sa';

export type DataStore = Database & Required<Pick<Database, 'backup' | 'writtenBy' | 'line'>>;

export const DATA_STORES: readonly DataStore[] = [
  {
    name: 'MongoDB',
    kind: 'mongo',
    images: /^(?:mongo|mongodb|mongodb-(?:community|enterprise)-server|percona-server-mongodb)$/,
    variables: { own: /^MONGO_INITDB_/ },
    data: /^(?:\/data\/db|\/bitnami\/mongodb)\/?$/,
    isToldByData: true,
    dumpedBy: /mongo/,
    backup: /\.(?:archive|mongodump|bson)(?:\.gz)?$|mongo[^/]*\.gz$/i,
    writtenBy: 'mongodump --archive',
    line: (_, backup) => ({
      with: `mongorestore --archive${isGzip(backup) ? ' --gzip' : ''} --drop ${MONGO_LOGIN}`,
    }),
    count: { command: `mongosh --quiet --eval '${SIGN_IN_MONGO} ${COUNT_MONGO}'`, kind: 'tables' },
  },
  {
    name: 'etcd',
    images: /^etcd$/,
    data: /etcd/,
    backup: /(?:etcd|snapshot)[^/]*\.(?:db|snap|snapshot)$/i,
    writtenBy: 'etcdctl snapshot save',
    line: ({ image, run, environment }) => {
      // Its image has no shell.
      const given = (option: string, variable: string): string | undefined =>
        new RegExp(`--${option}[= ](\\S+)`).exec(run)?.[1] ?? environment[variable];
      const options = {
        'data-dir': given('data-dir', 'ETCD_DATA_DIR') ?? 'default.etcd',
        name: given('name', 'ETCD_NAME'),
        'initial-cluster': given('initial-cluster', 'ETCD_INITIAL_CLUSTER'),
        'initial-advertise-peer-urls': given(
          'initial-advertise-peer-urls',
          'ETCD_INITIAL_ADVERTISE_PEER_URLS',
        ),
      };
      // Both have it in 3.5.
      const program = /:v?3\.[0-5]\b/.test(image) ? 'etcdctl' : 'etcdutl';
      const more = Object.entries(options).flatMap(([name, value]) => (value ? [`--${name}=${value}`] : []));
      return { with: [program, 'snapshot', 'restore', '$BACKUP', ...more], stopped: true };
    },
    count: {
      command: ['etcdctl', 'get', '', '--prefix', '--count-only', '--write-out=fields'],
      kind: 'objects',
      read: /"Count" : (\d+)/,
      what: 'keys',
    },
    question: {
      // Its image has no shell.
      command: ['etcdctl', 'get', 'TODO-key'],
      expected: { contains: 'TODO-value' },
      todo: 'a key, and its value',
    },
  },
  {
    name: 'OpenLDAP',
    images: /^(?:openldap|slapd|ldap)$/,
    data: /^\/var\/lib\/(?:ldap|openldap)|^\/bitnami\/openldap/,
    backup: /\.ldif(?:\.gz)?$/i,
    writtenBy: 'slapcat',
    line: (_, backup) => ({
      with: `rm -f /var/lib/ldap/*.mdb; ${unzipped(backup, 'slapadd -q -n 1')}`,
      stopped: true,
    }),
    count: { command: 'slapcat -n 1 | grep -c ^dn:', kind: 'objects', read: /(\d+)/, what: 'entries' },
  },
  {
    name: 'RabbitMQ',
    images: /^rabbitmq$/,
    data: /rabbitmq/,
    backup: /(?:definitions|rabbit)[^/]*\.json$/i,
    writtenBy: 'rabbitmqctl export_definitions',
    line: () => ({ with: 'rabbitmqctl import_definitions "$BACKUP"' }),
    count: {
      command: 'rabbitmqctl -q list_queues --no-table-headers name | wc -l',
      kind: 'objects',
      read: /(\d+)/,
      what: 'queues',
    },
  },
  {
    name: 'InfluxDB',
    images: /^influxdb$/,
    data: /influxdb/,
    backup: /influx[^/]*$/i,
    writtenBy: 'influxd backup -portable, or influx backup',
    line: ({ image }) =>
      /:(?:1\b|.*alpine$)/.test(image)
        ? { with: 'influxd restore -portable "$BACKUP"' }
        : { with: 'INFLUX_TOKEN="$DOCKER_INFLUXDB_INIT_ADMIN_TOKEN" influx restore --full "$BACKUP"' },
  },
  {
    name: 'MinIO',
    images: /^minio$/,
    data: /^\/(?:data\d*|export|bitnami\/minio\/data)\/?$/,
    backup: /minio[^/]*$/i,
    writtenBy: 'mc mirror',
    line: () => ({
      with: 'export MC_HOST_here="http://$MINIO_ROOT_USER:$MINIO_ROOT_PASSWORD@localhost:9000"; mc mirror --overwrite "$BACKUP" here',
    }),
    count: {
      command:
        'export MC_HOST_here="http://$MINIO_ROOT_USER:$MINIO_ROOT_PASSWORD@localhost:9000"; mc ls --recursive here | wc -l',
      kind: 'objects',
      read: /(\d+)/,
      what: 'objects',
    },
  },
  {
    name: 'Neo4j',
    images: /^neo4j$/,
    data: /^\/data\/?$/,
    backup: /neo4j[^/]*\.dump$|\.neo4j$/i,
    writtenBy: 'neo4j-admin database dump --to-stdout',
    line: () => ({
      with: 'neo4j-admin database load neo4j --from-stdin --overwrite-destination=true',
      stopped: true,
    }),
    count: {
      command: `NEO4J_USERNAME="\${NEO4J_AUTH%%/*}" NEO4J_PASSWORD="\${NEO4J_AUTH#*/}" cypher-shell --format plain 'MATCH (n) RETURN count(n)'`,
      kind: 'objects',
      read: /^(\d+)$/m,
      what: 'nodes',
    },
  },
  {
    name: 'ClickHouse',
    images: /^clickhouse(?:-server)?$/,
    data: /^\/var\/lib\/clickhouse\/?$/,
    backup: /clickhouse[^/]*\.(?:sql|zip|tar)(?:\.gz)?$/i,
    writtenBy: 'BACKUP … TO File(…)',
    line: (_, backup) =>
      /\.sql/.test(backup ?? '')
        ? { with: unzipped(backup, 'clickhouse-client --multiquery') }
        : { with: `clickhouse-client --query "RESTORE ALL FROM File('$BACKUP')"` },
    count: {
      command: `clickhouse-client --query "SELECT total_rows, database || '.' || name FROM system.tables WHERE total_rows IS NOT NULL AND lower(database) NOT IN ('system', 'information_schema')"`,
      kind: 'tables',
    },
  },
  {
    name: 'SQL Server',
    images: /^(?:mssql-server|server)$/,
    imagesIn: /mssql/,
    data: /^\/var\/opt\/mssql/,
    backup: /\.bak$/i,
    writtenBy: 'BACKUP DATABASE … TO DISK',
    line: () => ({
      with: `${SQLCMD} -Q "RESTORE DATABASE [TODO-database] FROM DISK = N'$BACKUP' WITH REPLACE"`,
    }),
    count: {
      command: `${SQLCMD} -h -1 -W -Q "SET NOCOUNT ON; SELECT COUNT(*) FROM sys.databases WHERE database_id > 4"`,
      kind: 'objects',
      read: /(\d+)/,
      what: 'databases',
    },
  },
  {
    name: 'GitLab',
    images: /^gitlab(?:-[ce]e)?$/,
    data: /^\/var\/opt\/gitlab\/?$/,
    backup: /_gitlab_backup\.tar$/,
    writtenBy: 'gitlab-backup create',
    // It takes only backups of its own folder, called so.
    line: () => ({
      with: 'install --owner=git "$BACKUP" /var/opt/gitlab/backups/drill_gitlab_backup.tar && gitlab-ctl stop puma && gitlab-ctl stop sidekiq && GITLAB_ASSUME_YES=1 gitlab-backup restore BACKUP=drill && gitlab-ctl restart',
    }),
    count: {
      command: "gitlab-psql --tuples-only --command 'SELECT count(*) FROM projects'",
      kind: 'objects',
      read: /(\d+)/,
      what: 'projects',
    },
  },
  {
    name: 'Elasticsearch',
    images: /^(?:elasticsearch|opensearch)$/,
    data: /^\/usr\/share\/(?:elasticsearch|opensearch)\/data/,
    backup: /(?:elastic|opensearch)[^/]*$/i,
    writtenBy: 'the API _snapshot',
    line: () => undefined,
    count: {
      command: "curl -fsS 'localhost:9200/_cat/indices?h=docs.count,index'",
      kind: 'tables',
    },
  },
  ...(
    [
      ['Qdrant', /^qdrant$/, /^\/qdrant\/storage/, /\.snapshot$/i, 'the API snapshots'],
      ['Milvus', /^milvus$/, /^\/var\/lib\/milvus/, /milvus[^/]*$/i, 'milvus-backup'],
      ['Pulsar', /^pulsar(?:-all)?$/, /^\/pulsar\/data/, /pulsar[^/]*$/i, 'its own tools'],
      ['NATS', /^nats$/, /jetstream|^\/data\/?$/, /nats[^/]*$/i, 'nats account backup'],
      ['Consul', /^consul$/, /^\/consul\/data/, /\.snap$|consul[^/]*$/i, 'consul snapshot save'],
      [
        'Vault',
        /^vault$/,
        /^\/vault\/(?:file|data)/,
        /\.snap$|vault[^/]*$/i,
        'vault operator raft snapshot save',
      ],
    ] as const
  ).map(([name, images, data, backup, writtenBy]): DataStore => ({
    ...{ name, images, data, backup, writtenBy },
    line: () => (name === 'Consul' ? { with: ['consul', 'snapshot', 'restore', '$BACKUP'] } : undefined),
  })),
];
