// A port of this machine, on 127.0.0.1 only, whose connections go on into the lab.
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';

export const LOCAL = '127.0.0.1';

export interface Listener extends Disposable {
  readonly port: number;
}

/**
 * @param usual is taken if it is free, and this user may have it; else any port is
 * @param dial connects to the server; the client is turned away if it rejects
 */
export async function listen(usual: number, dial: () => Promise<Duplex>): Promise<Listener> {
  const clients = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (client) => {
    clients.add(client);
    client.on('error', () => undefined).once('close', () => clients.delete(client));
    dial().then(
      (far) => join(client, far),
      () => client.destroy(),
    );
  });
  await once(server.listen(usual, LOCAL), 'listening').catch(() =>
    once(server.listen(0, LOCAL), 'listening'),
  );
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]() {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}

function join(client: Socket, far: Duplex): void {
  if (client.destroyed) return void far.destroy();
  // After a proper end, what the client has sent may still be on its way.
  client.once('close', () => (client.readableEnded && client.writableFinished ? undefined : far.destroy()));
  far.once('error', () => client.destroy());
  client.pipe(far).pipe(client);
}
