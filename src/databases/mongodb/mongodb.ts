// MongoDB, from an archive or a folder of mongodump.
import { COMPRESSED_TAR, COMPRESSION } from '../../support/file-extensions.ts';
import { posix } from 'node:path';
import { asSettings, typedCommand } from '../../support/program/typed-command.ts';
import { COUNT_TIMEOUT, type LiveTable, LOCKED, OVER_BUDGET } from '../common/live-count.ts';
import { type DataStore, listensToOthers } from '../data-store.ts';
import { called, foldersWith } from '../find-backups.ts';
import type { Tool } from '../tool.ts';

/** Returns a line that runs a script in the shell of the image: `mongo` before version 6, which reads files and no variables. */
const inShell = (script: string): string => `cd "$(mktemp -d)" || exit
for name in MONGO_USER MONGO_PASSWORD MONGO_PORT MONGO_SERVICE COUNT_SECONDS; do eval "printf '=%s' \\"\\$$name\\"" >$name; done
cat >script.js <<'END'
const setting = (name) => (typeof process === 'object' ? process.env[name] || '' : cat(name).slice(1));
const admin = db.getSiblingDB('admin');
if (setting('MONGO_USER') && !admin.auth(setting('MONGO_USER'), setting('MONGO_PASSWORD'))) throw new Error('Authentication failed');
const databases = () =>
  admin.runCommand({ listDatabases: 1, nameOnly: true }).databases.map((one) => one.name).filter((name) => !/^(admin|config|local)$/.test(name));
${script}
END
"$(command -v mongosh || echo mongo)" --quiet --norc --port "$MONGO_PORT" script.js`;

/**
 * A replica set takes no write before somebody has initiated it, which is often a job that starts after the restore. And scripts of the image
 * may have filled databases. `--drop` can't remove those: it also replaces the user who is signed in.
 */
const PREPARE = `
const state = admin.runCommand({ isMaster: 1 });
if (state.isreplicaset) {
  const name = admin.runCommand({ getCmdLineOpts: 1 }).parsed.replication;
  const members = [{ _id: 0, host: setting('MONGO_SERVICE') + ':' + setting('MONGO_PORT') }];
  const initiate = (replSetInitiate) => { try { return admin.runCommand({ replSetInitiate }).ok; } catch (refused) { return 0; } };
  if (!initiate({ _id: (name.replSet || name.replSetName).split('/')[0], members })) initiate({});
}
if (!state.ismaster) throw new Error('no primary yet');
for (const name of databases()) db.getSiblingDB(name).dropDatabase();`;

/** A view has no documents of its own, and a time series no estimate. */
const COLLECTIONS = `
const collections = [];
for (const name of databases())
  for (const one of db.getSiblingDB(name).getCollectionInfos({}, { nameOnly: true })) {
    if (one.type === 'view' || one.name.startsWith('system.')) continue;
    const collection = db.getSiblingDB(name).getCollection(one.name);
    collections.push({ name: name + '.' + one.name, collection, estimate: one.type === 'collection' ? Number(collection.estimatedDocumentCount()) : null });
  }`;

/** A server that starts on a snapshot of its files replays its journal, but keeps the estimates of its last checkpoint. */
const COUNT = `${COLLECTIONS}
for (const { name, collection } of collections) print(collection.countDocuments({}) + ' ' + name);`;

/** The server's error code. */
const MAX_TIME_EXPIRED = 50;

/** In production, a crash may have falsified the estimate. A count yields to writers. Small collections come first. */
const COUNT_LIVE = `${COLLECTIONS}
const deadline = Date.now() + 1000 * Number(setting('COUNT_SECONDS'));
for (const { name, collection, estimate } of collections.sort((one, other) => one.estimate - other.estimate)) {
  const maxTimeMS = Math.ceil(Math.min(${COUNT_TIMEOUT * 1000}, deadline - Date.now()));
  let table = { name, rows: estimate, estimated: '${OVER_BUDGET}' };
  try {
    if (maxTimeMS > 0) table = { name, rows: Number(collection.countDocuments({}, { maxTimeMS })) };
  } catch (error) {
    if (error.code !== ${MAX_TIME_EXPIRED}) table.estimated = '${LOCKED}';
  }
  print(JSON.stringify(table));
}`;

