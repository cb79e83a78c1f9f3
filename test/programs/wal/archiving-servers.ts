// Real Postgres servers of this machine that archive their WAL into one directory: production, and the copies that people restore from it.
import { existsSync, realpathSync } from 'node:fs';
import { appendFile, chown, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa, execaSync } from 'execa';
import { replayWal } from '../../../src/databases/postgres/physical/replay-wal.ts';
import type { Restoring } from '../../../src/databases/tool.ts';
import { waitUntil } from '../../../src/support/poll.ts';

/** No server runs as root. */
const NOBODY = 65_534;

/** Each server is named after its data directory, and only one runs at a time. */
export class ArchivingServers implements AsyncDisposable {
  /** Where the replay expects the WAL. */
  readonly archive: string;
  readonly #directory: string;
  readonly #programs = dirname(realpathSync(execaSync('which', ['postgres']).stdout));

  private constructor(directory: string) {
    this.#directory = directory;
    this.archive = join(directory, '.swarm-drill/wal');
  }

  /** Makes `production`, whose table `orders` has 10 rows, and the base backup `base`, in which that table is empty. */
  static async open(): Promise<ArchivingServers> {
    const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-wal-'));
    await chown(directory, NOBODY, NOBODY);
    const servers = new ArchivingServers(directory);
    await servers.sh(`mkdir -p ${servers.archive}; initdb production -A trust --no-sync --wal-segsize=1`);
    await servers.configure(
      'production',
      `listen_addresses = ''
       unix_socket_directories = '${directory}'
       fsync = off
       archive_mode = on
       archive_command = 'test ! -f ${servers.archive}/%f && cp %p ${servers.archive}/%f'`,
    );
    await servers.whileRunning('production', async () => {
      await servers.sql('CREATE TABLE orders (id int)');
      await servers.backUp('base');
      await servers.addOrders(10);
    });
    return servers;
  }

  async sh(script: string, env: object = {}): Promise<string> {
    const directory = this.#directory;
    const own = { PATH: `${this.#programs}:/usr/bin:/bin`, PGHOST: directory, BACKUP: directory };
    const options = { cwd: directory, uid: NOBODY, gid: NOBODY, env: { ...own, ...env }, extendEnv: false };
    return (await execa('sh', ['-c', script], options)).stdout;
  }

  configure = (server: string, settings: string): Promise<void> =>
    appendFile(join(this.#directory, server, 'postgresql.conf'), `${settings}\n`);

  sql = (statement: string): Promise<string> => this.sh('psql -XAtq postgres -c "$SQL"', { SQL: statement });

  addOrders = (rows: number): Promise<string> =>
    this.sql(`INSERT INTO orders SELECT generate_series(1, ${rows})`);

  backUp = (name: string): Promise<string> => this.sh(`pg_basebackup -D ${name} -c fast -X none --no-sync`);

  archived = (): Promise<string[]> => readdir(this.archive);

  /** The server archives all its WAL when it stops. */
  async whileRunning<T>(server: string, work: () => Promise<T>): Promise<T> {
    await this.sh(`pg_ctl -D ${server} -l ${server}.log -w start >/dev/null`);
    try {
      return await work();
    } finally {
      await this.sh(`pg_ctl -D ${server} -w stop`);
    }
  }

  /** Restores `base` as the Postgres manual says, with production's archive settings. */
  async restoreByHand(
    server: string,
    work: () => Promise<unknown>,
    { settings = '', isStandby = false } = {},
  ): Promise<void> {
    await this.sh(`cp -a base ${server} && touch ${server}/${isStandby ? 'standby' : 'recovery'}.signal`);
    const recovery = `restore_command = 'cp ${this.archive}/%f %p'\nrecovery_target_action = promote`;
    await this.configure(server, `${recovery}\n${settings}`);
    await this.whileRunning(server, async () => {
      if (isStandby) await this.sh(`pg_ctl -D ${server} -w promote`);
      await waitUntil('the promotion', async () =>
        (await this.sql('SELECT pg_is_in_recovery()')) === 'f' ? { done: true } : { notYet: 'it recovers' },
      );
      await work();
    });
  }

  /** Has swarm-drill replay the archive on a copy of `base`. */
  async replay(server: string, { timeline }: { readonly timeline?: number } = {}): Promise<void> {
    await this.sh(`rm -rf ./${server} && cp -a base ${server}`);
    const run: Restoring['run'] = ({ command, env }) => this.sh(command as string, env);
    await replayWal({ run, timeline } as Restoring, {
      path: join(this.#directory, server),
      owner: String(NOBODY),
    });
  }

  /** Returns how many orders such a replay restores. */
  async restoreOrders(options: { readonly timeline?: number } = {}): Promise<number> {
    await this.replay('counted', options);
    return this.#countOrders('counted');
  }

  /** Starts the server without archiving. */
  async #countOrders(server: string): Promise<number> {
    await this.configure(server, 'archive_mode = off');
    return Number(await this.whileRunning(server, () => this.sql('SELECT count(*) FROM orders')));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of await readdir(this.#directory))
      if (existsSync(join(this.#directory, name, 'postmaster.pid')))
        await this.sh(`pg_ctl -D ${name} -m immediate stop || true`);
    await rm(this.#directory, { recursive: true, force: true });
  }
}
