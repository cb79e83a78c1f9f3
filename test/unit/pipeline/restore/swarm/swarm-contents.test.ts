// What a swarm file brings for the stacks of a drill, and what production had otherwise than their compose files.
import { expect, test } from 'vitest';
import type { Member, ServiceInspection } from '../../../../../src/lab/engine/api.ts';
import type { ObjectFacts, ServiceFacts, StackFacts } from '../../../../../src/project/compose/facts.ts';
import {
  compareWithProduction,
  replaceReferences,
  swarmCameBack,
  withoutKnown,
} from '../../../../../src/pipeline/restore/swarm/swarm-contents.ts';
import { addressesOf } from '../../../../../src/pipeline/restore/swarm/restore-swarm.ts';
import type { Manifest, Objects } from '../../../../../src/swarm-backup/file/manifest.ts';
import type { Swarm } from '../../../../../src/lab/swarm/swarm.ts';

const object = (fullName: string, isExternal = true): ObjectFacts =>
  ({ name: fullName, fullName, isExternal }) as ObjectFacts;
const service = (name: string, image: string): ServiceFacts =>
  ({ name, fullName: `shop_${name}`, image }) as ServiceFacts;
const stack = (facts: Partial<StackFacts>): StackFacts =>
  ({ name: 'shop', services: [], networks: [], secrets: [], configs: [], ...facts }) as unknown as StackFacts;

test('an external secret that the swarm has needs no value; one that it lacks does, and one of a file is kept', () => {
  const secrets = [object('crm_pw'), object('new_pw'), object('shop_tls', false)];
  const known = {
    secrets: [
      { id: '1', name: 'crm_pw' },
      { id: '2', name: 'shop_tls' },
    ],
    configs: [{ id: '3', name: 'new_pw' }],
    networks: [],
  } as unknown as Objects;
  const [left] = withoutKnown([stack({ secrets })], known);
  expect(left?.secrets.map(({ fullName }) => fullName)).toEqual(['new_pw', 'shop_tls']);
  expect(withoutKnown([stack({ secrets })], undefined)[0]?.secrets).toEqual(secrets);
});

const ran = (Name: string, Image: string, file?: string): ServiceInspection =>
  ({
    Spec: {
      Name,
      Labels: file === undefined ? {} : { 'com.docker.stack.image': file },
      TaskTemplate: { ContainerSpec: { Image } },
    },
  }) as unknown as ServiceInspection;
const member = (Labels: Record<string, string>): Member => ({ Spec: { Labels } }) as unknown as Member;
const node = (labels: Record<string, string>) => ({ name: 'manager-1', role: 'manager' as const, labels });

test('a swarm that is as the compose files say has no differences, although its images have digests', () => {
  const services = [
    ran('shop_db', 'postgres:17@sha256:aa', 'postgres:17'),
    ran('shop_web', 'shop/web:1@sha256:bb'),
  ];
  const stacks = [
    stack({ services: [service('db', 'postgres:17'), service('web', 'shop/web:1@sha256:bb')] }),
  ];
  const production = { services, members: [member({}), member({ db: 'true' })] };
  expect(compareWithProduction(production, stacks, { nodes: [node({ db: 'true' })] })).toEqual([]);
});

test('another image, a service or a label that production had not, and services without a file are named', () => {
  const services = [ran('shop_db', 'postgres:15@sha256:aa', 'postgres:15'), ran('proxy', 'traefik:3')];
  const stacks = [stack({ services: [service('db', 'postgres:17'), service('web', 'shop/web:1')] })];
  const production = { services, members: [member({ db: 'false' })] };
  expect(compareWithProduction(production, stacks, { nodes: [node({ db: 'true' })] })).toEqual([
    'db: production ran postgres:15, its compose file says postgres:17',
    'web: production had no such service when the swarm was backed up',
    'no node of production had the label db=true: the drill set it',
    'not started, since no compose file defines them: proxy',
  ]);
});

test('the machine gets each address that the manager expects, and none that means any', () => {
  const manifest = (init: Partial<Manifest['init']>): Pick<Manifest, 'init' | 'node'> =>
    ({
      init: { AdvertiseAddr: '10.0.0.5:2377', ListenAddr: '0.0.0.0:2377', DataPathAddr: '', ...init },
      node: { address: '10.0.0.5' },
    }) as Manifest;
  expect(addressesOf(manifest({}))).toEqual(['10.0.0.5']);
  expect(addressesOf(manifest({ ListenAddr: '10.0.0.6:2377', DataPathAddr: '192.168.1.5' }))).toEqual([
    '10.0.0.5',
    '10.0.0.6',
    '192.168.1.5',
  ]);
  expect(addressesOf(manifest({ ListenAddr: '[::]:2377' }))).toEqual(['10.0.0.5']);
});

test('without the swarm file, a service has another value at the same path, and keeps what its own files bring', () => {
  const File = { Name: 'password' };
  const spec = (...Secrets: object[]): ServiceInspection['Spec'] =>
    ({ Name: 'shop_web', TaskTemplate: { ContainerSpec: { Secrets } } }) as ServiceInspection['Spec'];
  const own = { SecretName: 'shop_tls', SecretID: '2' };
  const known = { SecretName: 'crm_pw', SecretID: '1', File };
  expect(replaceReferences(spec(known, own), new Set(['crm_pw']), { secret: '8', config: '9' })).toEqual(
    spec({ SecretName: 'swarm-drill-empty', SecretID: '8', File }, own),
  );
});

const backedUp = {
  createdAt: '2026-12-19T02:00:00Z',
  cluster: { id: 'c1' },
  objects: {
    secrets: [{ id: 's1', name: 'crm_pw' }],
    configs: [],
    networks: [{ id: 'n1', name: 'ingress' }],
  },
} as unknown as Manifest;

const swarmWith = (secret: string, ID = 'c1'): Swarm => {
  const none = { list: async () => [] };
  const engine = {
    swarm: { inspect: async () => ({ ID }) },
    nodes: none,
    services: none,
    configs: none,
    networks: { list: async () => [{ Id: 'n1', Name: 'ingress' }] },
    secrets: { list: async () => [{ ID: secret, Spec: { Name: 'crm_pw' } }] },
  };
  return { manager: async () => ({ engine }) } as unknown as Swarm;
};
const observe = (swarm: Swarm) => swarmCameBack(swarm, backedUp).observe();

test('a swarm with all that its file lists passes', async () => {
  expect(await observe(swarmWith('s1'))).toMatchObject({
    compared: 3,
    differences: [],
    detail: 'of 2026-12-19, with 1 secret, 0 configs, 1 network',
  });
});

test('a secret that was created again under its name, and another swarm, are differences', async () => {
  expect(await observe(swarmWith('s2'))).toMatchObject({
    reasons: [{ code: 'swarm-object-missing', is: 'fault', subject: 'crm_pw', params: { kind: 'secret' } }],
  });
  expect(await observe(swarmWith('s1', 'c2'))).toMatchObject({
    reasons: [{ code: 'swarm-id-changed', is: 'fault', params: { expected: 'c1', id: 'c2' } }],
  });
});
