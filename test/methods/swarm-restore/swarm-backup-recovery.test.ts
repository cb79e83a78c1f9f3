// Failures half-way: a failed restore puts the old state back, and a killed command is recovered by the next one.
import { randomFillSync } from 'node:crypto';
import { copyFile, mkdir, readdir, readFile } from 'node:fs/promises';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { connect } from '../../../src/lab/engine/connect.ts';
import { NODE_START } from '../../../src/lab/prepare.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { runProgram } from '../../../src/support/program/command.ts';
import { Node } from '../../../src/lab/swarm/node/node.ts';
import {
  digestOf,
  forge,
  interruptedAfter,
  killedAfter,
  leftIn,
  onNode,
  openStage,
  seedService,
  seenInside,
  servicesOf,
  startOf,
  type Stage,
  startService,
} from '../../support/swarm-backup-stage.ts';

let stage: Stage;
let node: Node;
let name: string;
let value: string;

beforeAll(async () => {
  stage = await openStage('swarm-recovery');
  node = stage.swarm.node('manager-1');
  name = node.volume;
  value = await seedService(stage.swarm, node);
  expect(await stage.backup(name, 'good.age')).toMatchObject({ exitCode: 0 });
  await startService(stage.swarm, node, 'later');
});
afterAll(() => stage[Symbol.asyncDispose]());

let before: [string, string[]];
beforeEach(async () => {
  before = [await digestOf(node), (await leftIn(node)).filter((entry) => entry !== 'swarm-drill.json')];
});

/** The old swarm with the service that is not in the backup, and nothing unfinished. */
async function expectTheOldState(): Promise<void> {
  expect(await servicesOf(node)).toEqual(['keeper', 'later']);
  expect(await seenInside(node)).toEqual([value, 'config of keeper']);
  expect([
    await digestOf(node),
    (await leftIn(node)).filter((entry) => entry !== 'swarm-drill.json'),
  ]).toEqual(before);
  const log = await node.exec(['sh', '-c', 'cat /var/lib/docker/swarm-drill.json 2>/dev/null || echo {}']);
  expect(JSON.parse(log)).not.toHaveProperty('operation');
}

test('puts the old state back when the restored swarm differs from the manifest', async () => {
  await forge(stage, 'good.age', 'ghost.age', {
    manifest: (manifest) => ({
      ...manifest,
      objects: {
        ...manifest.objects,
        services: [...manifest.objects.services, { id: 'ghost', name: 'ghost' }],
      },
    }),
  });
  const { exitCode, json } = await stage.restore(name, 'ghost.age', '--yes');
  expect(exitCode).toBe(1);
  expect(json).toMatchObject({
    ok: false,
    error: {
      code: 'not-the-same',
      blame: 'finding',
      reason: expect.stringMatching(
        /is back in its previous swarm state.*services: ghost \(ghost\) is missing/,
      ),
    },
  });
  await expectTheOldState();
});

test('puts the old state back when the engine refuses the copy (its log is garbage)', async () => {
  await forge(stage, 'good.age', 'garbage.age', {
    content: (path, bytes) => (path.endsWith('.wal') ? randomFillSync(Buffer.alloc(bytes.length)) : bytes),
  });
  const { exitCode, json } = await stage.restore(name, 'garbage.age', '--yes');
  expect({ exitCode, json }).toMatchObject({
    exitCode: 1,
    json: { ok: false, error: { code: 'state-refused', blame: 'finding' } },
  });
  await expectTheOldState();
});

test('leaves no file when its disk is full', async () => {
  await mkdir(stage.path('small'));
  await runProgram('mount', ['-t', 'tmpfs', '-o', 'size=12k', 'none', stage.path('small')]);
  try {
    const { exitCode, json } = await stage.backup(name, 'small/full.age');
    expect({ exitCode, json }).toMatchObject({
      exitCode: 2,
      json: { error: { code: 'file-system', blame: 'harness', reason: expect.stringContaining('ENOSPC') } },
    });
    expect(await readdir(stage.path('small'))).toEqual([]);
  } finally {
    await runProgram('umount', [stage.path('small')]);
  }
  await expectTheOldState();
});

const restoring = (): string[] => [
  ...['restore', ...onNode(stage.site, name), '--input', stage.path('good.age'), ...stage.opened, '--yes'],
];
const backingUp = (): string[] => [
  ...[
    'backup',
    ...onNode(stage.site, name),
    '--output',
    stage.path('killed.age'),
    '--overwrite',
    ...stage.sealed,
  ],
];

test('a backup recovers a restore that was killed while there was no swarm directory', async () => {
  await killedAfter('set the old swarm directory aside', restoring());
  const next = await stage.backup(name, 'next.age', '--overwrite');
  expect(next.exitCode, next.stderr).toBe(0);
  expect(next.json).toMatchObject({ ok: true, recovered: 'restore', objects: { services: 2 } });
  await expectTheOldState();
});

