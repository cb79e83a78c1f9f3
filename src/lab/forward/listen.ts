// A port of this machine, on 127.0.0.1 only, whose connections go on into the lab. It serves only root and the user who opened it.
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { findSocketOwner, NO_ENDPOINT } from './socket-owner.ts';

export const LOCAL = '127.0.0.1';

export const SERVES_EVERYONE =
  "This platform does not tell which user connects to a port, so other users of this machine can reach the lab's services while the ports are open.";

export interface Listener extends Disposable {
  readonly port: number;
  /** The platform can't tell who connects. */
  readonly servesEveryone: boolean;
}

/**
 * @param usual is taken if it is free, and this user may have it; else any port is
 * @param dial connects to the server; the client is turned away if it rejects
 * @param onRefused gets the id of the user who was turned away, if it is known
 */
export async function listen(
  usual: number,
  dial: () => Promise<Duplex>,
  onRefused?: (uid: number | undefined) => void,
): Promise<Listener> {
  const clients = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    clients.add(client);
    client.on('error', () => undefined).once('close', () => clients.delete(client));
    serve(client).catch(() => client.destroy());
  });
  let servesEveryone = false;
  async function serve(client: Socket): Promise<void> {
    const { remoteAddress: address = '', remotePort = 0, localPort = 0 } = client;
    const uid = await findSocketOwner({ address, port: remotePort }, { address: LOCAL, port: localPort });
    if (servesEveryone || isServed(uid)) return join(client, await dial());
    client.destroy();
    onRefused?.(uid);
  }
  await once(server.listen(usual, LOCAL), 'listening').catch(() =>
    once(server.listen(0, LOCAL), 'listening'),
  );
  const { port } = server.address() as AddressInfo;
  servesEveryone = (await findSocketOwner({ address: LOCAL, port }, NO_ENDPOINT)) === undefined;
  return {
    port,
    servesEveryone,
    [Symbol.dispose]() {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}

/** Under `sudo`, the browser still belongs to the user who typed the command. */
const isServed = (uid: number | undefined): boolean =>
  uid !== undefined && (uid === 0 || uid === process.geteuid?.() || String(uid) === process.env['SUDO_UID']);

function join(client: Socket, far: Duplex): void {
  if (client.destroyed) return void far.destroy();
  // After a proper end, what the client has sent may still be on its way.
  client.once('close', () => (client.readableEnded && client.writableFinished ? undefined : far.destroy()));
  far.once('error', () => client.destroy());
  client.pipe(far).pipe(client);
}
