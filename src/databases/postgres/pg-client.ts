// Connects a `pg` client to a server in the lab, without opening a local port.
import type { Duplex } from 'node:stream';
import { knowSecrets } from '../../support/redaction/names.ts';
import type { PgClient, PgOptions, SqlAccount } from '../sql-server.ts';
import { findServer, readPassword } from './server.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { seconds } from '../../support/clock.ts';

const DEFAULT_PORT = 5432;
const CONNECT_TIMEOUT = seconds(30);

export async function connectPg(
  account: SqlAccount,
  dial: (port: number) => Promise<Duplex>,
  { user = account.user, database = account.database, password }: PgOptions,
): Promise<PgClient> {
  const [{ Client }, server] = await Promise.all([import('pg'), findServer(account)]);
  const port = server.environment.find((setting) => setting.startsWith('PGPORT='))?.split('=')[1];
  const socket = asUnconnectedSocket(await dial(Number(port ?? DEFAULT_PORT)));
  const client = new Client({
    user,
    database,
    // With a function, pg never falls back to this machine's PGPASSWORD or ~/.pgpass.
    async password() {
      const secret = password ?? (await readPassword(server));
      knowSecrets([secret]);
      return secret;
    },
    ssl: false,
    connectionTimeoutMillis: scaled(CONNECT_TIMEOUT) * 1000,
    stream: () => socket,
  });
  // The disaster breaks idle connections. The next query reports that.
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** Adds the methods of `net.Socket` that pg calls. */
const asUnconnectedSocket = (stream: Duplex): Duplex =>
  Object.assign(stream, {
    allowHalfOpen: false,
    setNoDelay: () => stream,
    connect: () => setImmediate(() => stream.emit('connect')),
  });
