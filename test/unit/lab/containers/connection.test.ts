// The connection with a real shell at its other end.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import type { ContainerProcess } from '../../../../src/lab/engine/start-process.ts';
import { Connection } from '../../../../src/lab/containers/connection.ts';
import { seconds } from '../../../../src/support/clock.ts';
import { orTimedOut } from '../../../../src/support/abort.ts';
import { withTrace } from '../../../../src/support/trace.ts';
import { duplexOf } from '../../../support/duplex.ts';

/** Opens shells that end when a command fails, and counts them. */
function openShells() {
  const shells = { opened: 0 };
  const connection = new Connection(async () => {
    shells.opened++;
    const shell = spawn('sh', ['-e']);
    const closed = once(shell, 'close');
    let printed = '';
    shell.stderr.on('data', (chunk: Buffer) => (printed += chunk.toString()));
    /** An engine sends both outputs in their order, through one connection. */
    async function* output(): AsyncGenerator<Buffer> {
      yield* shell.stdout as AsyncIterable<Buffer>;
      await closed;
    }
    const io = duplexOf({ readable: Readable.from(output()), writable: shell.stdin });
    const running = { io, stderr: () => printed } as unknown as ContainerProcess;
    return { name: 'sh', running, echo: (text) => `echo ${text}` };
  });
  return { connection, shells };
}

test('answers requests in their order, through one program', async () => {
  const { connection, shells } = openShells();
  const asked = ['echo a; echo b', ':', 'sleep 0.1; echo c'].map((request) => connection.ask(request));
  expect(await Promise.all(asked)).toEqual([['a', 'b'], [], ['c']]);
  expect(shells.opened).toBe(1);
});

test('a request that fails says why, and the next one has a new program', async () => {
  const { connection, shells } = openShells();
  await expect(connection.ask('echo no room >&2; false')).rejects.toThrow('sh: no room');
  expect(await connection.ask('echo again')).toEqual(['again']);
  expect(shells.opened).toBe(2);
});

test('a request without an answer does not hold up the next', async () => {
  const { connection } = openShells();
  const sink = { stepStarted() {}, stepEnded() {}, waiting() {} };
  const silent = withTrace(sink, new AbortController().signal, () =>
    orTimedOut(seconds(0.2), () => connection.ask('sleep 30')),
  );
  await expect(silent).rejects.toThrow('no answer within 0.2 s');
  expect(await connection.ask('echo next')).toEqual(['next']);
});