const readTables = (printed: string): LiveTable[] =>
  printed
    .split('\n')
    .filter((line) => line.startsWith('{"name":'))
    .map((line) => JSON.parse(line) as LiveTable);

/** Its tools take a password from a file, and from no variable. */
const RESTORE = `
if [ -n "$MONGO_USER" ]; then
  settings=$(mktemp)
  printf 'password: |2-\\n  %s\\n' "$MONGO_PASSWORD" >"$settings"
  set -- "$@" --username "$MONGO_USER" --authenticationDatabase admin --config "$settings"
fi
mongorestore --port "$MONGO_PORT" --stopOnError "$@"`;

/** The folder may be that of all databases or of one, also further down in a tar. */
const OF_FOLDER = `
first=$(find "$BACKUP" -mindepth 1 -name '*.bson*' ! -name 'oplog.bson*' -print -quit)
[ -n "$first" ] || { echo 'the folder has no collection' >&2; exit 1; }
case $first in *.gz) set -- --gzip ;; esac
folder=$(dirname "$first")
if [ "$folder" = "$BACKUP" ]; then set -- "$@" --db "$DATABASE"; else folder=$(dirname "$folder"); fi
if [ -f "$folder/oplog.bson" ] || [ -f "$folder/oplog.bson.gz" ]; then set -- "$@" --oplogReplay; fi
set -- "$@" --dir "$folder"`;

/** An archive begins with the list of its collections, in BSON. The oplog is in no database. */
const OPLOG = '\x02db\0\x01\0\0\0\0\x02collection\0\x06\0\0\0oplog\0';

const DATABASE_FIELD = /\x02db\0.{4}([^\0]+)\0/gs;

const MONGORESTORE: Tool = {
  name: 'mongorestore',
  needs: 'running',
  async restore({ service, path, into, start, copy, run }) {
    const archive = await start();
    await run({
      program: 'mongosh',
      command: inShell(PREPARE),
      isOwn: true,
      env: { MONGO_SERVICE: service.name },
    });
    if (archive) {
      const options = archive.includes(OPLOG, 0, 'latin1') ? '--archive --oplogReplay' : '--archive';
      await run({ command: `set -- ${options}${RESTORE}`, readsBackup: true });
      return;
    }
    await copy();
    await run({ command: OF_FOLDER + RESTORE, env: { DATABASE: into ?? posix.basename(path) } });
  },
  // Each error of the server has the name of its code in front.
  refusal: /\([A-Z][a-z]+[A-Z]\w+\) |\(Location\d+\) /,
};

/** Dokploy calls such an archive `.sql.gz`. */
const START_OF_ARCHIVE = '\x6d\xe2\x99\x81';
const ARCHIVES = called(
  new RegExp(
    String.raw`\.(?:archive|mongodump|agz)$|mongo[^/]*(?:\.tar|\.dump|${COMPRESSED_TAR}|${COMPRESSION})$`,
    'i',
  ),
);

/** The server also counts `fsyncLock` as `fsync`. */
const LOCKS = typedCommand(inShell('print(String(admin.serverStatus().metrics.commands.fsync.total));'));

/**
 * Version 8 exits on Linux 6.19 and some later kernels if its allocator has per-CPU caches. It has none if glibc takes rseq, which the official
 * image turns off. The last value of a tunable counts. https://github.com/docker-library/mongo/issues/765
 */
const WITH_RSEQ = 'glibc.pthread.rseq=1';

