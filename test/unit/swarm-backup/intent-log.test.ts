// The intent log outlives the program that wrote it: a later version must be able to undo what an older one left.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { localDataRoot } from '../../../src/swarm-backup/engine/local-data-root.ts';
import type { DataRoot, Manager } from '../../../src/swarm-backup/engine/manager.ts';
import { seconds } from '../../../src/support/clock.ts';
import { ownerOf } from '../../../src/support/owner.ts';
import { currentSignal, withTrace } from '../../../src/support/trace.ts';
import { readIntentLog, writeIntentLog } from '../../../src/swarm-backup/intent-log.ts';
import { recoverInterrupted } from '../../../src/swarm-backup/undo.ts';

let home: string;
let root: DataRoot;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-intent-'));
  root = localDataRoot(home);
});
afterEach(() => rm(home, { recursive: true }));

/** What every manager has here: an engine that is stopped. */
const stopped = {
  limit: seconds(60),
  engine: { withLimit: () => ({ ping: () => Promise.reject(new Error('the engine is stopped')) }) },
};

const write = (log: unknown): Promise<void> =>
  writeFile(join(home, 'swarm-drill.json'), typeof log === 'string' ? log : JSON.stringify(log));

test('reads a log with the field names of the first version', async () => {
  await write({
    restored: { id: 'a', cluster: 'b', node: 'c', at: 'then', aside: 'swarm.before-1' },
    doing: { what: 'restore', since: 'now', engine: true, aside: 'swarm.before-2', coming: 'swarm.coming-2' },
  });
  expect(await readIntentLog(root)).toEqual({
    restored: { id: 'a', cluster: 'b', node: 'c', at: 'then', previous: 'swarm.before-1' },
    operation: {
      what: 'restore',
      since: 'now',
      engine: true,
      previous: 'swarm.before-2',
      staging: 'swarm.coming-2',
    },
  });
});

test('undoes nothing that another process still does, and what it left when it has ended', async () => {
  const other = spawn('sleep', ['60']);
  const [calls, call] = [[] as string[], (name: string) => async () => void calls.push(name)];
  const manager = { ...stopped, root, name: 'm1', stop: call('stop'), start: call('start') };
  const operation = { what: 'restore', since: 'now', engine: true, previous: 'old', staging: 'new' } as const;
  await write({ operation, owner: ownerOf(other.pid ?? 0) });
  const recover = () => recoverInterrupted(manager as unknown as Manager, 'restore');
  await expect(recover()).rejects.toMatchObject({
    code: 'busy',
    message: 'a restore on m1 has been running since now',
  });
  expect(calls).toEqual([]);
  other.kill();
  await once(other, 'exit');
  expect(await recover()).toMatchObject({ what: 'restore' });
});

test('undoes a restore that the first version left half-way', async () => {
  await mkdir(join(home, 'swarm'));
  await mkdir(join(home, 'swarm.before-2'));
  await mkdir(join(home, 'swarm.coming-2'));
  await writeFile(join(home, 'swarm.before-2/old'), '');
  await write({
    doing: { what: 'restore', since: 'now', engine: true, aside: 'swarm.before-2', coming: 'swarm.coming-2' },
  });
  const calls: string[] = [];
  const call = (name: string) => async () => void calls.push(name);
  const manager = { ...stopped, root, stop: call('stop'), start: call('start') } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'restore')).toMatchObject({ what: 'restore' });
  expect(calls).toEqual(['stop', 'start']);
  expect((await readdir(home)).sort()).toEqual(['swarm', 'swarm-drill.json']);
  expect(await readdir(join(home, 'swarm'))).toEqual(['old']);
});

test('sets the raft snapshot interval back that a killed backup has changed', async () => {
  const operation = { what: 'backup', since: 'now', engine: false, snapshotInterval: 5000 };
  await write({ operation });
  let spec = { Raft: { SnapshotInterval: 1 } };
  const swarm = {
    inspect: async () => ({ Spec: spec, Version: { Index: 3 } }),
    update: async (_version: unknown, next: typeof spec) => void (spec = next),
  };
  const manager = { ...stopped, root, engine: { swarm } } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'restore')).toEqual({ what: 'backup', notes: [] });
  expect(spec).toEqual({ Raft: { SnapshotInterval: 5000 } });
  expect(await readIntentLog(root)).toEqual({});
});

test('sets the raft snapshot interval back only if it can before a restore, which replaces that swarm', async () => {
  await write({ operation: { what: 'backup', since: 'now', engine: false, snapshotInterval: 5000 } });
  const inspect = () => Promise.reject(new Error('there is no quorum'));
  const manager = { ...stopped, root, engine: { swarm: { inspect } } } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'restore')).toEqual({
    what: 'backup',
    notes: [expect.stringMatching(/could not be set back to 5000: .*there is no quorum/)],
  });
  // Still to be done, should the restore be refused.
  expect(await readIntentLog(root)).toHaveProperty('operation');
  await expect(recoverInterrupted(manager, 'backup')).rejects.toMatchObject({ code: 'snapshot-interval' });
});

