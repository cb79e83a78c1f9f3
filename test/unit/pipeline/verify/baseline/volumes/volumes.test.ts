// Checks of mounted volumes, without a volume: which facts are a difference, and which are not.
import { expect, test } from 'vitest';
import {
  dataInVolumes,
  writtenPaths,
} from '../../../../../../src/pipeline/verify/baseline/volumes/data-in-volumes.ts';
import {
  volumeDifferences,
  type MountedVolume,
} from '../../../../../../src/pipeline/verify/baseline/volumes/mounted-volumes.ts';
import { volumesPinned } from '../../../../../../src/pipeline/verify/baseline/volumes/pinned.ts';
import type { ServiceMount } from '../../../../../../src/lab/engine/api.ts';
import { createInMemorySwarm } from '../../../../../support/in-memory-swarm.ts';

const was: MountedVolume = {
  volume: 'shop_files',
  driver: 'local',
  copies: 1,
  owner: '1000:1000',
  mode: '0750',
  entries: 12,
  isWritable: true,
  unreadable: 0,
  unwritable: 2,
};

const PLACE = 'shop_web.1: /srv/files';
const differencesTo = (now: MountedVolume | undefined) => volumeDifferences(PLACE, was, now);

test('finds an unchanged volume equal, also with other data in it', () => {
  expect(differencesTo({ ...was, entries: 9, unwritable: 0 })).toEqual([]);
});

test.for<[Partial<MountedVolume>, string, object]>([
  [{ volume: 'anonymous' }, 'mounted-volume-replaced', { before: 'shop_files', now: 'anonymous' }],
  [{ driver: 'nfs' }, 'mounted-volume-driver-changed', { before: 'local', now: 'nfs' }],
  [{ owner: '0:0' }, 'mounted-volume-owner-changed', { before: '1000:1000', now: '0:0' }],
  [{ mode: '0755' }, 'mounted-volume-mode-changed', { before: '0750', now: '0755' }],
  [{ entries: 0 }, 'mounted-volume-empty', { entriesBefore: 12 }],
  [{ isWritable: false }, 'mounted-volume-root-unwritable', {}],
  [{ unreadable: 1 }, 'mounted-volume-entries-unreadable', { denied: 1, entries: 12, deniedBefore: 0 }],
  [{ unwritable: 12 }, 'mounted-volume-entries-unwritable', { denied: 12, entries: 12, deniedBefore: 2 }],
  [{ copies: 2 }, 'mounted-volume-on-more-nodes', { volume: 'shop_files', nodes: 2, nodesBefore: 1 }],
])('finds %o', ([changed, code, params]) => {
  expect(differencesTo({ ...was, ...changed })).toMatchObject([{ code, subject: PLACE, params }]);
});

test('finds a volume that no running task mounts', () => {
  expect(differencesTo(undefined)).toMatchObject([{ code: 'mounted-volume-missing', subject: PLACE }]);
});

test('lists what a container wrote, without mounts, directories on the path to them and ephemeral files', () => {
  const changed = (Path: string, Kind: 0 | 1 | 2 = 1) => ({ Path, Kind });
  const changes = [
    changed('/srv', 0),
    changed('/srv/files'),
    changed('/app'),
    changed('/app/web.py'),
    changed('/data'),
    changed('/data/a'),
    changed('/data/b', 0),
    changed('/data/gone', 2),
    changed('/tmp', 0),
    changed('/tmp/x'),
    changed('/tmpfiles'),
  ];
  expect(writtenPaths(changes, ['/srv/files', '/app/web.py', '/tmp'])).toEqual([
    '/data/a',
    '/data/b',
    '/tmpfiles',
  ]);
});

test('does not take a mounted secret or config for data, whether its path is relative or not', async () => {
  const { swarm, engine } = createInMemorySwarm();
  const config = (Name: string) => ({ ConfigID: Name, ConfigName: Name, File: { Name } });
  const secret = { SecretID: 'token', SecretName: 'token', File: { Name: 'token' } };
  await engine.services.create({
    Name: 'web',
    TaskTemplate: {
      ContainerSpec: {
        Image: 'server',
        Secrets: [secret],
        Configs: [config('settings'), config('/app/settings')],
      },
    },
  });
  const paths = [
    '/settings',
    '/app',
    '/app/settings',
    '/run',
    '/run/secrets',
    '/run/secrets/token',
    '/token',
  ];
  engine.containers.changes = async () => paths.map((Path) => ({ Path, Kind: 1 }));
  expect(await dataInVolumes(swarm, { ephemeral: [] }).observe()).toMatchObject({
    compared: 1,
    reasons: [
      {
        code: 'data-outside-volumes',
        subject: expect.stringMatching(/^web\S+$/),
        is: 'fault',
        params: { paths: ['/token'], more: 0 },
      },
    ],
  });
});

interface Deployed {
  readonly constraints?: readonly string[];
  readonly mount?: ServiceMount;
  readonly mode?: object;
}

const VOLUME: ServiceMount = { Type: 'volume', Source: 'data', Target: '/data' };

async function observePinned({ constraints = [], mount = VOLUME, mode }: Deployed, workers = 2) {
  const { swarm, engine } = createInMemorySwarm({}, { workers });
  await engine.services.create({
    Name: 'db',
    Mode: mode ?? { Replicated: { Replicas: 1 } },
    TaskTemplate: {
      ContainerSpec: { Image: 'server', Mounts: [mount] },
      Placement: { Constraints: constraints },
    },
  });
  return volumesPinned(swarm).observe();
}

test('finds a service that may start where its volume is not', async () => {
  expect(await observePinned({})).toMatchObject({
    compared: 1,
    reasons: [
      {
        code: 'service-not-pinned',
        subject: 'db',
        is: 'fault',
        params: { nodes: ['manager-1', 'worker-1', 'worker-2'], volumes: ['data'] },
      },
    ],
  });
  expect(await observePinned({ constraints: ['node.role == worker'] })).toMatchObject({
    reasons: [{ code: 'service-not-pinned', is: 'fault', params: { nodes: ['worker-1', 'worker-2'] } }],
  });
});

test('does not call a service pinned just because the swarm has one node', async () => {
  expect(await observePinned({}, 0)).toMatchObject({ compared: 0, excluded: [{ count: 1 }] });
  expect(await observePinned({ constraints: ['node.hostname == manager-1'] }, 0)).toEqual({
    compared: 1,
    reasons: [],
    differences: [],
  });
});

test('finds a service that may start nowhere', async () => {
  expect(await observePinned({ constraints: ['node.labels.data == here'] })).toMatchObject({
    reasons: [{ code: 'no-node-meets-constraints', is: 'fault' }],
  });
});

test('accepts a service with one node, and compares none whose volumes are not tied to a node', async () => {
  expect(await observePinned({ constraints: ['node.hostname == worker-2'] })).toMatchObject({
    compared: 1,
    differences: [],
  });
  const elsewhere: Deployed[] = [
    { mode: { Global: {} } },
    { mount: { ...VOLUME, Source: 'data-{{.Node.Hostname}}' } },
    { mount: { ...VOLUME, VolumeOptions: { DriverConfig: { Name: 'plugin' } } } },
    { mount: { ...VOLUME, VolumeOptions: { DriverConfig: { Options: { type: 'nfs' } } } } },
    { mount: { Type: 'bind', Source: '/srv', Target: '/data' } },
  ];
  for (const one of elsewhere)
    expect(await observePinned(one)).toMatchObject({ compared: 0, differences: [] });
});
