// On which nodes of a drill the services run, and their data is put.
import { expect, test } from 'vitest';
import { planNodes } from '../../../../src/pipeline/deploy/nodes.ts';
import { readFiles } from '../../project/compose/files.ts';

const plan = async (
  services: Readonly<Record<string, readonly string[]>>,
  volumes = '[]',
  home?: 'manager' | 'worker',
) => {
  const lines = Object.entries(services).map(
    ([name, constraints]) =>
      `  ${name}: { image: a, volumes: ${volumes}, deploy: { placement: { constraints: ${JSON.stringify(constraints)} } } }`,
  );
  return planNodes(
    (await readFiles({ 'shop.yml': ['services:', ...lines].join('\n') })).services,
    undefined,
    home,
  );
};

test('the data is on a worker where the drill says so and the constraints allow it', async () => {
  const services = { web: [], db: ['node.labels.disk == fast'], proxy: ['node.role == manager'] };
  const { homes, nodes, topology } = await plan(services, '[]', 'worker');
  expect(Object.fromEntries(homes)).toEqual({
    shop_web: 'worker-1',
    shop_db: 'worker-1',
    shop_proxy: 'manager-1',
  });
  expect(nodes.map(({ labels }) => labels)).toEqual([{}, { disk: 'fast' }]);
  expect(topology).toEqual({ managers: 1, workers: 1 });
});

test('services that share data run on one node', async () => {
  const { homes } = await plan({ web: [], cron: ['node.role == worker'] }, '["uploads:/uploads"]');
  expect([...new Set(homes.values())]).toEqual(['worker-1']);
});

test('leaves out constraints that only nodes of production meet', async () => {
  const { dropped } = await plan({
    web: ['node.hostname==prod-1', 'node.platform.arch == x86_64', 'node.id != abc'],
  });
  expect(dropped.get('shop_web')).toEqual(['node.hostname==prod-1', 'node.platform.arch == x86_64']);
});

const HOST_PORT = '{ target: 53, published: 53, protocol: udp, mode: host }';
const planPorts = async (...services: readonly string[]) =>
  planNodes((await readFiles({ 'shop.yml': ['services:', ...services].join('\n') })).services);

test.for([
  ['the same port of the host', `[${HOST_PORT}]`, ['manager-1', 'worker-1']],
  [
    'the same number for another protocol',
    '[{ target: 53, published: 53, mode: host }]',
    ['manager-1', 'manager-1'],
  ],
  ['a port of the routing mesh', '[{ target: 53, published: 54 }]', ['manager-1', 'manager-1']],
] as const)('two services, the second with %s', async ([, ports, expected]) => {
  const { homes } = await planPorts(
    `  one: { image: a, ports: [${HOST_PORT}] }`,
    `  two: { image: a, ports: ${ports} }`,
  );
  expect([...homes.values()]).toEqual(expected);
});

test('each task with a port of the host has a node, with the labels that it needs', async () => {
  const deploy = 'deploy: { replicas: 2, placement: { constraints: [node.labels.edge == yes] } }';
  const { nodes } = await planPorts(`  proxy: { image: a, ports: [${HOST_PORT}], ${deploy} }`);
  expect(nodes.map(({ labels }) => labels)).toEqual([{ edge: 'yes' }, { edge: 'yes' }]);
});

test.for([
  [['node.labels.a == 1', 'node.labels.a == 2'], 'node.labels.a == 1 and node.labels.a == 2'],
  [['node.role == manager', 'node.role != manager'], 'node.role == manager and node.role != manager'],
  [['node.platform.os == windows'], 'node.platform.os == windows'],
] as const)('refuses %s at once, since no node can satisfy it', async ([constraints, named]) => {
  await expect(plan({ web: constraints })).rejects.toThrow(`service web: no node can satisfy ${named}`);
  await expect(plan({ web: [constraints[0].replace('windows', 'linux')] })).resolves.toBeDefined();
});

const constrained = (...all: string[][]) =>
  all.map((constraints, index) => ({ fullName: `s${index}`, constraints, mounts: [], ports: [] }) as never);

test('one node is enough until constraints contradict each other', () => {
  const nodesFor = (...all: string[][]) => planNodes(constrained(...all));
  expect(nodesFor([], ['node.labels.db == true'], ['node.role == manager'])).toMatchObject({
    topology: { managers: 1, workers: 0 },
    nodes: [{ name: 'manager-1', labels: { db: 'true' } }],
  });
  const split = nodesFor(['node.labels.disk == ssd'], ['node.labels.disk == hdd'], ['node.role != manager']);
  expect(split.topology).toEqual({ managers: 1, workers: 1 });
  expect(Object.fromEntries(split.homes)).toEqual({ s0: 'manager-1', s1: 'worker-1', s2: 'worker-1' });
  expect(nodesFor(['node.labels.db == true'], ['node.labels.db != true']).topology.workers).toBe(1);
});

test("constraints on production's own nodes are left out, and named", () => {
  const { topology, dropped } = planNodes(constrained(['node.hostname == prod-3', 'node.labels.a == b']));
  expect(topology).toEqual({ managers: 1, workers: 0 });
  expect([...dropped]).toEqual([['s0', ['node.hostname == prod-3']]]);
});

const THREE = { managers: 1, workers: 2 };
const LABELS = ['node.labels.db == yes', 'node.labels.web == yes'] as const;
const HOSTS = ['node.hostname == a', 'node.hostname == b'] as const;
const NFS = '{ driver_opts: { type: nfs, device: ":/uploads" } }';

function readPinned([db, web, backup = '']: readonly string[], uploads = '{}') {
  const on = (constraint = ''): string => `image: a, deploy: { placement: { constraints: [${constraint}] } }`;
  const lines = [
    'services:',
    `  backup: { ${on(backup)}, volumes: ['uploads:/uploads:ro'] }`,
    `  db: { ${on(db)} }`,
    `  web: { ${on(web)}, volumes: ['uploads:/uploads'] }`,
    `volumes: { uploads: ${uploads} }`,
  ];
  return readFiles({ 'shop.yml': lines.join('\n') });
}

test.for([
  ['gives each label a node', LABELS, THREE, '{}', 'worker-1 worker-2 worker-2'],
  ['adds no node for a label', LABELS, undefined, '{}', 'manager-1 manager-1 manager-1'],
  [
    'separates a sidecar from a local volume',
    [...LABELS, 'node.role == manager'],
    THREE,
    '{}',
    'worker-1 worker-2 manager-1',
  ],
  ['gives each host name a node', [...HOSTS, HOSTS[0]], undefined, '{}', 'manager-1 worker-1 manager-1'],
  [
    'keeps the users of network storage together',
    [...HOSTS, HOSTS[0]],
    THREE,
    NFS,
    'manager-1 manager-1 manager-1',
  ],
] as const)('a backup job drill %s', async ([, constraints, given, volume, expected]) => {
  const stack = await readPinned(constraints, volume);
  const { homes } = planNodes(stack.services, given, undefined, [stack]);
  expect(['db', 'web', 'backup'].map((name) => homes.get(`shop_${name}`)).join(' ')).toBe(expected);
});

test.for([LABELS, HOSTS])('other drills keep %s and %s on one node', async (constraints) => {
  const { homes } = planNodes((await readPinned(constraints)).services, THREE);
  expect([...new Set(homes.values())]).toEqual(['manager-1']);
});
