// Runs a backup and its restore with real programs, and lets every kind of drill compare the same states.
import { spawnSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Aspect } from '../../../src/model/aspect.ts';
import type { CheckResult } from '../../../src/model/check.ts';
import { LocalDatabase, type LocalKind } from '../../support/local-database.ts';
import { beginJobDrill, beginTypeScriptDrill, type Targets } from './drills.ts';
import { openSession } from './local-session.ts';

/** `files` includes SQLite. */
export type DataKind = LocalKind | 'files';

/**
 * The scripts run in bash, end at the first error, and share a working directory. With a server, they run beside it, and its clients sign in
 * as the superuser. Otherwise they run as root, and each volume is a directory there. `sql` reads statements for the database `shop`, or
 * for `data/app.db`.
 */
export interface RoundTrip {
  readonly seed: string;
  /** Runs between the job drill's two readings of the baseline. Afterwards the volumes and the server are as new. */
  readonly backup: string;
  readonly restore: string;
  /** Default: `data`, and none with a server. */
  readonly volumes?: readonly string[];
  /** The variables of the service `web`, which may name accounts. */
  readonly environment?: Readonly<Record<string, string>>;
  /** `restore` of the job drill's file. Default: one target for the server, or for each volume. */
  readonly targets?: Targets;
  readonly loses?: readonly Aspect[];
}

/** `strict` is the TypeScript drill with the policy of built-in drills. */
export const DRILLS = ['job', 'typescript', 'strict'] as const;
export type Drill = (typeof DRILLS)[number];

/** Returns the lines of a script that run these statements. */
export const sql = (statements: string): string => `\nsql <<'END_OF_SQL'\n${statements}\nEND_OF_SQL\n`;

const FUNCTIONS: Readonly<Record<DataKind, string>> = {
  files: 'sql() { sqlite3 -bail data/app.db; }',
  postgres: 'sql() { psql -Xq -v ON_ERROR_STOP=1 "${1:-shop}"; }',
  // Debian's settings name the socket of another server.
  mariadb: `mariadb() { command mariadb --no-defaults --user=root --default-character-set=utf8mb4 "$@"; }
    mariadb-dump() { command mariadb-dump --no-defaults --user=root "$@"; }
    sql() { mariadb --comments "\${1:-shop}"; }`,
};

/** Leaves what the image creates: the superuser, and the empty database `shop`. */
const RESET: Readonly<Record<LocalKind, string>> = {
  postgres: String.raw`sql postgres <<'END'
    SELECT format('DROP DATABASE %I (FORCE)', datname) FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1') \gexec
    SELECT format('DROP ROLE %I', rolname) FROM pg_roles WHERE oid >= 16384 \gexec
    ALTER ROLE owner PASSWORD NULL; ALTER ROLE owner RESET ALL; CREATE DATABASE shop;${'\nEND'}`,
  mariadb: `mariadb -Nr <<'END' | mariadb
    SELECT 'SET foreign_key_checks = 0;';
    SELECT concat('DROP DATABASE ', sys.quote_identifier(schema_name), ';') FROM information_schema.schemata
      WHERE schema_name NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema');
    SELECT IF(is_role = 'Y', concat('DROP ROLE ', quote(user), ';'), concat('DROP USER ', quote(user), '@', quote(host), ';'))
      FROM mysql.user WHERE user NOT IN ('root', 'mariadb.sys', 'PUBLIC');
    SELECT 'CREATE DATABASE shop;';\nEND`,
};

export class Host implements AsyncDisposable {
  readonly #server: LocalDatabase | undefined;

  private constructor(server: LocalDatabase | undefined) {
    this.#server = server;
  }

  /** Starts the server, which then serves one round trip after the other. */
  static async start(kind: DataKind): Promise<Host> {
    return new Host(kind === 'files' ? undefined : await LocalDatabase.start(kind));
  }

  /** Returns the results of the data checks of each drill. @throws if a script fails */
  async drill(trip: RoundTrip): Promise<Record<Drill, CheckResult[]>> {
    const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-conformance-'));
    try {
      // A server's clients run as nobody.
      await chmod(directory, 0o777);
      return await this.#drillIn(directory, trip);
    } finally {
      await rm(directory, { recursive: true });
    }
  }

  async #drillIn(directory: string, trip: RoundTrip): Promise<Record<Drill, CheckResult[]>> {
    const server = this.#server;
    const { volumes = server ? [] : ['data'], environment = {}, loses = [] } = trip;
    const stack = { directory, volumes, environment, server };

    await this.#runOnNew(directory, volumes, trip.seed);
    const seeded = await openSession(stack);
    const targets = trip.targets ?? this.#usualTargets(volumes);
    const afterJob = await beginJobDrill(seeded, targets, loses, join(directory, 'snapshots'));
    const verify = await beginTypeScriptDrill(seeded, volumes, loses);

    await this.#run(directory, trip.backup);
    const verifyJob = await afterJob();

    await this.#runOnNew(directory, volumes, trip.restore);
    const restored = await openSession(stack);
    const [job, typescript, strict] = await Promise.all([
      verifyJob(restored),
      verify.typescript(restored),
      verify.strict(restored),
    ]);
    return { job, typescript, strict };
  }

  #usualTargets(volumes: readonly string[]): Targets {
    const kind = this.#server?.kind;
    return {
      ...Object.fromEntries(volumes.map((name) => [name, { files: `/${name}.tar` }])),
      ...(kind && { db: kind === 'postgres' ? { postgres: '/shop.sql' } : { mariadb: '/shop.sql' } }),
    };
  }

  /** Runs a script with empty volumes and a server as its image sets it up. */
  async #runOnNew(directory: string, volumes: readonly string[], script: string): Promise<void> {
    for (const name of volumes) {
      await rm(join(directory, name), { recursive: true, force: true });
      await mkdir(join(directory, name), { mode: 0o755 });
    }
    await this.#run(directory, `${this.#server ? RESET[this.#server.kind] : ''}\n${script}`);
  }

  async #run(directory: string, script: string): Promise<void> {
    const server = this.#server;
    const file = join(directory, 'script.sh');
    await writeFile(file, `cd '${directory}'; umask 022\n${FUNCTIONS[server?.kind ?? 'files']}\n${script}\n`);
    const args = ['-euo', 'pipefail', file];
    const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin`, LC_ALL: 'C.UTF-8' };
    const { status, stderr } = server?.byHand(['bash', ...args]) ?? spawnSync('bash', args, { env });
    if (status !== 0) throw new Error(`the script exited with code ${status}: ${String(stderr)}\n${script}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server?.[Symbol.asyncDispose]();
  }
}

/** Judges as a drill does. Without a check that passes, nothing is proven. */
export function resultOf(checks: readonly CheckResult[]): CheckResult['result'] {
  if (checks.some(({ result }) => result === 'fail')) return 'fail';
  const isOpen = checks.some(({ result, required }) => required && result === 'unproven');
  return isOpen || !checks.some(({ result }) => result === 'pass') ? 'unproven' : 'pass';
}
