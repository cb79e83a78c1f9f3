// Autolock, quorum and other managers: the right restore strategy is used, or the refusal says why there is none.
import { writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { waitUntil } from '../../../src/support/poll.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import {
  autolock,
  digestOf,
  leftIn,
  openStage,
  type Outcome,
  seedService,
  seenInside,
  servicesOf,
  type Stage,
  startOf,
} from '../../support/swarm-backup-stage.ts';

const failsWith = (code: string): object => ({ exitCode: 1, json: { error: { code } } });

/** The refusal of an engine that does not know the other managers, which were probed. */
const whileRunning = (first: string, second: string): object => ({
  exitCode: 1,
  json: {
    error: {
      code: 'others-alive',
      blame: 'finding',
      reason: expect.stringMatching(`are still running \\((?=.*${first} at)(?=.*${second} at)`) as string,
      hint: expect.stringContaining('first shut down the other managers') as string,
    },
  },
});

/** What the node's engine says of its swarm: `active`, `locked` … */
const stateOf = async (node: Node): Promise<string> =>
  (await node.exec(['docker', 'info', '--format', '{{.Swarm.LocalNodeState}}'])).trim();

describe('a single autolocked manager', () => {
  let stage: Stage;
  let node: Node;
  let value: string;
  let key: string;
  let made: Outcome;
  const withKey = (name: string): string[] => ['--unlock-key-file', stage.path(name)];

  beforeAll(async () => {
    stage = await openStage('swarm-autolock');
    node = stage.swarm.node('manager-1');
    value = await seedService(stage.swarm, node);
    key = await autolock(node);
    await writeFile(stage.path('unlock'), `${key}\n`);
    await writeFile(stage.path('wrong'), `SWMKEY-1-${'A'.repeat(43)}\n`);
    made = await stage.backup(node.volume, 'one.age', ...withKey('unlock'));
  });
  afterAll(() => stage[Symbol.asyncDispose]());

  test('is backed up, with the advice to keep its unlock key', async () => {
    expect(made.exitCode, made.stderr).toBe(0);
    expect(made.json).toMatchObject({
      cluster: { autolock: true },
      warnings: [expect.stringContaining('unlock key')],
    });
    expect(await seenInside(node)).toEqual([value, 'config of keeper']);
  });

  test('is backed up without its unlock key, and not with a wrong one', async () => {
    expect(await stage.backup(node.volume, 'two.age')).toMatchObject({ exitCode: 0 });
    const wrong = await stage.backup(node.volume, 'three.age', ...withKey('wrong'));
    expect(wrong).toMatchObject(failsWith('wrong-unlock-key'));
    for (const text of [made.stderr, JSON.stringify(made.json), wrong.stderr]) {
      expect(text).not.toContain(key);
      expect(text).not.toContain('A'.repeat(43));
    }
  });

  test('is not touched by a restore without the key', async () => {
    const before = [await startOf(node), await digestOf(node)];
    const wrong = await stage.restore(node.volume, 'one.age', '--yes', ...withKey('wrong'));
    expect(wrong).toMatchObject(failsWith('wrong-unlock-key'));
    const keyless = await stage.restore(node.volume, 'one.age', '--yes');
    expect(keyless).toMatchObject(failsWith('no-unlock-key'));
    expect([await startOf(node), await digestOf(node)]).toEqual(before);
  });

  test('is restored with the key from the time of the backup, without a forced initialisation', async () => {
    await node.exec(['docker', 'swarm', 'unlock-key', '--rotate', '--quiet']);
    await node.exec(['docker', 'service', 'rm', 'keeper']);
    const { exitCode, json, stderr } = await stage.restore(
      node.volume,
      'one.age',
      '--yes',
      ...withKey('unlock'),
    );
    expect(exitCode, stderr).toBe(0);
    expect(json).toMatchObject({ strategy: 'unlock key' });
    expect(await servicesOf(node)).toEqual(['keeper']);
    expect(await seenInside(node)).toEqual([value, 'config of keeper']);
    expect((await node.exec(['docker', 'swarm', 'unlock-key', '--quiet'])).trim()).toBe(key);
  });
});

