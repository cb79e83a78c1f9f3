// Input of a process that has ended, or ends while its input is closed.
import { Duplex, PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { sendInput, type ContainerProcess } from '../../../../src/lab/engine/start-process.ts';

/**
 * A process that ends as soon as it has read its first input, while the engine is still closing its standard input.
 * @param closing how long that takes, in milliseconds
 */
function endsAfterFirstInput(closing = 50): ContainerProcess {
  const io = new Duplex({
    read() {},
    write(_chunk, _encoding, done) {
      io.push(null);
      done();
    },
    final: (done) => void setTimeout(done, closing),
  });
  return {
    io,
    asSocket: () => io,
    stderr: () => '',
    exitCode: async () => 0,
    stdinClosed: () => false,
    hasEnded: async () => true,
    abort: () => undefined,
  };
}

test('accepts a process that ends with the last of its input, before that is closed', async () => {
  const running = endsAfterFirstInput();
  const input = Readable.from([Buffer.from('all of it')]);
  expect(await Promise.all([text(running.io), sendInput(running, input)])).toEqual(['', undefined]);
});

test('accepts a process that has ended before its input does, as tar at the end of an archive', async () => {
  const running = endsAfterFirstInput();
  running.io.on('error', () => undefined);
  const input = new PassThrough();
  input.write('all of it');
  const output = text(running.io).finally(() => input.end());
  expect(await Promise.all([output, sendInput(running, input)])).toEqual(['', undefined]);
});

test('leaves it to the exit code if a process ends while there is more input, as the sender to a full vault does', async () => {
  const running = endsAfterFirstInput();
  running.io.on('error', () => undefined);
  const input = new PassThrough();
  input.write('the first half');
  const output = text(running.io).finally(() => input.end('the second half'));
  expect(await Promise.all([output, sendInput(running, input)])).toEqual(['', undefined]);
});

test('fails with the error of the input', async () => {
  const running = endsAfterFirstInput();
  const input = new Readable({ read: () => void input.destroy(new Error('the vault is gone')) });
  const ended = Promise.all([text(running.io), sendInput(running, input)]);
  await expect(ended).rejects.toThrow('the vault is gone');
});

test('does not cut off the output of a process that has all of its input, however long its end takes', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  try {
    const abort = vi.fn();
    const running = { ...endsAfterFirstInput(5000), abort };
    const sent = sendInput(running, Readable.from([Buffer.from('all of it')]));
    await vi.advanceTimersByTimeAsync(6000);
    await sent;
    expect(abort).not.toHaveBeenCalled();
  } finally {
    vi.useRealTimers();
  }
});

test('does not cut off a process that gets the rest of its input while the engine is asked whether it has ended', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  try {
    const abort = vi.fn();
    let answer: (ended: boolean) => void = () => undefined;
    const hasEnded = vi.fn(() => new Promise<boolean>((done) => (answer = done)));
    const running = { ...endsAfterFirstInput(5000), hasEnded, abort };
    const input = new PassThrough();
    const sent = sendInput(running, input);
    await vi.advanceTimersByTimeAsync(1000);
    input.end('COMMIT;');
    await vi.advanceTimersByTimeAsync(100);
    answer(true);
    await vi.advanceTimersByTimeAsync(6000);
    await sent;
    expect(hasEnded).toHaveBeenCalledOnce();
    expect(abort).not.toHaveBeenCalled();
  } finally {
    vi.useRealTimers();
  }
});

test('asks whether a process has ended that reads no more of its input', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  try {
    let fail: (error: Error) => void = () => undefined;
    const io = new Duplex({ read() {}, write: (_chunk, _encoding, done) => void (fail = done) });
    const abort = vi.fn(() => fail(new Error('the connection was closed')));
    const running = { ...endsAfterFirstInput(), io, stdinClosed: () => true, abort };
    const sent = sendInput(running, Readable.from([Buffer.from('never read')]));
    io.on('error', () => undefined);
    await vi.advanceTimersByTimeAsync(3000);
    await sent;
    expect(abort).toHaveBeenCalled();
  } finally {
    vi.useRealTimers();
  }
});
