// A backup in the middle of the day: containers, tasks, updates, jobs, the leader, settings and connections are the same before, during and after
// it, and a backup that is killed leaves nothing to undo.
import { readdir } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../../src/support/poll.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import {
  containerOf,
  killedAfter,
  leftIn,
  onNode,
  openStage,
  type Stage,
  startService,
} from '../../support/swarm-backup-stage.ts';

const NAME = 'manager-2';
/** Answers each line on one connection. */
const SERVER = `import socket
server = socket.create_server(('127.0.0.1', 7000))
connection = server.accept()[0]
while (data := connection.recv(100)): connection.sendall(data)`;
/** Ends with an error when the connection breaks, or is silent for 2 s. */
const CLIENT = `import socket, time
connection = socket.create_connection(('127.0.0.1', 7000), 2)
while True:
  connection.sendall(b'x')
  assert connection.recv(1) == b'x'
  time.sleep(0.05)`;
const IDLE = 'sleep infinity';

let stage: Stage;
let node: Node;
const docker = (...words: string[]): Promise<string> => node.exec(['docker', ...words]);
const run = (name: string, command: readonly string[], ...options: string[]): Promise<string> =>
  docker('run', '--detach', '--name', name, ...options, stage.swarm.imageOf('tools'), ...command);

beforeAll(async () => {
  stage = await openStage('swarm-running', 3);
  node = stage.swarm.node(NAME);
  const here = ['--constraint', `node.hostname==${NAME}`];
  const create = ['service', 'create', '--detach', '--no-resolve-image'];
  const image = stage.swarm.imageOf('tools');
  // It may start anywhere, and its data is here.
  await startService(stage.swarm, node, 'db', [...here, '--mount', 'source=data,target=/srv']);
  await docker('service', 'update', '--detach', '--constraint-rm', `node.hostname==${NAME}`, 'db');
  await startService(stage.swarm, node, 'once', [...here, '--restart-condition', 'none']);
  await docker(...create, '--name', 'job', '--mode', 'replicated-job', ...here, image, 'sleep', 'infinity');
  await containerOf(node, 'job');
  // Its new task ends with an error, once.
  const once = ['--update-failure-action', 'pause', '--restart-condition', 'none'];
  await startService(stage.swarm, node, 'updated', once);
  await docker('service', 'update', '--detach', '--args', 'false', '--entrypoint', 'false', 'updated');
  await waitUntil('the update to pause', async () => {
    const state = await docker('service', 'inspect', '--format', '{{.UpdateStatus.State}}', 'updated');
    return state.trim() === 'paused' ? { done: true } : { notYet: state };
  });
  await run('proxy', ['sh', '-c', IDLE]);
  await run('throwaway', ['sh', '-c', IDLE], '--rm');
  await run('server', ['python3', '-c', SERVER], '--network', 'host');
  await waitUntil('the connection', async () => {
    await docker('rm', '--force', 'client').catch(() => undefined);
    await run('client', ['python3', '-c', CLIENT], '--network', 'host');
    const state = await docker('inspect', '--format', '{{.State.Status}}', 'client');
    return state.trim() === 'running' ? { done: true } : { notYet: state };
  });
});
afterAll(() => stage[Symbol.asyncDispose]());

/** What runs on a node and in the swarm, and every setting. */
async function everything(on: Node = node): Promise<object> {
  const { engine } = on;
  const containers = await engine.containers.list({ all: true });
  const states = containers.map(async ({ Id }) => {
    const { State } = await engine.containers.inspect(Id);
    return [Id, State];
  });
  const [services, tasks, members, cluster] = await Promise.all([
    engine.services.list(),
    engine.tasks.list(),
    engine.nodes.list(),
    engine.swarm.inspect(),
  ]);
  return {
    containers: Object.fromEntries(await Promise.all(states)) as object,
    services,
    tasks: tasks.toSorted((a, b) => a.ID.localeCompare(b.ID)),
    members: members.map(({ ID, Spec, Status, ManagerStatus }) => ({ ID, Spec, Status, ManagerStatus })),
    settings: cluster.Spec,
  };
}

