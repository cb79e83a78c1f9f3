// A database server of this machine as production: the manifest counts it while other sessions hold locks.
import { once } from 'node:events';
import { expect } from 'vitest';
import type { LiveServer, LiveTable } from '../../src/databases/common/live-count.ts';
import { sqlServerOf } from '../../src/databases/recognise.ts';
import { monotonic } from '../../src/support/clock.ts';
import { LocalDatabase } from './local-database.ts';

const CLIENTS = {
  postgres: ['psql', '-XAtq', 'shop'],
  mariadb: ['mariadb', '-N', '--default-character-set=utf8mb4', 'shop'],
};

export interface OtherSession extends Disposable {
  /** Returns when the server has answered. @throws with the server's error */
  run(statements: string): Promise<void>;
}

interface CountOptions {
  /** In seconds. */
  readonly budget?: number;
  /** Is called before the manifest's client gets this input. */
  readonly onStatement?: (sql: string) => void;
  /** Changes that input. */
  readonly rewrite?: (sql: string) => string;
  /** Replaces the environment of the server's container, which names the account. */
  readonly env?: Readonly<Record<string, string>> | undefined;
}

export class LiveDatabase implements AsyncDisposable {
  readonly #local: LocalDatabase;

  private constructor(local: LocalDatabase) {
    this.#local = local;
  }

  static async start(...server: Parameters<typeof LocalDatabase.start>): Promise<LiveDatabase> {
    return new LiveDatabase(await LocalDatabase.start(...server));
  }

  get service(): LocalDatabase['service'] {
    return this.#local.service;
  }

  /** Returns the rows. The statements have to succeed. */
  run(statements: string): string {
    const { stdout, stderr } = this.#local.byHand(CLIENTS[this.#local.kind], statements);
    expect(stderr).toBe('');
    return String(stdout).trim();
  }

  /** Returns a session that has run these statements, and keeps their locks until it is disposed. */
  async hold(statements: string): Promise<OtherSession> {
    const { running, echo } = await sqlServerOf(this.#local.kind).startClient(this.service);
    const ended = running.exitCode().then(() => Promise.reject(new Error(running.stderr())));
    ended.catch(() => undefined);
    const run = async (sql: string): Promise<void> => {
      running.io.write(`${sql}\n${echo('done')}\n`);
      await Promise.race([once(running.io, 'data'), ended]);
    };
    await run(statements);
    return { run, [Symbol.dispose]: () => void running.io.end() };
  }

  async count({ budget = 60, onStatement, rewrite = String, env }: CountOptions = {}): Promise<LiveServer> {
    const usual = this.#local.env;
    this.#local.env = env ?? usual;
    using _account = { [Symbol.dispose]: () => (this.#local.env = usual) };
    // As in production, the container's environment names the account.
    const { user: _, ...service } = this.service;
    const { containers } = (await service.swarm.taskContainer(service.service)).node.engine;
    const startProcess = containers.startProcess.bind(containers);
    containers.startProcess = async (...args) => {
      const running = await startProcess(...args);
      const write = running.io.write.bind(running.io);
      running.io.write = (sql: string) => (onStatement?.(sql), write(rewrite(sql)));
      return running;
    };
    const limits = { deadline: monotonic() + budget, signal: new AbortController().signal };
    return await sqlServerOf(this.#local.kind).countLive(service, limits);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#local[Symbol.asyncDispose]();
  }
}

/** Returns `count` statements, one on each line. */
export const times = (count: number, statement: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => statement(n)).join('\n');

/**
 * 150 views, of which only the last uses `orders`. A statement that reads them all holds `users` for a while before it asks for `orders`.
 * A migration that has `orders` and asks for `users` in that time has waited longer, so the server ends the migration to resolve the deadlock.
 */
export function viewsThatInviteDeadlock(): string {
  const columns = Array.from({ length: 100 }, (_, n) => `users.id + ${n} AS c${n}`).join(', ');
  const views = times(149, (n) => `CREATE VIEW v${n} AS SELECT ${columns} FROM users;`);
  return `${views}\nCREATE VIEW w AS SELECT users.id FROM users JOIN orders USING (id);`;
}

/** Returns an `onStatement` that acts once, before the second statement that matches. */
export function onSecond(pattern: RegExp, act: () => unknown): (sql: string) => void {
  let seen = 0;
  return (sql) => {
    if (pattern.test(sql) && ++seen === 2) act();
  };
}

/** By name, without the schema `public`. */
export const tablesOf = ({ databases }: LiveServer): Record<string, Omit<LiveTable, 'name'>> =>
  Object.fromEntries(
    databases.flatMap(({ tables }) =>
      tables.map(({ name, ...table }) => [name.replace(/^public\./, ''), table]),
    ),
  );
