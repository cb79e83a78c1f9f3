import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { DialingAgent } from '../../../../src/lab/engine/dialing-agent.ts';
import { HttpServer } from '../../../support/http-server.ts';

/** @param before what each dial has to get through */
async function slowServer(before: () => Promise<unknown>) {
  const server = await HttpServer.start(({ path }) => ({ status: 200, body: path }));
  const counted = { dials: 0 };
  const agent = new DialingAgent(async () => {
    counted.dials++;
    await before();
    const socket = connect(Number(new URL(server.url).port), '127.0.0.1');
    await once(socket, 'connect');
    return socket;
  });
  onTestFinished(async () => {
    agent.destroy();
    await server[Symbol.asyncDispose]();
  });
  const ask = (path: string, signal?: AbortSignal) =>
    new Promise<string>((done, fail) => {
      get({ host: 'node', path, agent, signal }, (answer) => done(text(answer))).on('error', fail);
    });
  return { ask, counted };
}

const PATHS = Array.from({ length: 40 }, (_, index) => `/${index}`);

test('many requests share a few connections if these are slow to open', async () => {
  const { ask, counted } = await slowServer(() => sleep(200));
  expect(await Promise.all(PATHS.map((path) => ask(path)))).toEqual(PATHS);
  expect(counted.dials).toBeLessThanOrEqual(8);
});

test('opens no connection for a request that timed out while it waited', async () => {
  const { ask, counted } = await slowServer(() => sleep(200));
  const ends = await Promise.allSettled(PATHS.map((path) => ask(path, AbortSignal.timeout(20))));
  expect(ends.map(({ status }) => status)).not.toContain('fulfilled');
  expect(counted.dials).toBe(2);
  expect(await ask('/later')).toBe('/later');
});

test('every request gets the error if no connection can be opened', async () => {
  const { ask } = await slowServer(() => Promise.reject(new Error('it does not listen')));
  const reasons = await Promise.all(PATHS.map((path) => ask(path).catch((error: Error) => error.message)));
  expect(new Set(reasons)).toEqual(new Set(['it does not listen']));
});

test('answers a request beside many streams that never end', { timeout: 10_000 }, async () => {
  const server = createServer(({ url }, answer) =>
    url === '/events' ? answer.flushHeaders() : answer.end(url),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const agent = new DialingAgent(async () => connect((server.address() as AddressInfo).port, '127.0.0.1'));
  onTestFinished(() => {
    agent.destroy();
    server.close();
  });
  const ask = (path: string) => once(get({ host: 'node', path, agent }), 'response');
  for (let streams = 0; streams < 20; streams++) await ask('/events');
  const [answer] = await ask('/later');
  expect(await text(answer)).toBe('/later');
});