// Each test continues with the swarm that the one before has left.
describe('one of three managers', () => {
  let stage: Stage;
  let value: string;
  let made: Outcome;
  /** Has replaced manager-3, with an empty disk. */
  let fresh: Node;
  const manager = (): Node => stage.swarm.node('manager-2');
  const countManagers = (): Promise<string> =>
    manager().exec(['docker', 'info', '--format', '{{.Swarm.Managers}}']);

  beforeAll(async () => {
    stage = await openStage('swarm-managers', 3);
    value = await seedService(stage.swarm, manager());
    made = await stage.backup(manager().volume, 'second.age');
    const third = await stage.backup(stage.swarm.node('manager-3').volume, 'third.age');
    expect(third.exitCode, third.stderr).toBe(0);
  });
  afterAll(() => stage[Symbol.asyncDispose]());

  test('is backed up without a warning', () => {
    expect(made.exitCode, made.stderr).toBe(0);
    expect(made.json).toMatchObject({
      cluster: { managers: 3 },
      objects: { nodes: 3, services: 1 },
      warnings: [],
    });
  });

  test('is not restored while the others run', async () => {
    const refused = await stage.restore(manager().volume, 'second.age', '--yes');
    expect(refused).toMatchObject({
      exitCode: 1,
      json: { error: { code: 'others-alive', reason: expect.stringMatching(/manager-1.*manager-3/) } },
    });
  });

  test('is not restored while it is locked and the others run', async () => {
    const key = await autolock(manager());
    const stopped = await manager().stop();
    const locked = await stopped.start();
    stage.swarm.replace(locked);
    onTestFinished(async () => {
      await locked.engine.swarm.unlock(key);
      const update = ['docker', 'swarm', 'update', '--autolock=false'];
      await waitUntil('autolock to be turned off', async () => ({ done: await locked.exec(update) }));
      await stage.swarm.ready();
    });
    expect(await stateOf(locked)).toBe('locked');
    const before = [await startOf(locked), await digestOf(locked), await leftIn(locked)];
    const refused = await stage.restore(locked.volume, 'second.age', '--yes');
    expect(refused).toMatchObject(whileRunning('manager-1', 'manager-3'));
    expect([await startOf(locked), await digestOf(locked), await leftIn(locked)]).toEqual(before);
  });

  test('is not restored onto a new disk while the others run', async () => {
    await stage.swarm.node('manager-3').destroy();
    fresh = await stage.site.startNode({ name: 'manager-3', role: 'manager' });
    const refused = await stage.restore(fresh.volume, 'third.age');
    await fresh.stop();
    expect(refused).toMatchObject(whileRunning('manager-1', 'manager-2'));
  });

  test('is backed up while another one is down', async () => {
    await waitUntil('the others to miss it', async () => {
      const list = ['docker', 'node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}'];
      const status = await manager().exec(list);
      return status.includes('manager-3 Unreachable') ? { done: true } : { notYet: status };
    });
    const { exitCode, stderr } = await stage.backup(manager().volume, 'short.age');
    expect(exitCode, stderr).toBe(0);
  });

  test('is restored when the others are lost, and names them in its warnings, which say how they join again', async () => {
    const node = manager();
    const other = await stage.swarm.node('manager-1').stop();
    const restored = await stage.restore(node.volume, 'second.age', '--yes');
    expect(restored.exitCode, restored.stderr).toBe(0);
    expect(restored.json).toMatchObject({
      strategy: 'forced initialisation',
      warnings: [
        expect.stringMatching(/did not answer: (?=.*manager-1 at)(?=.*manager-3 at)/),
        expect.stringMatching(/raft still lists (?=.*manager-1)(?=.*manager-3)/),
      ],
    });
    expect(await countManagers()).toBe('1\n');
    // The lost members block nothing: the service moves to the node that there is.
    expect(await seenInside(node)).toEqual([value, 'config of keeper']);
    const back = await other.start();
    stage.swarm.replace(back);
    await back.exec(['docker', 'swarm', 'leave', '--force']);
    await node.exec(['docker', 'node', 'rm', '--force', 'manager-1']);
    const token = (await node.exec(['docker', 'swarm', 'join-token', '--quiet', 'manager'])).trim();
    await back.exec(['docker', 'swarm', 'join', '--token', token, node.address]);
    expect(await countManagers()).toBe('2\n');
  });

  test('is backed up as one of two, of which none can be missing', async () => {
    const { exitCode, stderr } = await stage.backup(manager().volume, 'two.age');
    expect(exitCode, stderr).toBe(0);
  });

  test('is restored into a stopped container while the others are stopped, with a warning', async () => {
    await Promise.all(['manager-1', 'manager-2'].map((name) => stage.swarm.node(name).kill()));
    const restored = await stage.restore(fresh.volume, 'third.age');
    expect(restored.exitCode, restored.stderr).toBe(0);
    // A stopped container can't probe another manager, and the warning says so of each.
    expect(restored.json).toMatchObject({
      warnings: expect.arrayContaining([
        expect.stringMatching(/(?=.*manager-1 at [^,]+is not running)(?=.*manager-2 at [^,]+is not running)/),
      ]),
    });
    // The restore has started it.
    expect(await seenInside(fresh)).toEqual([value, 'config of keeper']);
  });
});
