// What a restored service lacks that does not run: a failure of the restore, or something that comes next.
import { expect, test } from 'vitest';
import type {
  Member,
  ServiceInspection,
  ServiceSpec,
  TaskInspection,
} from '../../../../src/lab/engine/api.ts';
import type { Engine } from '../../../../src/lab/engine/engine.ts';
import { EngineError } from '../../../../src/lab/engine/errors.ts';
import type { Manager } from '../../../../src/swarm-backup/engine/manager.ts';
import { startConstraint } from '../../../../src/lab/swarm/service/hold.ts';
import { TASK_LABEL } from '../../../../src/swarm-backup/running/containers.ts';
import { lookAtServices } from '../../../../src/swarm-backup/running/restored.ts';
import { sampleManifest } from '../../../support/swarm-manifest.ts';

const HERE = sampleManifest.node.id;
const SINCE = new Date(Date.now() - 60_000);
const ago = (seconds: number): string => new Date(Date.now() - seconds * 1000).toISOString();

interface Now {
  readonly state?: string;
  readonly error?: string;
  /** Since when the task is in its state, in seconds. */
  readonly lasts?: number;
  readonly on?: string;
  /** State of the other node. */
  readonly other?: string;
  readonly spec?: Partial<ServiceSpec>;
  readonly constraints?: readonly string[];
  readonly mounts?: readonly { readonly Type: string; readonly Source: string }[];
  readonly needs?: Partial<ServiceSpec['TaskTemplate']>;
  /** Host name of the manager in the backup. */
  readonly name?: string;
  /** How many tasks ran when the backup was made; left out by older files. */
  readonly ran?: number;
  /** State of its last update. */
  readonly update?: string;
}

async function look(now: Now) {
  const { state = 'running', error, on = HERE, other = 'down', constraints = [], mounts = [] } = now;
  const service: ServiceInspection = {
    ID: 's1',
    Version: { Index: 1 },
    ...(now.update !== undefined && { UpdateStatus: { State: now.update } }),
    Spec: {
      Name: 'db',
      Mode: { Replicated: { Replicas: 1 } },
      TaskTemplate: {
        ContainerSpec: { Image: 'shop:1', Mounts: mounts },
        Placement: { Constraints: constraints },
        ...now.needs,
      },
      ...now.spec,
    },
    ServiceStatus: { DesiredTasks: now.spec?.Mode?.Replicated?.Replicas ?? 1, RunningTasks: 0 },
  };
  const task: TaskInspection = {
    ID: 't1',
    ServiceID: 's1',
    Slot: 1,
    NodeID: on,
    CreatedAt: ago(30),
    DesiredState: ['running', 'pending'].includes(state) ? 'running' : 'shutdown',
    Spec: {},
    Status: {
      State: state,
      Timestamp: ago(now.lasts ?? 30),
      ContainerStatus: { ContainerID: 'c1' },
      ...(error !== undefined && { Err: error }),
    },
  };
  const member = (ID: string, Hostname: string, Role: 'manager' | 'worker', State: string): Member => ({
    ID,
    Version: { Index: 1 },
    Spec: { Role, Availability: 'active' },
    Description: { Hostname },
    Status: { State },
  });
  const engine = {
    services: { list: async () => [service] },
    tasks: { list: async () => [task] },
    nodes: {
      list: async () => [
        member(HERE, 'manager-1', 'manager', 'ready'),
        member('w', 'worker-1', 'worker', other),
      ],
    },
    containers: {
      list: async () => [
        { Labels: { [TASK_LABEL]: 't1' }, Ports: [] },
        { Labels: {}, Names: ['/proxy'], Ports: [{ PublicPort: 8099 }] },
      ],
    },
    networks: {
      async inspect(name: string) {
        if (name !== 'lan') throw new EngineError(404, 'network not found');
        return { Name: 'lan', ConfigFrom: { Network: 'lan-config' } };
      },
    },
  } as unknown as Engine;
  const running = now.ran === undefined ? undefined : [{ id: 's1', running: now.ran, tasks: [] }];
  const [found, ...more] = await lookAtServices({ engine } as Manager, {
    manifest: {
      ...sampleManifest,
      running,
      createdAt: SINCE.toISOString(),
      node: { ...sampleManifest.node, name: now.name ?? 'manager-1' },
    },
    since: SINCE,
  });
  expect(more).toEqual([]);
  return found;
}

const DATA = [{ Type: 'volume', Source: 'data' }];
const HELD = { state: 'pending', other: 'ready', mounts: DATA, constraints: [startConstraint('db')] };
const WORKER = ['node.role==worker'];
const GPU = { DiscreteResourceSpec: { Kind: 'gpu', Value: 1 } };

test.for<[string, Now]>([
  ['that runs', {}],
  ['that runs with the volume that it had', { mounts: DATA }],
])('is silent about a service %s', async ([, now]) => {
  expect(await look(now)).toBeUndefined();
});

