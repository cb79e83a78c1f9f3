// Redis and Valkey: what tells their services and their backups, and how their keys are counted.
import type { ServiceVolume } from '../../lab/containers/volume.ts';
import { type Alone, lackingIf } from '../alone.ts';
import { type DumpFromStore, type Dumps, type Loaded, textField } from '../dumps.ts';
import { called, type FindBackups, foldersWith } from '../find-backups.ts';
import { fileNamesIn, formIn, loadAof, NEEDS_OTHER_SERVER, loadRdb, modulesIn } from './load-rdb.ts';
import type { Count, Database } from '../database.ts';
import { readKeys } from './read-keys.ts';
import { save } from './save.ts';
import { signInToRedis } from './sign-in.ts';
import { appendOnlyIn } from './server.ts';

const COUNT_KEYS: Count = {
  // The client ends with 0 after an error of the server, too.
  command: `said=$("$(command -v valkey-cli || echo redis-cli)" -p "$REDIS_SERVER_PORT" info keyspace)
case $said in '# Keyspace'*) echo "$said" ;; *) echo "$said" >&2; exit 1 ;; esac`,
  kind: 'objects',
  unit: 'keys',
  read: (printed) =>
    Object.fromEntries(
      [...printed.matchAll(/^(db\d+):keys=(\d+)/gm)].map(([, name, keys]) => [
        `keys in ${name}`,
        Number(keys),
      ]),
    ),
  live: {
    // Without the keys that expire, which a restore may lack.
    read: (printed) =>
      [...printed.matchAll(/^(db\d+):keys=(\d+),expires=(\d+)/gm)]
        .map(([, name, keys, expires]) => ({ name: `keys in ${name}`, rows: Number(keys) - Number(expires) }))
        .filter(({ rows }) => rows > 0),
  },
};

const FILES = called(/\.(?:rdb|aof)$/i);

/** Since version 7, an AOF is a folder with a manifest. */
const findBackups: FindBackups = (files, services) => {
  const folders = foldersWith(files, /\.manifest$/).filter(({ path }) =>
    files.some((file) => file.path.startsWith(`${path}/`) && file.path.endsWith('.incr.aof')),
  );
  const single = FILES(files, services).filter(({ path }) => !/\.\d+\.(?:base|incr)\.\w+$/.test(path));
  return [...folders, ...single];
};

const DUMPS: Omit<Dumps, 'fields'> = {
  family: 'redis',
  versionIn: (head) => /(?:redis|valkey)-ver.([\d.]+)/s.exec(head.toString('latin1'))?.[1],
  isFolder: (entries) => Iterator.from(entries).some(({ path }) => /^[^/]+\.(?:manifest|aof)$/.test(path)),
  inVolume: {
    at: '/data/dump.rdb',
    findBackups,
    isRead: (path, command) => appendOnlyIn(command) === (path.endsWith('.rdb') ? 'no' : 'yes'),
    put,
  },
};

async function put(
  volume: ServiceVolume,
  stored: DumpFromStore,
  readSettings: () => Promise<string>,
): Promise<Loaded> {
  const settings = await readSettings();
  const options = { ...fileNamesIn(settings), modules: modulesIn(settings), reads: formIn(settings) };
  const { keys, counted } = await (stored.kind === 'folder'
    ? loadAof(volume, stored.tar, stored.unpack, options)
    : loadRdb(volume, stored.stream, { ...options, isAof: /\.aof\b[^/]*$/i.test(stored.path) }));
  return { tables: 1, rows: keys, counted, warnings: [] };
}

const OF_BOTH = {
  programs: {
    servers: /\b(?:redis|valkey)-server\b/,
    clients: /redis-cli|valkey-cli/,
    copiers: /redis-cli\b.* --rdb/,
  },
  data: /^\/data\/?$|^\/bitnami\//,
  login: signInToRedis,
  count: COUNT_KEYS,
  readKeys,
  save,
} satisfies Partial<Database>;

/** Valkey also states the version of Redis that it is compatible with. */
const VALKEY_VERSION = /valkey-ver.(\d+\.\d+)/s;

const aloneOf = (name: 'valkey' | 'redis', usualImage: string): Alone => ({
  wrote: ({ kind, text }) =>
    (kind === 'rdb' || kind === 'aof') && VALKEY_VERSION.test(text.slice(0, 256)) === (name === 'valkey'),
  imageFor({ text }) {
    const [, valkey] = VALKEY_VERSION.exec(text.slice(0, 256)) ?? [];
    const [, redis] = /redis-ver.(\d+\.\d+)/s.exec(text.slice(0, 256)) ?? [];
    return valkey === undefined ? redis && `redis:${redis}` : `valkey/valkey:${valkey}`;
  },
  usualImage: () => usualImage,
  // Hosted services state such versions.
  unpublished: [
    [/^redis:6\.3$/, 'redis:6.2'],
    [/^redis:7\.1$/, 'redis:7.2'],
  ],
  // A server that reads the dump's own form spares the conversion into the other one.
  service: ({ kind, text }, image) =>
    /^(?:redis|valkey\/valkey):/.test(image)
      ? {
          command: [
            '--appendonly',
            kind === 'aof' || /aof-(?:base|preamble)\xc0\x01/.test(text) ? 'yes' : 'no',
          ],
        }
      : {},
  entry: (path) => ({ [name]: path }),
  findLacking: lackingIf(NEEDS_OTHER_SERVER),
  inDirectory: [/^[^/]+\.base\.rdb$/, /^[^/]+\.aof\.manifest$/],
});

const patternField = textField.describe('pattern of the RDB file, or of the AOF');

export const VALKEY = {
  ...OF_BOTH,
  name: 'Valkey',
  kind: 'valkey',
  images: /^valkey(?:-bundle)?$/,
  dumps: { ...DUMPS, fields: { valkey: patternField } },
  alone: aloneOf('valkey', 'valkey/valkey:8.1'),
} as const satisfies Database;

export const REDIS = {
  ...OF_BOTH,
  name: 'Redis',
  kind: 'redis',
  images: /^(?:redis|redis-stack|redis-stack-server)$/,
  dumps: { ...DUMPS, fields: { redis: patternField } },
  alone: aloneOf('redis', 'redis:8'),
} as const satisfies Database;
