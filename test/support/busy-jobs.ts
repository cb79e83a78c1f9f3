// Ways to back up a database while the drill writes to it. One drill tries several, each on a server of its own.
import { globSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect } from 'vitest';
import type { CheckResult } from '../../src/model/check.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { reasonsOf } from './findings.ts';
import type { createJobProject } from './job-project.ts';
import { MAIN } from './program.ts';

export interface Server {
  readonly service: object;
  readonly data: string;
  readonly seed?: object;
}

export interface Way {
  readonly server: Server;
  /** Lines of the job. `$c` is the container, `$v` its volume on the node, and `$o` a directory of the backup. */
  readonly job: string;
  /** The restore target, with a path relative to `$o`. */
  readonly restore: readonly [field: string, path: string];
  /** The codes of its faults and warnings, or the kinds of its checks that pass. */
  readonly sees: readonly string[];
}

const SQL = { sql: '../seed.sql' };
const POSTGRES: Server = {
  service: { image: 'postgres:17', environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'made-up' } },
  data: '/var/lib/postgresql/data',
  seed: SQL,
};
const MARIADB: Server = {
  service: {
    image: 'mariadb:11.8',
    environment: { MARIADB_ROOT_PASSWORD: 'made-up', MARIADB_DATABASE: 'shop' },
  },
  data: '/var/lib/mysql',
  seed: SQL,
};
const MYSQL: Server = {
  ...MARIADB,
  service: { image: 'mysql:9', environment: { MYSQL_ROOT_PASSWORD: 'made-up', MYSQL_DATABASE: 'shop' } },
};
const VALKEY: Server = {
  service: { image: 'valkey/valkey:8' },
  data: '/data',
  seed: { command: 'valkey-cli set order 1' },
};
const withSqlite = (mode: string): Server => ({
  service: {
    image: 'python:3.13-slim',
    init: true,
    command: [
      'python3',
      '-c',
      `import sqlite3, time; d = sqlite3.connect('/data/app.db'); d.execute('PRAGMA journal_mode = ${mode}'); d.execute('CREATE TABLE IF NOT EXISTS orders (id)'); d.execute('INSERT INTO orders SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM orders)'); d.commit(); time.sleep(9999)`,
    ],
  },
  data: '/data',
});

const PG_DUMP = 'docker exec $c pg_dump -U shop';
const ROOT = 'docker exec -i -e MYSQL_PWD=made-up $c';
export const TAR = 'tar -C $v -cf $o/db.tar . || [ $? = 1 ]';
const paused = (copy: string): string => `docker pause $c; ${copy}; docker unpause $c`;
/** The engine does not notice it. */
const signal = (name: string): string =>
  `for p in /proc/[0-9]*; do if [ $p/cwd -ef $v ]; then kill -${name} \${p#/proc/} || true; fi; done`;
const FILES = ['files', 'db.tar'] as const;

const dumpOfPostgres = (job: string, ...sees: string[]): Way => ({
  server: POSTGRES,
  job,
  restore: ['postgres', 'db.sql'],
  sees,
});
const dumpOfMariadb = (job: string, ...sees: string[]): Way => ({
  server: MARIADB,
  job,
  restore: ['mariadb', 'db.sql'],
  sees,
});
export const copyOf = (server: Server, job: string, ...sees: string[]): Way => ({
  server,
  job,
  restore: FILES,
  sees,
});

const COLD = ['no-live-copy', 'one-moment'];

export const WAYS = {
  'pg-dump': dumpOfPostgres(`${PG_DUMP} >$o/db.sql`, 'one-moment'),
  'pg-each-table': dumpOfPostgres(
    `for t in $(docker exec $c psql -U shop -Atc "SELECT relname FROM pg_stat_user_tables"); do ${PG_DUMP} -t $t; done >$o/db.sql`,
    'backup-inconsistent',
  ),
  'pg-one-table': dumpOfPostgres(`${PG_DUMP} -t orders >$o/db.sql`),
  'pg-unused-copy': dumpOfPostgres(`${TAR}; ${PG_DUMP} >$o/db.sql`, 'one-moment'),
  'pg-basebackup': copyOf(
    POSTGRES,
    'docker exec $c pg_basebackup -U shop -c fast -X fetch -Ft -D - >$o/db.tar',
    ...COLD,
  ),
  'pg-stopped': copyOf(
    POSTGRES,
    `docker kill -s TERM $c; timeout 8 docker wait $c; ${TAR}; docker start $c`,
    ...COLD,
  ),
  'pg-paused': copyOf(POSTGRES, paused(TAR), ...COLD),
  'pg-frozen': copyOf(POSTGRES, `${signal('STOP')}; ${TAR}; ${signal('CONT')}`, ...COLD),
  'pg-tar': copyOf(POSTGRES, TAR, 'live-copy'),

  'maria-dump': dumpOfMariadb(`${ROOT} mariadb-dump shop >$o/db.sql`, 'one-moment'),
  'maria-transaction': dumpOfMariadb(
    `${ROOT} mariadb-dump --single-transaction shop >$o/db.sql`,
    'one-moment',
  ),
  'maria-skip-locks': dumpOfMariadb(
    `${ROOT} mariadb-dump --skip-lock-tables shop >$o/db.sql`,
    'backup-inconsistent',
  ),
  'maria-each-table': dumpOfMariadb(
    `for t in $(${ROOT} mariadb -Ne 'SHOW TABLES' shop); do ${ROOT} mariadb-dump shop $t; done >$o/db.sql`,
    'backup-inconsistent',
  ),
  'maria-backup': {
    server: MARIADB,
    job: `${ROOT} mariadb-backup --backup --user=root --password=made-up --stream=xbstream >$o/full.xb`,
    restore: ['mariadb-backup', ''],
    sees: ['one-moment'],
  },
  'maria-locked': copyOf(
    MARIADB,
    `coproc ${ROOT} mariadb -Nn; echo 'FLUSH TABLES WITH READ LOCK; SELECT 1;' >&\${COPROC[1]}; read -r <&\${COPROC[0]}; ${TAR}; echo quit >&\${COPROC[1]}; wait`,
    ...COLD,
  ),
  'maria-tar': copyOf(MARIADB, TAR, 'live-copy'),
  'mysql-tar': copyOf(MYSQL, TAR, 'live-copy'),

  'rdb-copy': copyOf(VALKEY, `docker exec $c valkey-cli save; ${TAR}`),
  'sqlite-backup': copyOf(
    withSqlite('wal'),
    'mkdir -p $o/new; sqlite3 $v/app.db ".backup $o/new/app.db"; tar -C $o/new -cf $o/db.tar .',
  ),
  'sqlite-paused': copyOf(withSqlite('wal'), paused(TAR)),
  'sqlite-raw-wal': copyOf(withSqlite('wal'), TAR, 'open-file-copied'),
  'sqlite-raw': copyOf(withSqlite('delete'), TAR, 'open-file-copied'),
} satisfies Record<string, Way>;