test('needs no engine that starts before a restore', async () => {
  await write({ operation: { what: 'backup', since: 'now', engine: true } });
  const start = () => Promise.reject(new Error('its raft log is damaged'));
  const manager = { ...stopped, root, stop: async () => {}, start } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'restore')).toEqual({
    what: 'backup',
    notes: ['the engine does not start with its old swarm directory: its raft log is damaged'],
  });
  await expect(recoverInterrupted(manager, 'backup')).rejects.toThrow('its raft log is damaged');
});

test('does not stop an engine that somebody has started since', async () => {
  await write({ operation: { what: 'backup', since: 'now', engine: true } });
  const calls: string[] = [];
  const call = (name: string) => async () => void calls.push(name);
  const engine = { withLimit: () => ({ ping: async () => {} }) };
  const manager = {
    ...stopped,
    engine,
    root,
    stop: call('stop'),
    start: call('start'),
  } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'backup')).toEqual({ what: 'backup', notes: [] });
  // Harmless when it runs.
  expect(calls).toEqual(['start']);
  expect(await readIntentLog(root)).toEqual({});
});

test('starts the containers again that a killed backup has stopped', async () => {
  const containers = [{ id: 'c1', name: 'proxy' }];
  await write({
    operation: { what: 'backup', since: 'now', engine: false, running: { containers, services: [] } },
  });
  const states = { c1: 'exited' };
  const engine = {
    info: async () => ({ Swarm: {} }),
    containers: {
      list: async () => [{ Id: 'c1', State: states.c1 }],
      start: async () => void (states.c1 = 'running'),
    },
  };
  const manager = { ...stopped, name: 'm1', engine, root } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'backup')).toMatchObject({
    notes: [expect.stringContaining('container proxy')],
  });
  expect(states).toEqual({ c1: 'running' });
});

test('takes away the pin of a service that a killed backup of 31c85e4 has left', async () => {
  const pin = { constraints: ['node.id==n1'] };
  const service = { id: 's1', name: 'db', running: 1, tasks: ['t1'], keepsData: true, pin };
  await write({
    operation: {
      what: 'backup',
      since: 'now',
      engine: true,
      running: { containers: [], services: [service] },
    },
  });
  let spec = {
    Name: 'db',
    TaskTemplate: { Placement: { Constraints: ['node.id==n1', 'node.role==manager'] } },
  };
  const services = {
    inspect: async () => ({ Version: { Index: 1 }, Spec: spec }),
    update: async (_id: string, _version: unknown, next: typeof spec) => void (spec = next),
  };
  const engine = { ...stopped.engine, services };
  const manager = {
    ...stopped,
    engine,
    root,
    stop: async () => {},
    start: async () => {},
  } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'backup')).toEqual({ what: 'backup', notes: [] });
  expect(spec.TaskTemplate.Placement.Constraints).toEqual(['node.role==manager']);
});

test('starts the engine also when the unfinished file can not be removed', async () => {
  // A directory, which `rm` without `recursive` refuses.
  const part = join(home, 'swarm.age.part-1');
  await mkdir(part);
  await write({ operation: { what: 'backup', since: 'now', engine: true, part } });
  const calls: string[] = [];
  const call = (name: string) => async () => void calls.push(name);
  const manager = { ...stopped, root, stop: call('stop'), start: call('start') } as unknown as Manager;
  expect(await recoverInterrupted(manager, 'backup')).toEqual({
    what: 'backup',
    notes: [expect.stringMatching(/^an unfinished file could not be removed: .*swarm\.age\.part-1/)],
  });
  expect(calls).toEqual(['stop', 'start']);
  expect(await readIntentLog(root)).toEqual({});
});

test('ends an undo that was begun before Ctrl-C ends the command', async () => {
  await write({ operation: { what: 'backup', since: 'now', engine: true } });
  const interrupt = new AbortController();
  const calls: string[] = [];
  const manager = {
    ...stopped,
    root,
    stop: async () => interrupt.abort(new Error('Ctrl-C')),
    async start() {
      currentSignal().throwIfAborted();
      calls.push('start');
    },
  } as unknown as Manager;
  const silent = { stepStarted() {}, stepEnded() {}, waiting() {} };
  await expect(
    withTrace(silent, interrupt.signal, () => recoverInterrupted(manager, 'backup')),
  ).rejects.toThrow('Ctrl-C');
  expect(calls).toEqual(['start']);
  expect(await readIntentLog(root)).toEqual({});
});

/** A restore that was killed when the engine had made a swarm of the copy. */
async function killedLate(answers: boolean): Promise<Manager> {
  await mkdir(join(home, 'swarm'));
  await writeFile(join(home, 'swarm/docker-state.json'), 'restored');
  await mkdir(join(home, 'swarm.previous-1'));
  await writeFile(join(home, 'swarm.previous-1/docker-state.json'), 'old');
  const since = '2026-12-19T02:15:07.123Z';
  await write({
    operation: { what: 'restore', since, engine: true, previous: 'swarm.previous-1', staging: 'none' },
  });
  const engine = {
    withLimit: () => engine,
    ping: () => (answers ? Promise.resolve() : Promise.reject(new Error('stopped'))),
    info: async () => ({ Swarm: { LocalNodeState: 'locked' }, ServerVersion: '26.1.5' }),
  };
  return {
    name: 'this host',
    limit: seconds(60),
    root,
    engine,
    stop: async () => {},
    start: async () => {},
  } as unknown as Manager;
}

