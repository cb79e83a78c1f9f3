// One of several managers is backed up, and is restored only when the others are gone.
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
  type Stage,
  startOf,
} from '../../support/swarm-backup-stage.ts';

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

// Each test continues with the swarm that the one before has left.
describe('one of three managers', () => {
  let stage: Stage;
  let value: string;
  let made: Outcome;
  /** Has replaced manager-3, with an empty disk. */
  let fresh: Node;
  const manager = (): Node => stage.swarm.node('manager-2');
  /** The swarm's own raft snapshot interval, which `--raft-snapshot` changes for a moment. */
  const INTERVAL = 9000;
  const readInterval = async (): Promise<number> =>
    Number(
      await manager().exec(['docker', 'info', '--format', '{{.Swarm.Cluster.Spec.Raft.SnapshotInterval}}']),
    );
  const countManagers = (): Promise<string> =>
    manager().exec(['docker', 'info', '--format', '{{.Swarm.Managers}}']);

  beforeAll(async () => {
    stage = await openStage('swarm-managers', 3);
    value = await seedService(stage.swarm, manager());
    await manager().exec(['docker', 'swarm', 'update', '--snapshot-interval', String(INTERVAL)]);
    made = await stage.backup(manager().volume, 'second.age', '--raft-snapshot');
    const third = await stage.backup(stage.swarm.node('manager-3').volume, 'third.age');
    expect(third.exitCode, third.stderr).toBe(0);
  });
  afterAll(() => stage[Symbol.asyncDispose]());

  test('is backed up after a raft snapshot, without a warning', async () => {
    expect(made.exitCode, made.stderr).toBe(0);
    expect(made.json).toMatchObject({
      cluster: { managers: 3 },
      objects: { nodes: 3, services: 1 },
      warnings: [],
    });
    expect(await manager().exec(['ls', '/var/lib/docker/swarm/raft/snap-v3-encrypted'])).toContain('.snap');
    expect(await readInterval()).toBe(INTERVAL);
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
    expect(await readInterval()).toBe(INTERVAL);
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
