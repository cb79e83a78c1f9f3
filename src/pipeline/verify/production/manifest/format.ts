// The manifest: what one Docker engine in production held just before its backup. It is a gzipped JSON array with one element per line,
// so that `jq` can read it and a drill can stream it. The order is the header, then records, then the end. Files follow their mount.
import { z } from 'zod';
import { OLDER_MANIFEST_FORMATS } from '../../../../formats/manifest.ts';
import type { Access } from '../../../../model/access.ts';
import { count, type Fact } from '../../../../model/fact.ts';

/** Raise it for a change that a reader of this format would misread. */
export const FORMAT = 2;

const time = z.iso.datetime();
/** Why something could not be read, or only in part. It contains no value and no name below a top directory. */
const unknown = z.string().optional();

export const Header = z.object({
  'swarm-drill-manifest': z.literal([...OLDER_MANIFEST_FORMATS, FORMAT]),
  version: z.string(),
  startedAt: time,
  /** The host name of the engine. */
  node: z.string(),
  /** The host names of all active nodes, if this is the manager of a swarm. */
  swarmNodes: z.array(z.string()).optional(),
});
export type Header = Fact<typeof Header>;

/** A Compose project or a stack, and a service by its name in the compose file. */
const ServiceName = z.object({ project: z.string(), service: z.string() });
export type ServiceName = Fact<typeof ServiceName>;

const ServiceRecord = z.object({
  record: z.literal('service'),
  ...ServiceName.shape,
  image: z.string(),
  imageId: z.string(),
  /** The registry digests of the image: `sha256:…`. */
  digests: z.array(z.string()),
  isRunning: z.boolean(),
});
export type ServiceRecord = Fact<typeof ServiceRecord>;

const MountRecord = z.object({
  record: z.literal('mount'),
  kind: z.enum(['volume', 'anonymous', 'bind']),
  /** The name of the volume, or the path on the host. It is unique in a manifest. */
  source: z.string(),
  /** The services that can write to it, with its path in their containers. */
  uses: z.array(ServiceName.extend({ path: z.string() })),
  /** When its listing began. */
  listedAt: time,
});
export type MountRecord = Fact<typeof MountRecord>;

/**
 * A regular file, a directory or a symlink. The path is relative to the mount, and empty for the mount itself. `bytes` is null for a
 * directory, and the length of the target for a symlink. `mtime` is in whole seconds since 1970. A symlink's own access means nothing, so
 * it has `SYMLINK` in its place.
 */
export type FileEntry = readonly [
  path: string,
  bytes: number | null,
  mtime: number,
  access?: Access | typeof SYMLINK | undefined,
];

export const SYMLINK = 'symlink';

/** Follows the last file of a mount. */
const MountEnd = z.object({
  record: z.literal('mount-end'),
  files: count,
  bytes: count,
  /** SHA-256 of a sample of the files, or of a symlink's target and a newline. Each had its listed size and time before and after it was read. */
  hashes: z.array(z.tuple([z.string(), z.string()])),
  /** The same for short files, which may be a password: only the first two digits, which one in 256 guesses has. */
  checksums: z.array(z.tuple([z.string(), z.string()])).optional(),
  /** Secret files, which get no hash, that have a byte other than null. */
  nonZero: z.array(z.string()).optional(),
  unknown,
});
export type MountEnd = Fact<typeof MountEnd>;

const Table = z.object({
  /** With its schema, if the database has schemas: `public.orders`. */
  name: z.string(),
  /** Null if it could be neither counted nor estimated. */
  rows: count.nullable(),
  /** Why `rows` is an estimate. */
  estimated: z.string().optional(),
  /** About how many rows were ever deleted from it, if the database knows. */
  deleted: count.optional(),
  /** Set if a crash empties it: only a dump contains its rows. */
  isVolatile: z.literal(true).optional(),
});
export type Table = Fact<typeof Table>;

const Database = z.object({ name: z.string(), tables: z.array(Table), unknown });
export type Database = Fact<typeof Database>;

/** As in `databases/common/definition.ts`. */
const Definition = z.object({
  database: z.string(),
  label: z.string(),
  object: z.string(),
  hash: z.string(),
});

const ServerRecord = z.object({
  record: z.literal('server'),
  ...ServiceName.shape,
  /** The name of the product, as in `databases/all.ts`. */
  product: z.string(),
  countedAt: time,
  /** The database that its image created. */
  defaultDatabase: z.string().optional(),
  /** A data store without SQL has one, with an empty name. */
  databases: z.array(Database),
  /** Absent unless all of them could be read. */
  definitions: z.array(Definition).optional(),
  unknown,
});
export type ServerRecord = Fact<typeof ServerRecord>;

// oxlint-disable-next-line swarm-drill/no-database-name -- a tag of the file format
export const SQLITE_RECORD = 'sqlite';

/** The suffix of a file that belongs to the SQLite database next to it. */
export const SQLITE_LOG = /-(?:wal|shm|journal)$/;

const SqliteRecord = z.object({
  record: z.literal(SQLITE_RECORD),
  /** The `source` of its mount. */
  mount: z.string(),
  /** Relative to the mount. */
  path: z.string(),
  countedAt: time,
  /** The size of its write-ahead log. */
  walBytes: count.optional(),
  tables: z.array(Table),
  unknown,
});
export type SqliteRecord = Fact<typeof SqliteRecord>;

/** A manifest without it is truncated. */
const End = z.object({ record: z.literal('end'), endedAt: time });

export const ManifestRecord = z.discriminatedUnion('record', [
  ServiceRecord,
  MountRecord,
  MountEnd,
  ServerRecord,
  SqliteRecord,
  End,
]);
export type ManifestRecord = Fact<typeof ManifestRecord>;

export type Mount = Omit<MountRecord, 'record'> & Omit<MountEnd, 'record'>;

/** A complete manifest. Its files are not in memory. */
export interface Manifest extends Header {
  readonly endedAt: string;
  readonly services: readonly ServiceRecord[];
  readonly mounts: readonly Mount[];
  readonly servers: readonly ServerRecord[];
  readonly sqlite: readonly SqliteRecord[];
  /** Streams the files, directories and symlinks of a mount, in batches. */
  entries(mount: Mount): AsyncIterable<readonly FileEntry[]>;
}