/** Looks again and again while `work` runs. @returns how often */
async function watch(before: object, work: Promise<unknown>): Promise<number> {
  const state = { isOver: false };
  const ending = work.finally(() => (state.isOver = true));
  let looks = 0;
  for (; !state.isOver; looks++) expect(await everything()).toEqual(before);
  await ending;
  return looks;
}

test.each(['a follower', 'the leader'])('nothing notices a backup of %s', async (which) => {
  const leader = await stage.swarm.leader();
  const followers = stage.swarm.managers.filter(({ name }) => name !== leader.name);
  const copied =
    which === 'the leader' ? leader : (followers.find(({ name }) => name === NAME) ?? followers[0]);
  // To the millisecond: what was started for the test may have happened in the same second.
  const since = (Date.now() / 1000).toFixed(3);
  const before = await everything();
  const made = stage.backup(copied?.volume ?? '', 'node.age', '--overwrite');
  expect(await watch(before, made)).toBeGreaterThan(3);
  const { exitCode, json, stderr } = await made;
  expect(exitCode, stderr).toBe(0);
  expect(json).toMatchObject({ warnings: [] });
  expect(await everything()).toEqual(before);
  const until = String(Math.ceil(Date.now() / 1000));
  const format = '{{.Type}} {{.Action}} {{.Actor.Attributes}}';
  const events = await docker('events', '--since', since, '--until', until, '--format', format);
  // As docs/reference/swarm-backup.md says. An attribute that had changed would be listed beside the name.
  expect(new Set(events.trim().split('\n'))).toEqual(new Set([`node update map[name:${copied?.name}]`]));
});

test('a killed backup leaves nothing to undo, at whatever step', async () => {
  const before = await everything();
  const args = ['--output', stage.path('killed.age'), ...stage.sealed];
  for (const step of ['probe the swarm', 'copy the swarm directory', 'write the file']) {
    await killedAfter(step, ['backup', ...onNode(stage.site, node.volume), ...args]);
    expect(await everything()).toEqual(before);
    expect(await leftIn(node)).toEqual(['swarm']);
  }
  // It removes the container through which the killed ones saw the disk of this node.
  const { exitCode, json } = await stage.backup(node.volume, 'next.age');
  expect({ exitCode, json }).toMatchObject({ exitCode: 0, json: { recovered: null } });
  expect((await readdir(stage.path('.'))).filter((name) => name.startsWith('killed'))).toEqual([]);
});

test('the comparison sees a container that was restarted, and a setting that was changed', async () => {
  const before = await everything();
  await docker('restart', '--time', '0', 'proxy');
  expect(await everything()).not.toEqual(before);
  const restarted = await everything();
  await docker('swarm', 'update', '--task-history-limit', '7');
  expect(await everything()).not.toEqual(restarted);
});

test('a manager is backed up while the root certificate is replaced, which a node that is down holds up', async () => {
  const readCertificate = (): Promise<string> =>
    node.exec(['cat', '/var/lib/docker/swarm/certificates/swarm-node.crt']);
  const before = await readCertificate();
  const lost = stage.swarm.managers.find(({ name }) => name !== NAME);
  await lost?.kill();
  await waitUntil('a leader that replaces it', () =>
    docker('swarm', 'ca', '--rotate', '--detach').then(
      () => ({ done: true }),
      (error: Error) => ({ notYet: error.message }),
    ),
  );
  await waitUntil('a certificate of the new root', async () =>
    (await readCertificate()) === before ? { notYet: 'it is the old one' } : { done: true },
  );
  const { exitCode, stderr } = await stage.backup(node.volume, 'rotating.age');
  const { RootRotationInProgress } = await node.engine.swarm.inspect();
  expect({ exitCode, RootRotationInProgress }, stderr).toEqual({ exitCode: 0, RootRotationInProgress: true });
});
