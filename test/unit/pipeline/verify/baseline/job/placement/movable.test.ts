// Which constraints and mounts keep a service with its data.
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { planNodes } from '../../../../../../../src/pipeline/deploy/nodes.ts';
import { findPlacement } from '../../../../../../../src/pipeline/verify/baseline/job/placement/movable.ts';
import { hasFilesToCompare } from '../../../../../../../src/pipeline/verify/baseline/job/select-data.ts';
import { listDataMounts } from '../../../../../../../src/pipeline/verify/baseline/stack/data-mounts.ts';
import { readFiles } from '../../../../../project/compose/files.ts';

const THREE = { managers: 1, workers: 2 };
const LABEL = 'node.labels.data == true';
const on = (...constraints: string[]) => ({ deploy: { placement: { constraints } } });
const mounting = (...more: string[]) => ({ volumes: ['uploads:/uploads', ...more] });

async function place(services: Record<string, object>, uploads: object = {}, topology = THREE) {
  const all = Object.entries(services).map(([name, fields]) => [
    name,
    { image: 'a', ...mounting(), ...fields },
  ]);
  const stack = await readFiles({
    'shop.yml': stringify({ services: Object.fromEntries(all), volumes: { uploads } }),
  });
  const stacks = [stack];
  const read = {
    stacks,
    leftOut: new Set<string>(),
    nodes: planNodes(stack.services, topology, undefined, stacks),
  };
  const { movable, shared, selected } = findPlacement(
    read,
    listDataMounts(read, { targets: [], storagePaths: ['/mnt/backups'] }).filter(hasFilesToCompare),
    ['shop_job'],
  );
  return [
    ...movable.map(({ service, directory }) => `${service.name} ${directory ? 'may move' : 'moves'}`),
    ...shared.map(({ name }) => `${name} shared?`),
    ...selected.map(({ name }) => `${name} on one node?`),
  ];
}

test.for([
  ['no constraint', {}, ['web moves']],
  ['a label', on(LABEL), ['web on one node?']],
  ['a label of the engine', on('engine.labels.disk == ssd'), ['web on one node?']],
  ['a host name', on('node.hostname == a'), []],
  ['an address', on('node.ip == 192.0.2.1'), []],
  ['a subnet', on('node.ip == 192.0.2.0/24'), ['web moves']],
  ['an excluded host', on('node.hostname != a'), ['web moves']],
  ['an excluded label', on('node.labels.build != true'), ['web moves']],
  ['a processor', on('node.platform.arch == x86_64'), ['web moves']],
  ['the role of one node', on('node.role == manager'), ['web on one node?']],
  ['the role of two nodes', on('node.role != manager'), ['web moves']],
  ['a task on each node', { deploy: { mode: 'global' } }, []],
  ['no replicas', { deploy: { replicas: 0 } }, ['web moves']],
  ['the mode of a job', { deploy: { mode: 'replicated-job' } }, ['web moves']],
  ['a configuration file', mounting('./app.conf:/app.conf:ro'), ['web moves']],
  [
    'files of every host',
    mounting('/etc/localtime:/etc/localtime', '/var/run/docker.sock:/d.sock'),
    ['web moves'],
  ],
  ['a directory with data', mounting('/srv/media:/media'), ['web may move', '/srv/media shared?']],
  ['only such a directory', { volumes: ['/srv/media:/media'] }, ['/srv/media shared?']],
] as const)('a service with %s', async ([, web, expected]) => {
  expect(await place({ web })).toEqual(expected);
});

test.for([
  { external: true },
  { driver: 'rclone' },
  { driver_opts: { type: 'nfs', device: ':/export' } },
  { driver_opts: { type: 'none', o: 'bind', device: '/mnt/uploads' } },
])('only production knows where the volume %j is', async (uploads) => {
  expect(await place({ web: {} }, uploads)).toEqual(['uploads shared?']);
});

test('nothing moves on a single node', async () => {
  expect(await place({ web: {} }, {}, { managers: 1, workers: 0 })).toEqual([]);
});

test.for([
  ['the volume', { volumes: ['uploads:/uploads:ro', '/mnt/backups:/out'] }],
  ["Docker's directory", { volumes: ['/var/lib/docker/volumes:/volumes:ro'] }],
  ['the root of the host', { volumes: ['/:/host:ro'] }],
] as const)('a job that reads %s needs a constraint of its own', async ([, job]) => {
  const web = on('node.hostname == a');
  expect(await place({ web, job })).toContain('job moves');
  expect(await place({ web, job: { ...job, ...web } })).toEqual([]);
});

test('a monitor of the host has no data', async () => {
  expect(await place({ web: on('node.hostname == a'), monitor: { volumes: ['/:/host:ro'] } })).toEqual([]);
});

test('a label that the lab needs on two nodes pins nothing', async () => {
  const [one, two] = ['manager', 'worker'].map((role) => ({
    volumes: [],
    ...on(LABEL, `node.role == ${role}`),
  }));
  expect(await place({ web: on(LABEL), one: { ...one }, two: { ...two } })).toEqual(['web moves']);
});

test('excluding the only other host pins a service', async () => {
  const services = { web: on('node.hostname != a'), other: { volumes: [], ...on('node.hostname == a') } };
  expect(await place(services, {}, { managers: 1, workers: 1 })).toEqual(['web on one node?']);
});

test('a job on another host is found where the lab keeps it beside the data', async () => {
  const [web, job] = ['a', 'b'].map((host) => ({
    ...on(`node.hostname == ${host}`),
    ...mounting('/var/log/shop:/logs'),
  }));
  expect(await place({ web: { ...web }, job: { ...job } })).toEqual(['job moves']);
});
