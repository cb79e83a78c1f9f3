// What stands between a runbook and the engine of its node, in front of a server that shows what arrives.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, request, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TOOL_LABEL } from '../../../../src/lab/labels.ts';
import { HARMLESS_DEVICE, INSTEAD_OF_PRIVILEGED } from '../../../../src/pipeline/deploy/devices.ts';
import { ROOT } from '../../../support/program.ts';

const SETTINGS = {
  hasIpvs: false,
  hasEsp: false,
  nodes: ['manager-1'],
  leftOut: ['shop_backup', 'mailer'],
  devices: {
    allowed: ['radio'],
    harmless: HARMLESS_DEVICE.source,
    instead: INSTEAD_OF_PRIVILEGED,
    says: 'not privileged',
  },
  tool: TOOL_LABEL,
  reach: { hosts: {}, files: {}, env: {} },
};
const PROGRAM = `
import json, sys, threading
sys.path.insert(0, ${JSON.stringify(join(ROOT, 'src/pipeline/scripts'))})
sys.dont_write_bytecode = True
import engine
engine.serve(sys.argv[1], sys.argv[2], json.loads(sys.argv[3]), lambda service, what: print(f"{service}: {what}", flush=True))
print("ready", flush=True)
threading.Event().wait()`;

const CONTAINERS = [
  { Id: 'db', Labels: { 'com.docker.swarm.service.name': 'shop_db' } },
  { Id: 'runbook', Labels: { [TOOL_LABEL]: '' } },
];

const undo = new AsyncDisposableStack();
let own: string;
let server: Server;
let printed = '';
const bodies: string[] = [];
const asked: string[] = [];

beforeAll(async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-engine-'));
  undo.defer(() => rm(home, { recursive: true }));
  own = join(home, 'docker.sock');
  server = createServer((request, answer) => {
    const { url = '' } = request;
    asked.push(url);
    const [, container] = /containers\/(\w+)\/json/.exec(url) ?? [];
    const Labels = { 'com.docker.swarm.service.name': `shop_${container}` };
    const found = url.includes('/containers/json') ? CONTAINERS : container && { Config: { Labels } };
    void text(request).then((body) => {
      bodies.push(body);
      answer.end(JSON.stringify(found ?? { ID: 'new' }));
    });
  });
  // As `docker exec -i`: what comes back is everything until the end of the input.
  server.on('upgrade', (_, socket) => {
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n');
    let typed = '';
    socket.on('data', (chunk: Buffer) => (typed += chunk.toString()));
    socket.on('end', () => socket.end(typed.toUpperCase()));
  });
  server.listen(join(home, 'engine.sock'));
  await once(server, 'listening');
  undo.defer(() => void server.close());
  const program = spawn('python3', ['-c', PROGRAM, own, join(home, 'engine.sock'), JSON.stringify(SETTINGS)]);
  undo.defer(() => void program.kill());
  await new Promise<void>((done) =>
    program.stdout.on('data', (chunk: Buffer) => {
      printed += chunk.toString();
      if (printed.includes('ready')) done();
    }),
  );
});
afterAll(() => undo.disposeAsync());

async function send(path: string, spec?: object, headers = {}): Promise<unknown> {
  const sent = request({ socketPath: own, path, method: spec ? 'POST' : 'GET', headers });
  sent.end(spec && JSON.stringify(spec));
  const [answer] = (await once(sent, 'response')) as [NodeJS.ReadableStream];
  const body = await text(answer);
  return body === '' ? undefined : JSON.parse(body);
}

const service = {
  Name: 'shop_web',
  Mode: { Replicated: { Replicas: 2 } },
  EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080, PublishMode: 'ingress' }] },
  TaskTemplate: {
    Placement: { Constraints: ['node.hostname == shop1', 'node.labels.web == yes'] },
    LogDriver: { Name: 'gelf' },
    Resources: { Limits: { MemoryBytes: 5 }, Reservations: { MemoryBytes: 5 } },
  },
};

test.for(['/v1.45/services/create', '/services/shop_web/update?version=7'])(
  'a service is changed so that it can run in the lab: %s',
  async (path) => {
    // Without a length, Node.js sends it in chunks.
    await send(path, service);
    expect(JSON.parse(bodies.at(-1) ?? '')).toEqual({
      Name: 'shop_web',
      Mode: { Replicated: { Replicas: 1 } },
      EndpointSpec: { Mode: 'dnsrr', Ports: [{ TargetPort: 80, PublishedPort: 8080, PublishMode: 'host' }] },
      TaskTemplate: {
        Placement: { Constraints: ['node.labels.web == yes'] },
        Resources: { Limits: { MemoryBytes: 5 } },
      },
    });
    expect(printed).toContain('shop_web: runs without the placement constraint node.hostname == shop1');
  },
);

test('a service that the drill leaves out gets no task', async () => {
  await send('/services/create', { ...service, Name: 'shop_backup' });
  expect(bodies.at(-1)).toContain('"Replicas": 0');
});

test('anything else arrives as it was sent', async () => {
  const body = { Name: 'shop_web', Mode: { Replicated: { Replicas: 2 } } };
  const length = JSON.stringify(body).length;
  expect(await send('/secrets/create', body, { 'content-length': length })).toEqual({ ID: 'new' });
  expect(bodies.at(-1)).toBe(JSON.stringify(body));
});

