import { describe, expect, test } from 'vitest';
import type { NetworkSpec, ServiceSpec, TaskSpec } from '../../../../../../../src/lab/engine/api.ts';
import {
  findChanges,
  listUnpinnedImages,
  type StackObjects,
} from '../../../../../../../src/pipeline/backup/methods/stack/git-stack/changes.ts';

const DIGEST = `sha256:${'a'.repeat(64)}`;
const web = (Image: string, more: Partial<TaskSpec> = {}): ServiceSpec => ({
  Name: 'web',
  TaskTemplate: { ContainerSpec: { Image }, ...more },
});
const stackOf = (spec: ServiceSpec, more: Partial<StackObjects> = {}): StackObjects => ({
  services: [spec],
  networks: [],
  configs: [],
  secrets: [],
  ...more,
});
const changes = (running: StackObjects, desired: StackObjects): string[] =>
  findChanges(running, desired, 'the compose files');

describe("what the client added from the registry's answer", () => {
  const Platforms = [{ Architecture: 'amd64', OS: 'linux' }];
  const deployed = stackOf(web(`shop:1@${DIGEST}`, { Placement: { Platforms } }));

  test('is not a change: digest, platforms, or both', () => {
    expect(changes(deployed, stackOf(web('shop:1')))).toEqual([]);
    expect(changes(stackOf(web(`shop:1@${DIGEST}`)), stackOf(web('shop:1')))).toEqual([]);
    expect(changes(deployed, stackOf(web(`shop:1@${DIGEST}`)))).toEqual([]);
  });

  test('does not hide another tag, another pinned digest or another constraint', () => {
    expect(changes(deployed, stackOf(web('shop:2')))).toHaveLength(1);
    expect(changes(deployed, stackOf(web(`shop:1@sha256:${'b'.repeat(64)}`)))).toHaveLength(1);
    const Constraints = ['node.role==worker'];
    const constrained = stackOf(web(`shop:1@${DIGEST}`, { Placement: { Platforms, Constraints } }));
    expect(changes(constrained, stackOf(web('shop:1')))).toEqual([
      expect.stringMatching(/^web\.TaskTemplate\.Placement/),
    ]);
  });
});

test('compares ids of tunnels only where the compose files have some', () => {
  const front = (ids?: string): NetworkSpec => ({
    Name: 'front',
    Driver: 'overlay',
    Options: { encrypted: '', ...(ids ? { 'com.docker.network.driver.overlay.vxlanid_list': ids } : {}) },
  });
  const differences = (current: NetworkSpec, desired: NetworkSpec) =>
    changes(stackOf(web('shop:1'), { networks: [current] }), stackOf(web('shop:1'), { networks: [desired] }));
  expect(differences(front('4097'), front())).toEqual([]);
  expect(differences(front('5000'), front('5000'))).toEqual([]);
  expect(differences(front('300,4097'), front('300'))).toEqual([]);
  expect(differences(front('4097'), front('5000'))).toEqual([
    expect.stringMatching(/^network front\.Options\..*vxlanid_list: was "5000", is "4097"$/),
  ]);
});

test('names what is only in the compose files, and what is only in the swarm', () => {
  const desired = stackOf(web('shop:1'), {
    networks: [{ Name: 'front' }],
    configs: [{ Name: 'settings' }],
    secrets: [{ Name: 'token' }],
  });
  expect(changes(stackOf({ ...web('old'), Name: 'old' }), desired)).toEqual([
    'service web is not deployed',
    'service old is in the swarm, but not in the compose files',
    'no network front',
    'no config settings',
    'no secret token',
  ]);
});

test('lists images that the compose files do not pin, with the digest that runs', () => {
  const unpinned = (desired: string, running: string) => listUnpinnedImages([web(desired)], [web(running)]);
  expect(unpinned(`shop:1@${DIGEST}`, `shop:1@${DIGEST}`)).toEqual([]);
  expect(unpinned('shop:latest', `shop:latest@${DIGEST}`)).toEqual([
    { service: 'web', image: 'shop:latest', digest: DIGEST },
  ]);
  expect(unpinned('shop', 'shop')).toEqual([{ service: 'web', image: 'shop' }]);
});
