// What an engine says of each layer that it pulls becomes one number; and a pull that is given up ends in the engine, too.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test, vi } from 'vitest';
import { connect } from '../../../../src/lab/engine/connect.ts';
import { pullThrough } from '../../../../src/lab/image/pull.ts';
import { withProgress } from '../../../../src/lab/progress.mjs';
import { seconds } from '../../../../src/support/clock.ts';

/** Pulls from an engine that sends these lines. */
async function pull(lines: readonly object[], { ends }: { readonly ends: boolean }) {
  const closed = vi.fn();
  const server = createServer((request, response) => {
    request.resume();
    if (!request.url?.startsWith('/images/create')) return void response.end('{"Volumes":[]}');
    response.on('close', closed);
    for (const line of lines) response.write(`${JSON.stringify(line)}\n`);
    if (ends) response.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const engine = connect(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const printed: string[] = [];
  const error = await withProgress(
    (line) => printed.push(line),
    () => pullThrough(engine, 'web:1', { quiet: seconds(2) }),
  ).then(
    () => undefined,
    (reason: unknown) => reason,
  );
  await vi.waitFor(() => expect(closed).toHaveBeenCalled());
  server.closeAllConnections();
  server.close();
  return { printed, error };
}

const layer = (id: string, status: string, current?: number, total?: number) => ({
  id,
  status,
  progressDetail: current === undefined ? {} : { current, total },
});

test('adds up the layers that arrive, and none that was there', async () => {
  const { printed, error } = await pull(
    [
      { id: '1', status: 'Pulling from library/web' },
      layer('a', 'Pulling fs layer'),
      layer('b', 'Pulling fs layer'),
      layer('c', 'Already exists'),
      layer('a', 'Downloading', 10e6, 60e6),
      layer('b', 'Downloading', 40e6, 40e6),
      layer('a', 'Download complete'),
      layer('b', 'Download complete'),
      layer('a', 'Extracting', 1e6, 60e6),
      layer('a', 'Pull complete'),
      layer('b', 'Pull complete'),
    ],
    { ends: true },
  );
  expect(error).toBeUndefined();
  expect(printed.at(-1)).toMatch(/^pulling web:1: done, 100 MB in /);
});

test('ends the pull in the engine when nothing arrives any more', async () => {
  const { error } = await pull([layer('a', 'Downloading', 50_000, 207e6)], { ends: false });
  expect(error).toMatchObject({
    code: 'stalled',
    message: 'pulling web:1: timed out, no data received for 2.0 s (0.1 of 207 MB)',
  });
});