test.for<[string, Now, string]>([
  ['whose image is missing', { state: 'rejected', error: 'No such image: shop:1' }, 'No such image: shop:1'],
  [
    'that fails with the volume that it had',
    { state: 'failed', error: 'task: non-zero exit (3)', mounts: DATA },
    'non-zero exit',
  ],
  ['that another node could run, too', { on: 'w' }, 'no container'],
  ['that may end in the next moment', { lasts: 1 }, 'db has just started'],
  [
    'of which each node runs a task',
    { state: 'rejected', error: 'No such image: shop:1', spec: { Mode: { Global: {} } } },
    'No such image: shop:1',
  ],
])('takes a service for down %s', async ([, now, reason]) => {
  expect(await look(now)).toEqual({
    id: 's1',
    reason: expect.stringContaining(reason),
    commands: ['docker service ps --no-trunc db', 'docker service update --force db'],
    isFinal: false,
  });
});

test.for<[string, Now, string, boolean]>([
  ['0 replicas', { state: 'shutdown', spec: { Mode: { Replicated: { Replicas: 0 } } } }, '0 replicas', true],
  [
    'a job that has ended',
    { state: 'complete', spec: { Mode: { ReplicatedJob: { TotalCompletions: 1 } } } },
    'db has finished',
    true,
  ],
  ['a node that is lost', { on: 'w', constraints: WORKER }, 'have not rejoined the swarm (worker-1)', true],
  [
    'the node whose id it names',
    { on: 'w', constraints: ['node.id==w'] },
    'have not rejoined the swarm (worker-1)',
    true,
  ],
  [
    'a node that may still come back',
    { on: 'w', constraints: WORKER, other: 'unknown' },
    'have not rejoined the swarm (worker-1)',
    false,
  ],
  [
    'room on the nodes that are there',
    { state: 'pending', error: 'no suitable node (insufficient resources on 1 node)' },
    'have not rejoined the swarm (worker-1)',
    true,
  ],
  ['a volume', HELD, 'db is held back, so that it does not start without its data (data)', true],
  [
    'a path on the host',
    { state: 'rejected', error: 'invalid mount config: bind source path does not exist: /srv/a' },
    'does not run without its data (/srv/a)',
    true,
  ],
  [
    'a folder that its volume is in',
    {
      state: 'failed',
      error:
        "starting container failed: error while mounting volume '/var/lib/docker/volumes/opt/_data': failed to mount local volume: mount /srv/vol:/var/lib/docker/volumes/opt/_data, flags: 0x1000: no such file or directory",
      other: 'ready',
    },
    'does not run without its data (/srv/vol)',
    true,
  ],
  [
    'a port that a container has',
    {
      state: 'failed',
      error:
        'starting container failed: driver failed programming external connectivity on endpoint db.1.7 (60e): Bind for 0.0.0.0:8099 failed: port is already allocated',
      other: 'ready',
    },
    'db needs port 8099 on its node, but the container proxy is using it',
    true,
  ],
  [
    'a label of the engine',
    {
      state: 'pending',
      error: 'no suitable node (scheduling constraints not satisfied on 1 node)',
      constraints: ['engine.labels.disk==ssd'],
    },
    "db needs disk=ssd, which no node's engine provides",
    true,
  ],
  [
    'a resource of the engine',
    {
      state: 'pending',
      error: 'no suitable node (insufficient resources on 1 node)',
      needs: { Resources: { Reservations: { GenericResources: [GPU as never] } } },
    },
    "db needs gpu, which no node's engine provides",
    true,
  ],
  [
    'a network from which another takes its settings',
    {
      state: 'rejected',
      error: 'network lan-config not found',
      other: 'ready',
      needs: { Networks: [{ Target: 'lan' }] },
    },
    'db needs the configuration network lan-config of its node',
    true,
  ],
  [
    'the host name that it is bound to',
    {
      state: 'pending',
      error: 'no suitable node (scheduling constraints not satisfied on 1 node)',
      constraints: ['node.hostname==alpha'],
      name: 'alpha',
    },
    'db may run only on alpha, and this host is manager-1 now',
    true,
  ],
  [
    'what it lacked before',
    { state: 'rejected', error: 'No such image: shop:1', ran: 0 },
    'did not run when the backup was made',
    true,
  ],
])('says what comes first for a service that lacks %s', async ([, now, reason, isFinal]) => {
  expect(await look(now)).toEqual({
    id: 's1',
    reason: expect.stringContaining(reason),
    first: expect.any(String),
    commands: [expect.stringMatching(/^docker |^systemctl restart docker$/)],
    isFinal,
  });
});

test.for<[string, Now]>([
  ['that does not run', { state: 'failed', error: 'task: non-zero exit (1)' }],
  ['without its data', { state: 'rejected', error: 'bind source path does not exist: /srv/a' }],
])('a service %s is rolled back first only if its update has not ended', async ([, now]) => {
  const changes = async (update: string) =>
    (await look({ ...now, update }))?.commands.filter((one) => !one.includes(' ps '));
  const force = 'docker service update --force db';
  for (const update of ['paused', 'updating'])
    expect(await changes(update)).toEqual(['docker service rollback --detach db', force]);
  for (const update of ['completed', 'rollback_paused']) expect(await changes(update)).toEqual([force]);
});