test('a backup that was killed after it has written its file leaves nothing to undo', async () => {
  await copyFile(stage.path('good.age'), stage.path('killed.age'));
  await killedAfter('write the file', backingUp());
  await expectTheOldState();
  const next = await stage.backup(name, 'next.age', '--overwrite');
  expect(next.exitCode, next.stderr).toBe(0);
  expect(next.json).toMatchObject({ ok: true, recovered: null, objects: { services: 2 } });
  // An earlier file stays until there is another complete one.
  expect((await readdir(stage.path('.'))).filter((file) => file.startsWith('killed'))).toEqual([
    'killed.age',
  ]);
  expect(await readFile(stage.path('killed.age'))).toEqual(await readFile(stage.path('good.age')));
});

test('leaves it to a person which swarm stays when a restore was killed after "force a new cluster"', async () => {
  await killedAfter('force a new cluster', restoring());
  const refused = await stage.backup(name, 'next.age', '--overwrite');
  expect(refused).toMatchObject({ exitCode: 1, json: { error: { code: 'restore-in-use' } } });
  expect(await servicesOf(node)).toEqual(['keeper']);
  // A restore puts the old swarm back first. Without --yes it ends there.
  const next = await stage.restore(name, 'good.age');
  expect(next).toMatchObject({ exitCode: 1, json: { error: { code: 'swarm-exists' } } });
  const preserved = (await leftIn(node)).filter((entry) => entry.startsWith('swarm.undone-'));
  expect(preserved).toHaveLength(1);
  await node.exec(['rm', '-r', ...preserved.map((entry) => `/var/lib/docker/${entry}`)]);
  await expectTheOldState();
});

/** Part of the reason once the restore has begun. */
const PUT_BACK = expect.stringContaining('is back in its previous swarm state') as string;

// Nothing to undo; only the copy; a stopped engine. The failed and the killed restores cover the later steps.
test.each([
  ['probe the swarm', undefined],
  ['unpack the copy', PUT_BACK],
  ['stop the engine', PUT_BACK],
])('keeps or puts back the old state when a restore is interrupted after "%s"', async (step, reason) => {
  const { exitCode, json, stderr } = await interruptedAfter(step, restoring());
  expect({ exitCode, json }, stderr).toMatchObject({
    exitCode: 2,
    json: {
      ok: false,
      error: { code: 'stopped', blame: 'harness', ...(reason !== undefined && { reason }) },
    },
  });
  await expectTheOldState();
});

/** Fills the disk of the engine's data root until only `bytes` are free. */
async function leave(on: Node, bytes: number): Promise<void> {
  const free = async (): Promise<number> => {
    const [blocks, size] = (await on.exec(['stat', '-f', '-c', '%a %S', '/var/lib/docker'])).split(' ');
    return Number(blocks) * Number(size);
  };
  const filler = Math.floor((await free()) - bytes);
  await on.exec(['sh', '-c', 'head -c "$1" /dev/zero >/var/lib/docker/filler', 'sh', String(filler)]);
  expect(await free()).toBeLessThanOrEqual(bytes);
}

// The last one: it destroys the node.
test('does not stop the swarm when the disk is too small for the copy', async () => {
  const size = 60_000_000;
  await forge(stage, 'good.age', 'large.age', {
    content: (path, bytes) => (path.endsWith('.wal') ? randomFillSync(Buffer.alloc(size)) : bytes),
  });
  await node.destroy();
  const { lab, labels, network } = stage.site;
  const volume = `${name}-small`;
  await connect(lab.host).volumes.create({
    Name: volume,
    Labels: { ...labels },
    DriverOpts: { type: 'tmpfs', device: 'tmpfs', o: 'size=300m' },
  });
  const script = await readFile(NODE_START, 'utf8');
  const identity = { name: 'manager-1', role: 'manager' } as const;
  const address = stage.site.addressOf(identity);
  const small = await Node.start(lab, { ...identity, address, network, volume, labels, script });
  try {
    await small.exec(['docker', 'swarm', 'init', '--advertise-addr', address]);
    await waitUntil('the engine to reserve space for its next log', async () => {
      const names = await small.exec(['ls', '/var/lib/docker/swarm/raft/wal-v3-encrypted']);
      return names.includes('.tmp') ? { done: true } : { notYet: names };
    });
    await leave(small, size / 2);
    const there = [await startOf(small), await digestOf(small)];
    const { exitCode, json } = await stage.restore(volume, 'large.age', '--yes');
    expect({ exitCode, json }).toMatchObject({
      exitCode: 2,
      json: { error: { blame: 'harness', reason: expect.stringContaining('no space left on device') } },
    });
    expect([await startOf(small), await digestOf(small)]).toEqual(there);
    expect(await leftIn(small)).toEqual(['swarm', 'swarm-drill.json']);
  } finally {
    await small.destroy();
  }
});