test('never replaces a restored swarm that runs by the old one before a backup', async () => {
  const manager = await killedLate(true);
  await expect(recoverInterrupted(manager, 'backup')).rejects.toMatchObject({
    code: 'restore-in-use',
    hint: expect.stringContaining(`remove ${home}/swarm-drill.json`),
  });
  expect(await readFile(join(home, 'swarm/docker-state.json'), 'utf8')).toBe('restored');
});

test.for([
  { next: 'restore', answers: true },
  { next: 'backup', answers: false },
] as const)(
  'preserves a swarm directory that was in use before a $next (engine answers: $answers)',
  async ({ next, answers }) => {
    const preserved = `${home}/swarm.undone-20261219T021507Z`;
    expect(await recoverInterrupted(await killedLate(answers), next)).toEqual({
      what: 'restore',
      notes: [expect.stringContaining(`is preserved in ${preserved}`)],
    });
    expect(await readFile(`${preserved}/docker-state.json`, 'utf8')).toBe('restored');
    expect(await readFile(join(home, 'swarm/docker-state.json'), 'utf8')).toBe('old');
  },
);

const KEY = 'swarm/certificates/swarm-node.key';
const UNSEALING = {
  operation: {
    what: 'restore',
    since: 'now',
    engine: true,
    previous: 'swarm.previous-1',
    staging: 'swarm.staging-1',
    unsealed: true,
  },
};

/** A restore that was killed when the copy was in its place. @returns a manager whose engine does not stop at first */
async function killedWith(files: Readonly<Record<string, string>>, previous: boolean): Promise<Manager> {
  await mkdir(join(home, 'swarm/certificates'), { recursive: true });
  if (previous) await mkdir(join(home, 'swarm.previous-1/certificates'), { recursive: true });
  for (const [name, text] of Object.entries(files)) await writeFile(join(home, name), text);
  await write(UNSEALING);
  let refusals = 1;
  const stop = async (): Promise<void> => {
    if (refusals-- > 0) throw new Error('the engine does not stop');
  };
  return { ...stopped, root, stop, start: async () => {} } as unknown as Manager;
}

test.for([
  ['the unsealed key', { [KEY]: '-----BEGIN PRIVATE KEY-----' }],
  ['an unfinished unsealed key', { [KEY]: '-----BEGIN ENCRYPTED PRIVATE KEY-----', [`${KEY}.part`]: 'x' }],
] as const)(
  'removes %s of a killed restore first, also while its engine does not stop',
  async ([, files]) => {
    const manager = await killedWith({ ...files, 'swarm.previous-1/old': '' }, true);
    await expect(recoverInterrupted(manager, 'restore')).rejects.toThrow('the engine does not stop');
    expect(await readdir(join(home, 'swarm/certificates'))).toEqual([]);
    // The next command finishes what the first one could not.
    expect(await recoverInterrupted(manager, 'restore')).toEqual({ what: 'restore', notes: [] });
    expect(await readdir(join(home, 'swarm'))).toContain('old');
  },
);

test('says that it has removed an unsealed key', async () => {
  const manager = await killedWith({ [KEY]: '-----BEGIN PRIVATE KEY-----' }, true);
  await manager.stop().catch(() => undefined);
  expect(await recoverInterrupted(manager, 'restore')).toEqual({
    what: 'restore',
    notes: [`the unencrypted node key that the restore wrote to ${home}/swarm was removed`],
  });
});

test('says nothing of a key that the engine has sealed again', async () => {
  const manager = await killedWith({ [KEY]: '-----BEGIN ENCRYPTED PRIVATE KEY-----' }, true);
  await manager.stop().catch(() => undefined);
  expect(await recoverInterrupted(manager, 'restore')).toEqual({ what: 'restore', notes: [] });
});

test('never removes the key of the old directory', async () => {
  const manager = await killedWith({ [KEY]: '-----BEGIN PRIVATE KEY-----' }, false);
  expect(await recoverInterrupted(manager, 'restore')).toEqual({ what: 'restore', notes: [] });
  expect(await readFile(join(home, KEY), 'utf8')).toBe('-----BEGIN PRIVATE KEY-----');
});

test('keeps the last restore when an operation ends', async () => {
  const restored = { id: 'a', cluster: 'b', node: 'c', at: 'then', previous: 'swarm.previous-1' };
  await writeIntentLog(root, { restored });
  await writeIntentLog(root, { operation: { what: 'backup', since: 'now', engine: false, part: 'x' } });
  await writeIntentLog(root, {});
  expect(JSON.parse(await readFile(join(home, 'swarm-drill.json'), 'utf8'))).toEqual({ restored });
});

test('names the file when it is damaged', async () => {
  await write('{');
  await expect(readIntentLog(root)).rejects.toMatchObject({
    code: 'intent-log-damaged',
    message: expect.stringContaining(`${home}/swarm-drill.json is damaged`),
  });
});
