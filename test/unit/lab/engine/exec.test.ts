// Programs that the engine does not start: nothing ran, so they are started again; the lab is to blame if that does not help.
import type Docker from 'dockerode';
import { Duplex, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { connectInside } from '../../../../src/lab/engine/connect.ts';
import type { Engine } from '../../../../src/lab/engine/engine.ts';
import { startProcess } from '../../../../src/lab/engine/start-process.ts';
import { execInContainer } from '../../../../src/lab/engine/process.ts';
import { execInTask } from '../../../../src/lab/containers/task.ts';
import type { Node } from '../../../../src/lab/swarm/node/node.ts';
import { failureOf } from '../../../support/method-lab.ts';

interface Run {
  readonly stdout?: string;
  /** Printed for each input; the program then runs until its connection is closed. */
  readonly answer?: string;
  readonly ExitCode: number;
  readonly Pid: number;
}

const NEVER_RAN: Run = { ExitCode: 126, Pid: 0 };
const RAN: Run = { stdout: 'done\n', ExitCode: 0, Pid: 42 };

const frame = (text: string): Buffer => {
  const header = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(text.length, 4);
  return Buffer.concat([header, Buffer.from(text)]);
};

/** An engine whose programs end like `runs`, one after the other; and how many it was asked to start. */
function engineWith(...runs: Run[]) {
  const asked = { count: 0 };
  const exec = async () => {
    const run = runs[asked.count++] ?? NEVER_RAN;
    const connection = new Duplex({
      read() {},
      write(_chunk, _encoding, done) {
        if (run.answer !== undefined) connection.push(frame(run.answer));
        done();
      },
    });
    if (run.stdout !== undefined) connection.push(frame(run.stdout));
    if (run.answer === undefined) connection.push(null);
    return { start: async () => connection, inspect: async () => ({ ...run, Running: false }) };
  };
  const docker = { getContainer: () => ({ exec }) } as unknown as Docker;
  const containers = {
    startProcess: (id: string, argv: readonly string[]) => startProcess(docker, id, argv),
  };
  return { engine: { containers } as unknown as Engine, asked };
}

const ARGV = ['sh', '-c', 'echo done'];

test('starts a program again that the engine did not start', async () => {
  const { engine, asked } = engineWith(NEVER_RAN, NEVER_RAN, RAN);
  expect(await execInContainer(engine, 'helper', ARGV, { input: 'text' })).toBe('done\n');
  expect(asked.count).toBe(3);
});

const RUNTIME_FAILED: Run = {
  ...NEVER_RAN,
  stdout: 'OCI runtime exec failed: unable to start container process: read init-p: connection reset by peer',
};

test('starts a program again when the runtime of the engine failed', async () => {
  const { engine, asked } = engineWith(RUNTIME_FAILED, RAN);
  expect(await execInContainer(engine, 'helper', ARGV)).toBe('done\n');
  expect(asked.count).toBe(2);
});

test('connects to the engine in a node again when the program that connects was not started', async () => {
  const answer = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nOK';
  const { engine, asked } = engineWith(RUNTIME_FAILED, { ...RAN, stdout: '\n', answer });
  await connectInside(engine, 'node').ping();
  expect(asked.count).toBe(2);
});

test('starts a program in the container of a service again, but not when its output was being read', async () => {
  const inService = (runs: Run[], read?: typeof text) => {
    const { engine, asked } = engineWith(...runs);
    const containers = { ...engine.containers, inspect: async () => ({ State: { Running: true } }) };
    const node = { name: 'm1', engine: { containers }, exec: async () => '' } as unknown as Node;
    const ran = execInTask({ node, id: 'task', service: 'db' }, ARGV, {
      code: 'refused',
      ...(read && { read }),
    });
    return { ran, asked };
  };
  const again = inService([RUNTIME_FAILED, RAN]);
  expect(await again.ran).toMatchObject({ output: 'done\n' });
  expect(again.asked.count).toBe(2);
  const once = inService([RUNTIME_FAILED, RAN], text);
  expect(await failureOf(once.ran)).toMatchObject({ code: 'exec-not-started', blame: 'lab' });
  expect(once.asked.count).toBe(1);
});

test('says why it never connects to the engine in a node', async () => {
  const { engine, asked } = engineWith(RUNTIME_FAILED, RUNTIME_FAILED, RUNTIME_FAILED);
  expect(await failureOf(connectInside(engine, 'node').ping())).toMatchObject({
    code: 'exec-not-started',
    blame: 'lab',
    message: expect.stringContaining('the engine did not start the command') as string,
  });
  expect(asked.count).toBe(3);
});

test('blames the lab when the engine never starts it', async () => {
  const { engine, asked } = engineWith();
  expect(await failureOf(execInContainer(engine, 'helper', ARGV))).toMatchObject({
    code: 'exec-not-started',
    blame: 'lab',
    node: 'helper',
    message: 'the engine did not start the command "sh" (exit code 126, no error message)',
  });
  expect(asked.count).toBe(3);
});

test('does not send a stream twice', async () => {
  const { engine, asked } = engineWith(NEVER_RAN, RAN);
  const input = Readable.from([Buffer.from('once')]);
  expect(await failureOf(execInContainer(engine, 'helper', ARGV, { input }))).toMatchObject({ blame: 'lab' });
  expect(asked.count).toBe(1);
});

test.for<[string, Run, string]>([
  ['that ran and exited with 126', { ExitCode: 126, Pid: 42 }, 'sh: exit code 126'],
  [
    'that is not there',
    { ExitCode: 126, Pid: 0, stdout: 'OCI runtime exec failed: "sh": permission denied' },
    'sh: OCI runtime exec failed: "sh": permission denied',
  ],
])('starts a program only once %s', async ([, run, message]) => {
  const { engine, asked } = engineWith(run, RAN);
  expect(await failureOf(execInContainer(engine, 'helper', ARGV))).toMatchObject({
    code: 'command-failed',
    message,
  });
  expect(asked.count).toBe(1);
});
