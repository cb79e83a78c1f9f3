// A process of this machine, in the form in which the engine returns one of a container.
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import type { ContainerProcess } from '../../src/lab/engine/start-process.ts';

export function asContainerProcess(child: ChildProcessWithoutNullStreams): ContainerProcess {
  let stderr = '';
  let isClosed = false;
  child.stderr.on('data', (chunk: Buffer) => (stderr += String(chunk)));
  child.stdin.on('error', () => (isClosed = true));
  const ended = once(child, 'close').then(([code]) => Number(code ?? 137));
  const io = new Duplex({
    read: () => void child.stdout.resume(),
    write: (chunk: Buffer, _encoding, done) => void child.stdin.write(chunk, () => done()),
    final: (done) => {
      child.stdin.end(() => done());
    },
    destroy(error, done) {
      child.kill('SIGKILL');
      done(error);
    },
  });
  child.stdout.on('data', (chunk: Buffer) => {
    if (!io.push(chunk)) child.stdout.pause();
  });
  child.stdout.on('end', () => io.push(null));
  return {
    io,
    asSocket: () => io,
    stderr: () => stderr,
    exitCode: () => ended,
    stdinClosed: () => isClosed,
    hasEnded: async () => child.exitCode !== null,
    abort: () => void io.destroy(),
  };
}
