// The way from a port of this machine to a server in the lab, with both of its ends on this machine.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { listen, LOCAL } from '../../src/lab/forward/listen.ts';
import { Relay, RELAY } from '../../src/lab/forward/relay.ts';

/** Starts a server, and opens its port, which is taken here. */
async function open(serve: (socket: Socket) => void) {
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    serve(socket.on('error', () => undefined)),
  );
  await once(server.listen(0, LOCAL), 'listening');
  const { port } = server.address() as AddressInfo;
  const [file = '', ...args] = RELAY;
  const program = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(program, 'exit');
  const relay = new Relay(Duplex.from({ readable: program.stdout, writable: program.stdin }));
  const listener = await listen(port, () => relay.dial(`${LOCAL}:${port}`));
  return {
    server,
    relay,
    exited,
    address: `${LOCAL}:${port}`,
    connect: () => connect(listener.port, LOCAL).on('error', () => undefined),
    [Symbol.dispose]() {
      listener[Symbol.dispose]();
      server.close();
      program.kill();
    },
  };
}

const echo = (socket: Socket): void => void socket.pipe(socket);

test('carries many connections at once, each whole and to its end', async () => {
  using lab = await open(echo);
  const sent = Array.from({ length: 30 }, (_, index) => randomBytes(index === 0 ? 20_000_000 : index * 9000));
  const answers = await Promise.all(sent.map((bytes) => buffer(lab.connect().end(bytes))));
  expect(answers.map((bytes, index) => sent[index]?.equals(bytes))).toEqual(Array(30).fill(true));
});

test('a download that nobody reads holds up no other, and ends with its client', async () => {
  const served: Socket[] = [];
  using lab = await open((socket) => {
    if (served.push(socket) > 1) echo(socket);
    else socket.resume().write(Buffer.alloc(100_000_000));
  });
  const paused = lab.connect();
  await once(paused, 'readable');
  for (let turn = 0; turn < 20; turn++) expect(String(await buffer(lab.connect().end('page')))).toBe('page');
  expect(served[0]?.writableLength).toBeGreaterThan(0);
  paused.destroy();
  await vi.waitFor(() => expect(served[0]?.destroyed).toBe(true), 10_000);
});

test('says why there is no connection, and turns the client away', async () => {
  using lab = await open(echo);
  lab.server.close();
  await expect(lab.relay.dial(lab.address)).rejects.toThrow('connection refused');
  await new Promise((done) => lab.connect().resume().once('close', done));
});

test('the program in the lab ends with its input, and takes its connections along', async () => {
  using lab = await open((socket) => socket.write('hello'));
  const client = lab.connect();
  await once(client, 'data');
  const closed = new Promise((done) => client.once('close', done));
  lab.relay.close();
  expect(await lab.exited).toEqual([0, null]);
  await closed;
});
