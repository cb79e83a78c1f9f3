// When a port counts as open. The engine's own proxy accepts connections for a service that does not listen.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { PassThrough } from 'node:stream';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { toQuestion } from '../../src/pipeline/verify/expect/questions.ts';
import type { Session } from '../../src/pipeline/deploy/session.ts';
import { readFiles } from '../unit/project/compose/files.ts';

/** Runs tools on this machine, in place of a node. */
const node = {
  name: 'manager-1',
  exec: async ([program = '', ...args]: readonly string[]) => (await execa(program, args)).stdout,
  engine: {
    containers: {
      list: async () => [{ Id: 'web', Labels: { 'com.docker.swarm.service.name': 'shop_web' } }],
      inspect: async () => ({ RestartCount: 0, State: { Status: 'running', Pid: process.pid } }),
    },
  },
  async startTool({ argv: [program = '', ...args] }: { readonly argv: readonly string[] }) {
    const { stdout, stderr, exitCode } = await execa(program, args, { reject: false });
    return { io: new PassThrough().end(stdout), stderr: () => stderr, exitCode: async () => exitCode };
  },
};

/** Returns the port of a server that says nothing. @param options.isClosed whether it has ended by then */
async function listen({ isClosed = false } = {}): Promise<number> {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  if (isClosed) server.close();
  else onTestFinished(() => void server.close());
  return port;
}

async function ask(tcp: string, ports: readonly string[] = []) {
  const stack = await readFiles({
    'shop.yml': `services: { web: { image: web, ports: ${JSON.stringify(ports)} } }`,
  });
  const swarm = { nodes: [node], taskContainer: async () => ({ node, id: 'web' }) };
  const session = { swarm, stacks: [stack], leftOut: new Set() } as unknown as Session;
  return toQuestion({ tcp }, session, { backupAt: new Date() }).ask();
}

test('a port is open if something listens there', async () => {
  expect(await ask(`web:${await listen()}`)).toMatchObject({ holds: true });
  await expect(ask(`web:${await listen({ isClosed: true })}`)).rejects.toMatchObject({ code: 'no-answer' });
});

test('a proxy that keeps the connection is no server, nor is one that only the container itself can reach', async () => {
  const proxy = await listen();
  for (const own of [await listen({ isClosed: true }), await listen()])
    await expect(ask(`:${proxy}`, [`${proxy}:${own}`])).rejects.toThrow(
      `nothing in web listens on port ${own}`,
    );
});
