// For each server: how to fill it, how its own tools write each format, and how a person loads that by hand.
import { mariadbImage, mysqlImage, postgresImage, valkeyImage } from '../../src/lab/image/recipes.ts';
import type { StandInImage } from '../../test/support/image-archive.ts';
import { IMAGES } from '../../test/stores/support/servers.ts';

/** Each is a script for the container. */
export interface Format {
  /** Prints the dump; a directory as a tar. */
  readonly write: string;
  /** Reads the same from its input. */
  readonly load: string;
  readonly isDirectory?: true;
}

export interface Server {
  readonly image: StandInImage;
  /** Whether the lab has no substitute, so that the drill needs the image as an archive. */
  readonly needsArchive?: true;
  /** What `docker run` gets after the image. */
  readonly command?: string;
  readonly isReady: string;
  /** Adds `$ROWS` rows of about 200 bytes. */
  readonly fill: string;
  /** By the name of the file. */
  readonly formats: Readonly<Record<string, Format>>;
}

const PSQL = 'psql -q -U postgres -v ON_ERROR_STOP=1';
const PG_DUMP = 'pg_dump -U postgres';
const PG_RESTORE = 'pg_restore -U postgres -d postgres';

const POSTGRES: Server = {
  image: { names: ['postgres:17'], base: postgresImage, volumes: ['/var/lib/postgresql/data'] },
  isReady: 'pg_isready -q -h 127.0.0.1',
  fill: `${PSQL} -c "CREATE TABLE orders AS SELECT n AS id, repeat(md5(n::text), 6) AS note FROM generate_series(1, $ROWS) n" -c "ALTER TABLE orders ADD PRIMARY KEY (id)"`,
  formats: {
    'postgres.sql': { write: PG_DUMP, load: PSQL },
    'postgres-packed.sql.gz': { write: `${PG_DUMP} --compress=1`, load: `gunzip | ${PSQL}` },
    'postgres-inserts.sql': { write: `${PG_DUMP} --rows-per-insert=1000`, load: PSQL },
    'postgres-cluster.sql': {
      write: 'pg_dumpall -U postgres',
      // The role postgres exists already.
      load: 'psql -q -U postgres',
    },
    'postgres-custom.dump': { write: `${PG_DUMP} --format=custom --compress=1`, load: PG_RESTORE },
    'postgres-archive.tar': { write: `${PG_DUMP} --format=tar`, load: PG_RESTORE },
    'postgres-directory': {
      write: `${PG_DUMP} --format=directory --compress=1 --file=/tmp/dump; tar -cC /tmp/dump .`,
      load: `mkdir /tmp/dump; tar -xC /tmp/dump; ${PG_RESTORE} /tmp/dump`,
      isDirectory: true,
    },
  },
};

function ofMysqlFamily(client: string, dumper: string, image: StandInImage): Server {
  return {
    image,
    isReady: `${client} -h 127.0.0.1 -e 'SELECT 1'`,
    fill: `${client} shop -e 'CREATE TABLE orders (id int PRIMARY KEY, note text)'
      seq "$ROWS" | sed "s/.*/(&,repeat(hex(& * 2654435761),14))/" | paste -sd "$(printf ',%.0s' $(seq 9999))\\n" |
        sed 's/.*/INSERT INTO orders VALUES &;/' | ${client} shop`,
    formats: { [`${client}.sql`]: { write: `${dumper} shop`, load: `${client} shop` } },
  };
}

const VALKEY_READY = '[ "$(valkey-cli ping)" = PONG ]';
const startValkey = (options: string): string =>
  `valkey-server --daemonize yes --dir /data ${options}; until ${VALKEY_READY}; do sleep 0.1; done`;

const VALKEY: Server = {
  image: { names: ['valkey/valkey:8.1'], base: valkeyImage, volumes: ['/data'] },
  // It reads its files when it starts.
  command: 'sleep infinity',
  isReady: 'true',
  fill: `${startValkey('--save "" --appendonly yes --auto-aof-rewrite-percentage 0')}
    head -c $((ROWS * 135)) /dev/urandom | base64 -w 180 | nl -w 1 -s ' ' | sed 's/^/SET order:/' | valkey-cli --pipe`,
  formats: {
    'valkey.rdb': {
      write: 'valkey-cli save >&2; cat /data/dump.rdb',
      load: `cat >/data/dump.rdb; ${startValkey('')}`,
    },
    appendonlydir: {
      write: 'tar -cC /data/appendonlydir .',
      load: `mkdir /data/appendonlydir; tar -xC /data/appendonlydir; ${startValkey('--appendonly yes')}`,
      isDirectory: true,
    },
  },
};

const MONGODB: Server = {
  image: IMAGES.mongo,
  needsArchive: true,
  isReady: 'mongosh --quiet --eval 1',
  fill: `head -c $((ROWS * 126)) /dev/urandom | base64 -w 168 | nl -w 1 | mongoimport --quiet -d shop -c orders --type tsv --fields _id,note`,
  formats: {
    'mongo.archive': { write: 'mongodump --quiet --archive', load: 'mongorestore --quiet --archive' },
    'mongo-directory': {
      write: 'mongodump --quiet --out /tmp/dump; tar -cC /tmp/dump .',
      load: 'mkdir /tmp/dump; tar -xC /tmp/dump; mongorestore --quiet /tmp/dump',
      isDirectory: true,
    },
  },
};

const SQLITE: Server = {
  image: {
    names: ['sqlite:3'],
    base: { role: 'sqlite', registry: { base: 'debian:trixie-slim' }, debian: { packages: ['sqlite3'] } },
    volumes: ['/data'],
  },
  command: 'sleep infinity',
  isReady: 'true',
  fill: `sqlite3 /data/db "CREATE TABLE orders (id INTEGER PRIMARY KEY, note TEXT); INSERT INTO orders SELECT value, hex(randomblob(90)) FROM generate_series(1, $ROWS)"`,
  formats: {
    'sqlite-file.db': { write: 'cat /data/db', load: 'cat >/tmp/db; sqlite3 /data/db ".restore /tmp/db"' },
    'sqlite-statements.sql': { write: 'sqlite3 /data/db .dump', load: 'sqlite3 -bail /data/db' },
  },
};

export const SERVERS: readonly Server[] = [
  POSTGRES,
  SQLITE,
  VALKEY,
  ofMysqlFamily('mariadb', 'mariadb-dump', { names: ['mariadb:11.8'], base: mariadbImage }),
  ofMysqlFamily('mysql', 'mysqldump', { names: ['mysql:8.4'], base: mysqlImage }),
  MONGODB,
];
