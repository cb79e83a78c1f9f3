// Runs shell scripts where a mount is visible: on this host, or in a helper container. This process never touches production's files
// itself, because it could not exit while one of its threads waits for a hung file server.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { addAbortSignal } from 'node:stream';
import type { Engine } from '../../../lab/engine/engine.ts';
import { orAborted } from '../../../support/abort.ts';

/** Yields the script's output. @throws ScriptError at the end; an abort error at the overall timeout */
export type Shell = (script: string, args: readonly string[], input?: string) => AsyncIterable<Buffer>;

const CAUSES =
  /Permission denied|Operation not permitted|(?:Input\/output|I\/O) error|Stale file handle|not connected|File ?name too long/;
const VANISHED = 'No such file or directory';
const KEPT_STDERR = 64 * 1024;

/** Its message has no file name. */
export class ScriptError extends Error {
  /** Whether the only problem is that files were deleted while it ran. */
  readonly isOnlyVanished: boolean;

  constructor(exitCode: number | null, stderr: string) {
    const cause = CAUSES.exec(stderr)?.[0] ?? (stderr.includes(VANISHED) ? VANISHED : undefined);
    super(`reading failed: ${cause ?? (exitCode === null ? 'killed' : `exit code ${exitCode}`)}`);
    const lines = stderr.trimEnd().split('\n');
    if (stderr.length >= KEPT_STDERR) lines.shift();
    this.isOnlyVanished = exitCode === 1 && lines.every((line) => line.endsWith(VANISHED));
  }
}

export const localShell = (signal: AbortSignal): Shell =>
  async function* (script, args, input) {
    signal.throwIfAborted();
    const child = spawn('sh', ['-c', script, 'sh', ...args], {
      env: { PATH: process.env['PATH'], LC_ALL: 'C' },
    });
    await once(child, 'spawn');
    const closed = new Promise<number | null>((done) => child.once('close', done));
    let stderr = '';
    child.stderr.on('data', (chunk) => (stderr = (stderr + String(chunk)).slice(-KEPT_STDERR)));
    child.stdin.on('error', () => undefined).end(input);
    try {
      yield* addAbortSignal(signal, child.stdout) as AsyncIterable<Buffer>;
      const exitCode = await orAborted(signal, () => closed);
      if (exitCode !== 0) throw new ScriptError(exitCode, stderr);
    } finally {
      child.kill('SIGKILL');
    }
  };

export const containerShell = (engine: Engine, id: string, signal: AbortSignal): Shell =>
  async function* (script, args, input) {
    signal.throwIfAborted();
    const argv = ['sh', '-c', `ionice -c 2 -n 7 -p $$ 2>/dev/null\n${script}`, 'sh', ...args];
    const running = await orAborted(signal, () =>
      engine.containers.startProcess(id, argv, { env: ['LC_ALL=C'] }),
    );
    running.io.end(input);
    yield* addAbortSignal(signal, running.io) as AsyncIterable<Buffer>;
    const exitCode = await orAborted(signal, () => running.exitCode());
    if (exitCode !== 0) throw new ScriptError(exitCode, running.stderr());
  };
