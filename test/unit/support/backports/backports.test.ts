// What stands in for newer parts of Node.js, where the rest of the tests would not notice a difference.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { AsyncDisposableStack, iterate } from '../../../../src/support/backports/backports.ts';
import { reasonOf } from '../../../../src/support/errors.ts';
import { WITH_SOURCES } from '../../../support/program.ts';

test('items are made only when they are asked for, and anew for each reader', () => {
  const made: number[] = [];
  const even = iterate([1, 2, 3, 4, 5, 6])
    .map((number) => (made.push(number), number))
    .filter((number) => number % 2 === 0);
  expect(even.take(2).toArray()).toEqual([2, 4]);
  expect(made).toEqual([1, 2, 3, 4]);
  expect([...even]).toEqual([2, 4, 6]);
  expect(even.take(0).toArray()).toEqual([]);
});

test('a stack that was moved disposes nothing, and the new one disposes once', async () => {
  const undone: string[] = [];
  const stack = new AsyncDisposableStack();
  stack.defer(() => void undone.push('first'));
  stack.use({ [Symbol.dispose]: () => void undone.push('second') });
  const moved = stack.move();
  await stack.disposeAsync();
  expect(undone).toEqual([]);
  await Promise.all([moved.disposeAsync(), moved.disposeAsync()]);
  expect(undone).toEqual(['second', 'first']);
  expect(() => moved.defer(() => undefined)).toThrow(ReferenceError);
});

test('the reason of a stack whose undos fail names each of them, in the order in which they ran', async () => {
  const stack = new AsyncDisposableStack();
  for (const name of ['network', 'volume']) stack.defer(() => Promise.reject(new Error(`${name} is in use`)));
  expect(await stack.disposeAsync().catch(reasonOf)).toBe('volume is in use; network is in use');
});

test('a request goes through the proxy only with NODE_USE_ENV_PROXY', async () => {
  const target = createServer((_, answer) => answer.end('direct')).listen(0, '127.0.0.1');
  const proxy = createServer((_, answer) => answer.end('proxy')).listen(0, '127.0.0.1');
  proxy.on('connect', (_, socket: Socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\nproxy'));
  });
  for (const server of [target, proxy]) onTestFinished(() => void server.close());
  await Promise.all([once(target, 'listening'), once(proxy, 'listening')]);
  const [url, HTTP_PROXY] = [target, proxy].map(
    (one) => `http://127.0.0.1:${(one.address() as AddressInfo).port}`,
  );
  const module = new URL('../../../../src/support/backports/fetch.ts', import.meta.url).href;
  const code = `import { fetchWithProxy } from '${module}'; console.log(await (await fetchWithProxy('${url}', {})).text());`;
  const ask = async (env: Record<string, string | undefined>) =>
    (
      await execa(process.execPath, [...WITH_SOURCES, '--input-type=module', '-e', code], {
        env,
        extendEnv: false,
      })
    ).stdout;
  expect(await ask({ HTTP_PROXY, NODE_USE_ENV_PROXY: '1' })).toBe('proxy');
  expect(await ask({ HTTP_PROXY })).toBe('direct');
});