test('a container of `docker compose` is found as one of a stack', async () => {
  const labels = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'db' };
  await send('/v1.45/containers/create?name=shop-db-1', { Labels: labels });
  const found = { ...labels, 'com.docker.swarm.service.name': 'shop_db' };
  expect(JSON.parse(bodies.at(-1) ?? '')).toEqual({ Labels: found });
});

const DIGEST = `@sha256:${'0'.repeat(64)}`;

test('images are found without the digest, which no node has', async () => {
  await send(`/v1.45/images/postgres:17${DIGEST}/json`);
  expect(asked.at(-1)).toBe('/v1.45/images/postgres:17/json');
  await send('/containers/create', { Image: `postgres:17${DIGEST}` });
  expect(bodies.at(-1)).toContain('"Image": "postgres:17"');
});

test('what only production has is replaced: shares, drivers, encryption, and further nodes', async () => {
  const share = { Name: 'local', Options: { type: 'nfs', device: ':/srv' } };
  const mounts = [{ Type: 'volume', Source: 'films', VolumeOptions: { DriverConfig: share } }];
  const task = { ContainerSpec: { Image: `web:1${DIGEST}`, Mounts: mounts }, Placement: { MaxReplicas: 1 } };
  await send('/services/create', { Name: 'web', Mode: { Replicated: { Replicas: 3 } }, TaskTemplate: task });
  expect(JSON.parse(bodies.at(-1) ?? '')).toMatchObject({
    TaskTemplate: {
      ContainerSpec: { Image: 'web:1', Mounts: [{ Source: 'films', VolumeOptions: {} }] },
      Placement: {},
    },
  });
  expect(printed).toContain('web: films is a local volume instead of a share (nfs)');
  await send('/volumes/create', { Name: 'photos', Driver: 'rexray/ebs', DriverOpts: { size: '5' } });
  expect(JSON.parse(bodies.at(-1) ?? '')).toEqual({ Name: 'photos', Driver: 'local', DriverOpts: {} });
  const directory = {
    Name: 'conf',
    Driver: 'local',
    DriverOpts: { type: 'none', o: 'bind', device: '/srv' },
  };
  await send('/volumes/create', directory);
  expect(JSON.parse(bodies.at(-1) ?? '')).toEqual(directory);
  await send('/networks/create', { Name: 'back', Options: { encrypted: '', mtu: '1400' } });
  expect(JSON.parse(bodies.at(-1) ?? '')).toEqual({ Name: 'back', Options: { mtu: '1400' } });
});

test('a container gets no device of the machine, and stays privileged only with `allow`', async () => {
  const disk = { DriverConfig: { Name: 'local', Options: { type: 'ext4', device: '/dev/sda1' } } };
  const HostConfig = {
    Privileged: true,
    Devices: [{ PathOnHost: '/dev/sda' }, { PathOnHost: '/run/../dev/sda' }, { PathOnHost: '/dev/fuse' }],
    DeviceCgroupRules: ['b 8:* rwm'],
    Binds: ['//dev/sda:/disk', '/dev/null:/empty', '/srv:/srv'],
    Mounts: [
      { Type: 'bind', Source: '/dev/shm/../sda' },
      { Type: 'volume', Source: 'data', VolumeOptions: disk },
    ],
  };
  await send('/containers/create?name=tool', { HostConfig });
  expect(bodies.at(-1)).not.toMatch(/sda|b 8/);
  expect(bodies.at(-1)).toMatch(/"Privileged": false.*fuse.*null.*srv/);
  await expect.poll(() => printed).toContain('tool: not privileged');
  await send('/containers/create?name=radio', { HostConfig });
  expect(bodies.at(-1)).toContain('"Privileged": true');
  await send('/volumes/create', { Name: 'all', DriverOpts: { type: 'none', o: 'bind', device: '/dev' } });
  expect(JSON.parse(bodies.at(-1) ?? '')).toMatchObject({ DriverOpts: {} });
});

test('a container that the drill leaves out is created, and never started', async () => {
  const sent = asked.length;
  expect(await send('/v1.45/containers/mailer/start', {})).toBeUndefined();
  expect(asked.slice(sent)).toEqual(['/v1.45/containers/mailer/json']);
  await send('/v1.45/containers/db/start', {});
  expect(asked.at(-1)).toBe('/v1.45/containers/db/start');
});

test('the runbook does not see its own container', async () => {
  expect(await send('/v1.45/containers/json?all=1')).toEqual([CONTAINERS[0]]);
});

test('a program in a container gets its input with its end, and answers after that', async () => {
  const typed = request({
    socketPath: own,
    path: '/exec/1/start',
    method: 'POST',
    headers: { connection: 'Upgrade', upgrade: 'tcp' },
  });
  typed.end();
  const [, socket, head] = (await once(typed, 'upgrade')) as [unknown, NodeJS.ReadWriteStream, Buffer];
  socket.end('select 1');
  expect(head.toString() + (await text(socket))).toBe('SELECT 1');
});