type Project = Awaited<ReturnType<typeof createJobProject>>;

/** @param ways by the name of the service @param fields further fields of the drill file */
export async function drillWays(
  { home, write }: Project,
  name: string,
  ways: Readonly<Record<string, Way>>,
  fields: object = {},
): Promise<Report> {
  const map = <T>(make: (service: string, way: Way) => T): T[] =>
    Object.entries(ways).map(([service, way]) => make(service, way));
  await write('seed.sql', 'CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2);');
  await write(`${name}.yml`, {
    ...(!('stack' in fields) && { name: 'shop' }),
    services: Object.fromEntries(
      map((one, { server }) => [one, { ...server.service, volumes: [`${one}-data:${server.data}`] }]),
    ),
    volumes: Object.fromEntries(map((one) => [`${one}-data`, {}])),
  });
  const lines = map(
    (one, { job }) =>
      `c=shop-${one}-1 o=/srv/backups/${one} v=$(docker volume inspect -f '{{.Mountpoint}}' shop_${one}-data); mkdir -p $o\n${job}\n`,
  );
  await write(`${name}.sh`, `#!/bin/bash\nset -e\n${lines.join('')}`);
  const file = await write(`drills/${name}.drill.yml`, {
    compose: `../${name}.yml`,
    seed: map((one, { server }) => (server.seed ? [{ in: one, ...server.seed }] : [])).flat(),
    backup: { run: `../${name}.sh` },
    from: { directory: '/srv/backups' },
    restore: Object.fromEntries(
      map((one, { restore: [field, path] }) => [
        field === 'files' ? `${one}-data` : one,
        { [field]: join('/', one, path) },
      ]),
    ),
    ...fields,
  });
  const { all } = await execa(process.execPath, [MAIN, 'run', file], { cwd: home, reject: false, all: true });
  // A failure other than the total loss adds its name.
  const [report] = globSync(`reports/latest/${name}{,.*}/report.json`, { cwd: home });
  if (report === undefined) throw new Error(all);
  return JSON.parse(await readFile(join(home, report), 'utf8')) as Report;
}

/** Returns what the drill has said of one service, as `Way.sees` has it. */
export function seenOf({ checks }: { readonly checks: readonly CheckResult[] }, service: string): string[] {
  const own = checks.filter(
    ({ kind, subject = '' }) =>
      (kind === 'one-moment' || kind === 'no-live-copy') &&
      [service, `${service}-data/app.db`].includes(subject),
  );
  const codes = own.flatMap((check) =>
    reasonsOf(check)
      .filter(({ is }) => is !== 'not-checked')
      .map(({ code }) => code),
  );
  return codes.length > 0
    ? codes.slice(0, 1)
    : own.flatMap(({ kind = '', result }) => (result === 'pass' ? kind : []));
}

export const pickWays = (...names: (keyof typeof WAYS)[]): Record<string, Way> =>
  Object.fromEntries(names.map((name) => [name, WAYS[name]]));

/** Expects of each service what its way sees, and that the comparison with the baseline finds nothing. */
export function expectWays(report: Report, ways: Readonly<Record<string, Way>>): void {
  const entries = Object.entries(ways);
  expect(Object.fromEntries(entries.map(([name]) => [name, seenOf(report, name)])), report.reason).toEqual(
    Object.fromEntries(entries.map(([name, { sees }]) => [name, sees])),
  );
  expect(
    report.checks.filter(({ kind, result }) => kind?.startsWith('baseline-') && result === 'fail'),
  ).toEqual([]);
}
