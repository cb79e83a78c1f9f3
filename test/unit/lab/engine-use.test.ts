// Engines that are in use on this machine, and one behind a socket proxy.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runDoctor } from '../../../src/lab/doctor/doctor.ts';
import { isEngineInUse } from '../../../src/lab/engine-use.ts';
import { openLab } from '../../../src/lab/open.ts';
import { HttpServer } from '../../support/http-server.ts';
import { startMockEngine } from '../../support/mock-engine.ts';

async function listen(start?: (socket: string) => Promise<HttpServer>): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-socket-'));
  const server = await start?.(join(directory, 'docker.sock'));
  onTestFinished(async () => {
    await server?.[Symbol.asyncDispose]();
    await rm(directory, { recursive: true });
  });
  return `unix://${join(directory, 'docker.sock')}`;
}

const INFO = { ServerVersion: '29.1.0', Swarm: { LocalNodeState: 'inactive' } };
const proxyOf = (allowed: RegExp) => (socket: string) =>
  HttpServer.start(
    ({ path }) =>
      allowed.test(path) ? { status: 200, body: INFO } : { status: 403, body: '<h1>403 Forbidden</h1>' },
    socket,
  );

test('takes an engine for one in use, unless it is absent or shows that it is free', async () => {
  const web = { Id: 'a', Names: ['/web'], State: 'running', Labels: {}, Mounts: [] };
  expect(await isEngineInUse(await listen())).toBe(false);
  expect(await isEngineInUse(await listen((socket) => startMockEngine({}, socket)))).toBe(false);
  expect(await isEngineInUse(await listen((at) => startMockEngine({ containers: [web] }, at)))).toBe(true);
  expect(await isEngineInUse(await listen(proxyOf(/_ping/)))).toBe(true);
});

test.for([
  ['its description', /_ping/],
  ['its lists', /_ping|info/],
] as const)('names an engine that refuses %s', async ([, allowed]) => {
  const address = await listen(proxyOf(allowed));
  vi.stubEnv('DOCKER_HOST', address);
  const reason = expect.stringContaining(`the engine at ${address} refused`) as string;
  for (const engine of [undefined, address]) {
    await expect(openLab({ engine, images: [] })).rejects.toMatchObject({
      code: 'engine-refuses',
      message: reason,
    });
    const { lab, observed } = await runDoctor(engine);
    expect([lab, observed]).toEqual([
      false,
      expect.arrayContaining([expect.objectContaining({ detail: reason })]),
    ]);
  }
});
