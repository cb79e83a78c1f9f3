// A drill without a stack asks what the runbook has started: services of the swarm, and containers of `docker compose`.
import { expect, test } from 'vitest';
import { findAbsent } from '../../../../../src/pipeline/verify/expect/absent.ts';
import { readStarted, seeStarted } from '../../../../../src/pipeline/restore/runbook/started.ts';
import type { StackFacts } from '../../../../../src/project/compose/facts.ts';
import type { Session } from '../../../../../src/pipeline/deploy/session.ts';
import type { Question } from '../../../../../src/pipeline/verify/expect/question.ts';
import type { Swarm } from '../../../../../src/lab/swarm/swarm.ts';
import { ENDED } from '../../../../support/ended-container.ts';

const SERVICE = 'com.docker.swarm.service.name';
const PROJECT = 'com.docker.compose.project';

const database = {
  Name: 'shop_db',
  Labels: { 'com.docker.stack.namespace': 'shop' },
  Mode: { Replicated: { Replicas: 1 } },
  EndpointSpec: { Ports: [{ TargetPort: 5432, PublishedPort: 5432, PublishMode: 'host' }] },
  TaskTemplate: {
    ContainerSpec: {
      Image: 'postgres:17@sha256:0',
      Env: ['POSTGRES_DB=shop'],
      Mounts: [{ Type: 'volume', Source: 'shop_data', Target: '/var/lib/postgresql/data' }],
    },
  },
};
const containers = {
  web: {
    State: { ExitCode: 0 },
    Config: {
      Labels: { [SERVICE]: 'pages_web', [PROJECT]: 'pages' },
      Image: 'web:1',
      Env: [],
      Cmd: ['serve'],
    },
    HostConfig: { PortBindings: { '80/tcp': [{ HostPort: '8080' }] } },
    Mounts: [{ Type: 'volume', Name: 'pages_data', Source: '/x', Destination: '/data', RW: true }],
  },
  worker: {
    ...ENDED,
    Config: {
      Labels: { [SERVICE]: 'pages_worker', [PROJECT]: 'pages' },
      Image: 'web:1',
      Env: [],
      Cmd: ['work'],
    },
    HostConfig: {},
    Mounts: [],
  },
};
const engine = {
  services: { list: async () => [{ Spec: database }] },
  images: { inspect: async () => ({ Config: { Cmd: ['serve'] } }) },
  containers: {
    list: async () =>
      Object.entries(containers).map(([Id, { Config, State }]) => ({
        Id,
        ImageID: 'web',
        Labels: Config.Labels,
        Status: '',
        State: State.ExitCode === 0 ? 'running' : 'exited',
      })),
    inspect: async (id: keyof typeof containers) => containers[id],
    logs: async () => 'KeyError: queue\n',
  },
};
const swarm = {
  nodes: [{ engine }],
  manager: async () => ({ engine }),
  explainMissing: async () => undefined,
} as unknown as Swarm;
const position = { file: 'restore.sh', line: 1 };

test('each has the names that its compose file gives it', async () => {
  const [shop, pages] = await readStarted(swarm, position);
  expect(shop).toMatchObject({
    name: 'shop',
    services: [
      {
        name: 'db',
        fullName: 'shop_db',
        image: 'postgres:17',
        database: 'postgres',
        ports: [{ published: 5432 }],
      },
    ],
    volumes: [{ name: 'data', fullName: 'shop_data' }],
  });
  expect(pages).toMatchObject({
    services: [
      {
        name: 'web',
        fullName: 'pages_web',
        run: ' ',
        ports: [{ target: 80, published: 8080 }],
        mounts: [{ source: 'data' }],
      },
      { name: 'worker', run: ' work' },
    ],
  });
});

test('a question about something that has ended, or was never started, needs no waiting', async () => {
  const ask = (name: string) =>
    ({ name, services: [{ name, fullName: `pages_${name}`, environment: {} }] }) as unknown as Question;
  const known = ['pages_web', 'pages_worker'];
  const answers = await findAbsent(swarm, ['web', 'worker', 'cache'].map(ask), known);
  expect(answers.map(({ reply }) => reply.found)).toEqual([
    'the log of service "worker" says "KeyError: queue"',
    'the runbook has not started cache',
  ]);
});

test('a stack that the drill calls differently is a mistake in the drill', async () => {
  const question = { services: [{ name: 'web', fullName: 'shop_web' }] } as unknown as Question;
  const found = findAbsent(swarm, [question], ['shop_web']);
  await expect(found).rejects.toThrow(
    'the runbook starts the service web under the name pages_web, but the drill expects the name shop_web',
  );
});

test('a service of its compose files that does not run is still known', async () => {
  const services = ['web', 'cache'].map((name) => ({ name, fullName: `_${name}` }));
  const session = { swarm, stacks: [], leftOut: new Set(['worker']) } as unknown as Session;
  const options = { position, brought: [{ services }] as unknown as StackFacts[] };
  const seen = await seeStarted(session, options);
  const namesOf = ({ stacks }: Session) => stacks.flatMap(({ services }) => services.map(({ name }) => name));
  expect(namesOf(seen.session)).toEqual(['db', 'web', 'worker']);
  expect(namesOf(seen.forQuestions)).toEqual(['db', 'web', 'worker', 'cache']);
  expect([...seen.session.leftOut]).toEqual(['pages_worker']);
});