export const MONGODB = {
  name: 'MongoDB',
  kind: 'mongo',
  images: /^(?:mongo|mongodb|mongodb-(?:community|enterprise)-server|percona-server-mongodb)$/,
  variables: { own: /^MONGO_INITDB_/ },
  programs: { servers: /\bmongod\b/, clients: /mongosh?/, dumpers: /mongodump/ },
  data: /^(?:\/data\/(?:config)?db|\/bitnami\/mongodb)\/?$/,
  isToldByData: true,
  kernels: {
    refusal: /MongoDB cannot start: Linux kernel/,
    variables: ({ environment }) => ({
      GLIBC_TUNABLES: [environment['GLIBC_TUNABLES'], WITH_RSEQ].filter(Boolean).join(':'),
    }),
    advice: `Set GLIBC_TUNABLES=${WITH_RSEQ} in the service's environment, or use an engine with another kernel.`,
  },
  dumpedBy: /mongo/,
  findBackups: (files, services) => [
    ...ARCHIVES(files, services),
    ...files.flatMap(({ path, start }) => (start?.startsWith(START_OF_ARCHIVE) ? { path } : [])),
    ...foldersWith(files, /(?<!\/oplog)\.bson$/, 2).filter(({ path }) =>
      files.some((file) => file.path.startsWith(path) && /\.metadata\.json(?:\.gz)?$/.test(file.path)),
    ),
  ],
  writtenBy: 'mongodump',
  countLocks: ({ swarm, service }, login) =>
    swarm.execInTask(service, LOCKS.argv, { env: asSettings({ ...LOCKS.env, ...login }) }),
  alone: {
    wrote: ({ text }) => text.startsWith(START_OF_ARCHIVE),
    imageFor({ text }) {
      // In the BSON of an archive, or in prelude.json.
      const [, version] = /(?:server_version\0.{4}|"ServerVersion":\s*")(\d+\.\d+)/s.exec(text) ?? [];
      return version && `mongo:${version}`;
    },
    usualImage: () => 'mongo:8.0',
    // Only Atlas runs these releases.
    unpublished: [
      [/^mongo:([5-7])\.[1-3]$/, 'mongo:$1.0'],
      [/^mongo:8\.1$/, 'mongo:8.0'],
    ],
    service: () => ({ environment: { MONGO_INITDB_DATABASE: 'test' } }),
    entry: (path) => ({ load: path }),
    inDirectory: [/^(?:[^/]+\/)?prelude\.json(?:\.gz)?$/, /^(?:[^/]+\/)?[^/]+\.metadata\.json(?:\.gz)?$/],
  },
  tool: () => MONGORESTORE,
  async databasesIn({ path, into, entries, start }) {
    const archive = await start();
    if (archive)
      return [...archive.toString('latin1').matchAll(DATABASE_FIELD)].map(([, name = '']) =>
        Buffer.from(name, 'latin1').toString(),
      );
    const directories = Iterator.from(entries).map((one) => posix.basename(posix.dirname(one.path)));
    return [...new Set(directories)].map((name) => (name === '.' ? (into ?? posix.basename(path)) : name));
  },
  databaseOfPart: (collection) => collection.split('.')[0] ?? '',
  isSetUp: listensToOthers,
  notReady:
    /NotPrimaryOrSecondary|NotWritablePrimary|not primary|not master|InterruptedDueToReplStateChange|ShutdownInProgress|ECONNREFUSED/,
  async login(container, { run }) {
    // The second names are those of the makers' own image, the third those of Bitnami.
    const password = await container.setting(
      ...['MONGO_INITDB_ROOT_PASSWORD', 'MONGODB_INITDB_ROOT_PASSWORD', 'MONGODB_ROOT_PASSWORD'],
    );
    const user = await container.setting(
      ...['MONGO_INITDB_ROOT_USERNAME', 'MONGODB_INITDB_ROOT_USERNAME', 'MONGODB_ROOT_USER'],
    );
    return {
      MONGO_USER: password && (user || 'root'),
      MONGO_PASSWORD: password,
      MONGO_PORT: /--port[= ]+(\d+)/.exec(run)?.[1] ?? '27017',
    };
  },
  count: {
    command: inShell(COUNT),
    kind: 'tables',
    part: 'collection',
    unit: 'documents',
    live: { command: inShell(COUNT_LIVE), read: readTables },
  },
} as const satisfies DataStore;
