// The way from a port of this machine to a server in the lab, with both of its ends on this machine.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { execa, execaSync } from 'execa';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { listen, LOCAL } from '../../src/lab/forward/listen.ts';
import { Relay, RELAY } from '../../src/lab/forward/relay.ts';
import { needs } from '../support/needs.ts';
import { duplexOf } from '../support/duplex.ts';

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
  const relay = new Relay(duplexOf({ readable: program.stdout, writable: program.stdin }));
  const refused: (number | undefined)[] = [];
  const listener = await listen(
    port,
    () => relay.dial(`${LOCAL}:${port}`),
    (uid) => refused.push(uid),
  );
  return {
    listener,
    refused,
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

describe('another user of the machine', needs('root'), () => {
  const USER = 4711;
  const ASK = `import socket, sys
with socket.create_connection((sys.argv[1], sys.argv[2])) as server: print(server.recv(99).decode())`;
  const askAs = async (uid: number, port: number, host = LOCAL): Promise<string> =>
    (await execa('python3', ['-c', ASK, host, String(port)], { uid, cwd: '/', reject: false })).stdout;

  test('is turned away before anything reaches the lab, and root is served', async () => {
    const served = vi.fn((socket: Socket) => socket.end('rows'));
    using lab = await open(served);
    expect(lab.listener.servesEveryone).toBe(false);
    expect(await askAs(USER, lab.listener.port)).toBe('');
    expect(lab.refused).toEqual([USER]);
    expect(served).not.toHaveBeenCalled();
    expect(await askAs(0, lab.listener.port)).toBe('rows');
  });

  test('is served after starting the command with sudo, also with a socket of IPv6', async () => {
    vi.stubEnv('SUDO_UID', String(USER));
    onTestFinished(() => void vi.unstubAllEnvs());
    using lab = await open((socket) => socket.end('rows'));
    expect(await askAs(USER, lab.listener.port)).toBe('rows');
    expect(await askAs(USER, lab.listener.port, `::ffff:${LOCAL}`)).toBe('rows');
    expect(await askAs(USER + 1, lab.listener.port)).toBe('');
  });

  test('does not pass for root by closing the socket right after a statement', async () => {
    const served = vi.fn();
    using lab = await open(served);
    const send = `import socket; s = socket.create_connection(('${LOCAL}', ${lab.listener.port})); s.send(b'delete'); s.close()`;
    // Blocks this process, so the socket is closed before the listener sees it.
    execaSync('python3', ['-c', send], { uid: USER, cwd: '/' });
    await vi.waitFor(() => expect(lab.refused).toEqual([undefined]), 10_000);
    expect(served).not.toHaveBeenCalled();
  });
});
