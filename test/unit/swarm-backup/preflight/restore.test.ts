// How a file can be restored follows from its manifest and its node key, before anything is touched.
import { expect, test } from 'vitest';
import type { Member } from '../../../../src/lab/engine/api.ts';
import type { Manager } from '../../../../src/swarm-backup/engine/manager.ts';
import {
  chooseStrategy,
  preflightRestore,
  requireKeeper,
} from '../../../../src/swarm-backup/preflight/restore.ts';
import type { Manifest } from '../../../../src/swarm-backup/file/manifest.ts';
import { NODE_CERTIFICATE, NODE_KEY } from '../../../../src/swarm-backup/file/node-key.ts';
import { EXPIRED, VALID } from '../../../support/certificates.ts';
import { newUnlockKey, sealedKey } from '../../../support/sealed-key.ts';
import { sampleManifest } from '../../../support/swarm-manifest.ts';

const unlockKey = newUnlockKey();
/** Files of a swarm directory, by path. */
const textsOf = (nodeKey: string, certificate = VALID) =>
  new Map([
    [NODE_KEY, nodeKey],
    [NODE_CERTIFICATE, certificate],
  ]);
const texts = textsOf(sealedKey(unlockKey).text);

const manifestOf = (autolock: boolean, managers: number): Manifest => ({
  ...sampleManifest,
  cluster: { ...sampleManifest.cluster, autolock, managers },
});

test.for([
  { autolock: false, managers: 1, by: 'forced initialisation' },
  { autolock: false, managers: 3, by: 'forced initialisation' },
  { autolock: true, managers: 1, by: 'unlock key' },
  { autolock: true, managers: 3, by: 'unsealed key' },
])('restores $managers managers, autolock $autolock, by $by', ({ autolock, managers, by }) => {
  expect(chooseStrategy(manifestOf(autolock, managers), texts, unlockKey)).toMatchObject({ by });
});

test('unseals the key of a single autolocked manager whose certificate has expired: no engine starts with it', () => {
  const expired = textsOf(sealedKey(unlockKey).text, EXPIRED);
  expect(chooseStrategy(manifestOf(true, 1), expired, unlockKey)).toMatchObject({ by: 'unsealed key' });
  expect(chooseStrategy(manifestOf(false, 1), expired, undefined)).toEqual({ by: 'forced initialisation' });
});

test.for([1, 3])(
  'refuses an autolocked swarm of %d managers without its key, and with a wrong one',
  (managers) => {
    const manifest = manifestOf(true, managers);
    expect(() => chooseStrategy(manifest, texts, undefined)).toThrow(
      expect.objectContaining({ code: 'no-unlock-key', hint: expect.stringContaining('--unlock-key-file') }),
    );
    expect(() => chooseStrategy(manifest, texts, newUnlockKey())).toThrow(
      expect.objectContaining({ code: 'wrong-unlock-key' }),
    );
  },
);

test('refuses several autolocked managers with a damaged raft key', () => {
  const damaged = sealedKey(unlockKey, { headers: { 'raft-dek': 'AAAA' } });
  expect(() => chooseStrategy(manifestOf(true, 3), textsOf(damaged.text), unlockKey)).toThrow(
    expect.objectContaining({ code: 'raft-key-damaged' }),
  );
});

test('refuses several autolocked managers when nothing keeps their new unlock key', () => {
  const strategy = chooseStrategy(manifestOf(true, 3), texts, unlockKey);
  expect(() => requireKeeper(strategy, {})).toThrow(
    expect.objectContaining({
      code: 'unlock-key-unkept',
      hint: expect.stringContaining('--new-unlock-key-file'),
    }),
  );
  expect(() => requireKeeper(strategy, { keepUnlockKey: async () => {} })).not.toThrow();
  expect(() => requireKeeper(chooseStrategy(manifestOf(true, 1), texts, unlockKey), {})).not.toThrow();
});

test('refuses an engine with nftables, which would be stopped in vain', async () => {
  const machine = (Driver: string): Manager =>
    ({
      name: 'this host',
      addresses: async () => [sampleManifest.node.address],
      root: { read: async () => undefined },
      engine: {
        info: async () => ({ FirewallBackend: { Driver } }),
        containers: { list: async () => [] },
      },
    }) as unknown as Manager;
  const preflight = (driver: string) =>
    preflightRestore(machine(driver), { state: 'none' }, { manifest: sampleManifest, yes: false });
  await expect(preflight('nftables')).rejects.toMatchObject({ code: 'no-swarm-mode' });
  expect(await preflight('iptables')).toMatchObject({ containers: [] });
});

test.for([
  ['the swarm of the file', sampleManifest.cluster.id, 'Do not restore: this swarm works'],
  ['another swarm', 'foreign', 'docker node demote m2 && until docker swarm leave'],
] as const)('says how a working manager of %s can be used', async ([, clusterId, advice]) => {
  const member = (ID: string): Member => ({
    ID,
    Version: { Index: 1 },
    Spec: { Role: 'manager', Availability: 'active' },
    Description: { Hostname: ID },
    Status: { State: 'ready' },
    ManagerStatus: { Reachability: 'reachable', Addr: '' },
  });
  const manager = {
    name: 'this host',
    addresses: async () => [sampleManifest.node.address],
  } as unknown as Manager;
  const members = ['m1', 'm2'].map(member);
  const probe = { state: 'manager', engine: '', nodeId: 'm2', clusterId, caDigest: '', members } as const;
  await expect(
    preflightRestore(manager, probe, { manifest: sampleManifest, yes: true }),
  ).rejects.toMatchObject({
    code: 'others-alive',
    message: expect.stringContaining('(m1)'),
    hint: expect.stringContaining(advice),
  });
});
