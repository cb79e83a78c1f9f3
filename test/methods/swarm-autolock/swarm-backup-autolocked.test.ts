// All managers of an autolocked swarm are lost: the backup of one is restored, the swarm is locked again, and nothing is left unsealed,
// also when the restore is refused or killed.
import { readFile, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { clientAt } from '../../../src/lab/engine/connect.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { siteManager } from '../../../src/swarm-backup/engine/site-node.ts';
import { isKeyEncrypted, NODE_CERTIFICATE, NODE_KEY } from '../../../src/swarm-backup/file/node-key.ts';
import { parseKeyFile } from '../../../src/swarm-backup/autolock/key-file.ts';
import { renewPrivateKey } from '../../../src/swarm-backup/autolock/renew-key.ts';
import { unsealKeyFile } from '../../../src/swarm-backup/autolock/unseal.ts';
import { newUnlockKey } from '../../support/sealed-key.ts';
import { SecretListener } from '../../support/secret-listener.ts';
import {
  autolock,
  digestOf,
  killedAfter,
  leftIn,
  onNode,
  openStage,
  type Outcome,
  seedService,
  seenInside,
  servicesOf,
  type Stage,
  startOf,
} from '../../support/swarm-backup-stage.ts';

let stage: Stage;
let node: Node;
let value: string;
let key: string;
let made: Outcome;
/** The key file of the manager that was backed up. */
let lostKey: string;
let attempts = 0;

const nodeKey = async (): Promise<string> => (await siteManager(stage.site, node).root.read(NODE_KEY)) ?? '';
const options = (...more: string[]): string[] => ['--unlock-key-file', stage.path('key'), ...more];
/** A new file each time: an existing one is refused. */
const newKeyFile = (): string => stage.path(`new-${++attempts}`);

beforeAll(async () => {
  stage = await openStage('swarm-locked', 2);
  const { swarm } = stage;
  node = swarm.node('manager-2');
  value = await seedService(swarm, node);
  key = await autolock(node);
  await writeFile(stage.path('key'), `${key}\n`);
  await writeFile(stage.path('other-key'), `${newUnlockKey()}\n`);
  made = await stage.backup(node.volume, 'locked.age', ...options());
  lostKey = await nodeKey();
  for (const { name } of swarm.managers) await swarm.node(name).destroy();
  node = await stage.site.startNode({ name: 'manager-2', role: 'manager' });
});
afterAll(() => stage[Symbol.asyncDispose]());

test('is backed up with the advice to keep its unlock key', () => {
  expect(made.exitCode, made.stderr).toBe(0);
  expect(made.json).toMatchObject({
    cluster: { autolock: true, managers: 2 },
    warnings: [expect.stringContaining('a restore needs the current unlock key')],
  });
});

test.for<[string, string, () => string[]]>([
  ['without its unlock key', 'no-unlock-key', () => ['--new-unlock-key-file', newKeyFile()]],
  [
    'with another unlock key',
    'wrong-unlock-key',
    () => ['--unlock-key-file', stage.path('other-key'), '--new-unlock-key-file', newKeyFile()],
  ],
  ['when nothing keeps its new unlock key', 'unlock-key-unkept', () => options()],
])('is not restored %s, and nothing is touched', async ([, code, given]) => {
  const before = [await startOf(node), await leftIn(node)];
  const refused = await stage.restore(node.volume, 'locked.age', ...given());
  expect(refused).toMatchObject({ exitCode: 1, json: { error: { code, blame: 'finding' } } });
  expect([await startOf(node), await leftIn(node)]).toEqual(before);
});

describe('a restore', () => {
  let restored: Outcome;
  let newKey: string;
  const ears = SecretListener.open([clientAt(inject('lab').host)]);

  beforeAll(async () => {
    const file = newKeyFile();
    await using _listening = ears;
    restored = await stage.restore(node.volume, 'locked.age', ...options('--new-unlock-key-file', file));
    newKey = (await readFile(file, 'utf8').catch(() => '')).trim();
  });

  test('brings the swarm back with its services, secrets and identity', async () => {
    expect(restored.exitCode, restored.stderr).toBe(0);
    expect(restored.json).toMatchObject({
      strategy: 'unsealed key',
      hasNewUnlockKey: true,
      cluster: made.json['cluster'],
      node: made.json['node'],
    });
    expect(await seenInside(node)).toEqual([value, 'config of keeper']);
  });

  test('locks it again, with a new unlock key and new keys for what was unsealed', async () => {
    expect(newKey).toMatch(/^SWMKEY-1-/);
    expect(newKey).not.toBe(key);
    expect((await node.exec(['docker', 'swarm', 'unlock-key', '--quiet'])).trim()).toBe(newKey);
    const text = await nodeKey();
    expect(isKeyEncrypted(text)).toBe(true);
    expect(() => unsealKeyFile(text, key)).toThrow(expect.objectContaining({ code: 'wrong-unlock-key' }));
    const [before, now] = [unsealKeyFile(lostKey, key), unsealKeyFile(text, newKey)].map(parseKeyFile);
    expect(now?.body).not.toBe(before?.body);
    expect(now?.headers.get('raft-dek')).not.toBe(before?.headers.get('raft-dek'));
  });

  test('repeats the request for a new private key if the first one had no effect', async () => {
    const manager = siteManager(stage.site, node);
    const before = parseKeyFile(unsealKeyFile(await nodeKey(), newKey));
    // No renewal is under way, as after a request that has failed.
    await renewPrivateKey(manager, await manager.root.read(NODE_CERTIFICATE));
    const text = await nodeKey();
    expect(isKeyEncrypted(text)).toBe(true);
    const now = parseKeyFile(unsealKeyFile(text, await node.engine.swarm.unlockKey()));
    expect(now.body).not.toEqual(before.body);
  });

  test('shows no key in arguments, environments, inspections, output or the intent log', async () => {
    const log = await node.exec(['cat', '/var/lib/docker/swarm-drill.json']);
    const output = `${JSON.stringify(restored.json)}\n${restored.stderr}`;
    for (const place of [ears.arguments, ears.environments, ears.inspected, output, log]) {
      for (const secret of [key, newKey]) expect(place).not.toContain(secret.slice('SWMKEY-1-'.length));
      expect(place).not.toContain('PRIVATE KEY');
    }
    // The ears work: what was not secret was heard.
    expect(ears.arguments).toContain(`--unlock-key-file ${stage.path('key')}`);
  });
});

describe('a restore that is killed', () => {
  const current = async (): Promise<unknown[]> => [
    await digestOf(node),
    (await leftIn(node)).filter((entry) => entry !== 'swarm-drill.json'),
  ];
  const killRestoreAfter = (step: string): Promise<unknown> => {
    const args = ['restore', ...onNode(stage.site, node.volume), '--input', stage.path('locked.age')];
    const more = options('--yes', '--force', '--new-unlock-key-file', newKeyFile());
    return killedAfter(step, [...args, ...stage.opened, ...more]);
  };

  test('is undone by a backup, which removes the unsealed key', async () => {
    const before = await current();
    await killRestoreAfter('write the unsealed node key');
    expect(isKeyEncrypted(await nodeKey())).toBe(false);
    // The unlock key is that of the file; the old swarm has another one by now.
    const next = await stage.backup(node.volume, 'next.age', '--overwrite', ...options());
    expect(next).toMatchObject({ exitCode: 1, json: { error: { code: 'wrong-unlock-key' } } });
    expect(next.stderr).toContain('remove the unsealed node key');
    expect(await current()).toEqual(before);
    expect(isKeyEncrypted(await nodeKey())).toBe(true);
  });

  test('is repeated by a restore, and not undone by a backup, once the new cluster runs', async () => {
    await killRestoreAfter('force a new cluster');
    expect(isKeyEncrypted(await nodeKey())).toBe(true);
    const next = await stage.backup(node.volume, 'next.age', '--overwrite', ...options());
    expect(next).toMatchObject({ exitCode: 1, json: { error: { code: 'restore-in-use' } } });
    const more = options('--yes', '--force', '--new-unlock-key-file', newKeyFile());
    const { exitCode, stderr } = await stage.restore(node.volume, 'locked.age', ...more);
    expect(exitCode, stderr).toBe(0);
    expect(await servicesOf(node)).toEqual(['keeper']);
    expect(await seenInside(node)).toEqual([value, 'config of keeper']);
  });
});
