// `swarm restore` on a new machine waits for the services. One that is down is an error; one that something else must come before is
// listed. The commands that are shown bring all of them back.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../../src/support/poll.ts';
import { seconds } from '../../../src/support/clock.ts';
import type { Node, StoppedNode } from '../../../src/lab/swarm/node/node.ts';
import { containerOf, openStage, type Stage, startService } from '../../support/swarm-backup-stage.ts';

const IDLE = 'trap "exit 0" TERM; sleep infinity & wait';

let stage: Stage;
let image: string;
let worker: StoppedNode;
let node: Node;
const docker = (...words: string[]): Promise<string> => node.exec(['docker', ...words]);
const onManager = ['--constraint', 'node.role==manager'];

const create = (name: string, from: string, script: string, ...options: string[]): Promise<string> =>
  docker(
    ...['service', 'create', '--detach', '--no-resolve-image', '--name', name],
    ...[...options, from, 'sh', '-c', script],
  );
const fill = (): Promise<string> => {
  const volumes = ['--volume', 'ledger:/srv', '--volume', 'uploads:/mnt'];
  return docker('run', '--rm', ...volumes, image, 'touch', '/srv/book', '/mnt/picture');
};

beforeAll(async () => {
  stage = await openStage('swarm-services');
  const { swarm, site } = stage;
  node = swarm.node('manager-1');
  image = swarm.imageOf('tools');
  const started = await site.startNode({ name: 'worker-1', role: 'worker' });
  await swarm.joinNodes([started]);
  await docker('tag', image, 'shop/web:1');
  await fill();
  await startService(swarm, node, 'steady', onManager);
  await startService(swarm, node, 'uploads', [...onManager, '--mount', 'source=uploads,target=/srv']);
  await startService(swarm, node, 'far', ['--constraint', 'node.role==worker']);
  await create('web', 'shop/web:1', IDLE, ...onManager);
  const book = `[ -e /srv/book ] || exit 3; ${IDLE}`;
  await create('db', image, book, ...onManager, '--mount', 'source=ledger,target=/srv');
  await create('idle', image, IDLE, ...onManager, '--replicas', '0');
  await create('migrate', image, 'true', ...onManager, '--mode', 'replicated-job');
  for (const service of ['web', 'db']) await containerOf(node, service);
  await swarm.converged();
  const made = await stage.backup(node.volume, 'swarm.age');
  expect(made.exitCode, made.stderr).toBe(0);
  worker = await started.stop();
  await node.destroy();
  node = await site.startNode({ name: 'manager-1', role: 'manager' });
});
afterAll(() => stage[Symbol.asyncDispose]());

interface Waiting {
  readonly reason: string;
  readonly first: string | null;
  readonly commands: readonly string[];
}

test('names the service that is down, and what comes before the others', async () => {
  const { exitCode, json, stderr } = await stage.restore(node.volume, 'swarm.age');
  expect({ exitCode, json }, stderr).toMatchObject({
    exitCode: 1,
    json: {
      ok: false,
      alreadyRestored: false,
      error: {
        code: 'not-back',
        blame: 'finding',
        reason: expect.stringMatching(
          /^the swarm was restored from .*: service web runs 0 of 1 .*No such image/,
        ),
      },
    },
  });
  const waiting = json['waiting'] as readonly Waiting[];
  expect(waiting.map(({ reason }) => reason).toSorted()).toEqual([
    'service db is held back, so that it does not start without its data (ledger)',
    'service far is eligible for nodes that have not rejoined the swarm (worker-1)',
    'service idle has 0 replicas',
    'service migrate has finished',
    'service uploads is held back, so that it does not start without its data (uploads)',
  ]);

  await docker('tag', image, 'shop/web:1');
  await fill();
  await worker.start();
  const { hint } = json['error'] as { hint: string };
  for (const command of [hint.replace(/^Run /, ''), ...waiting.flatMap(({ commands }) => commands)])
    await node.exec(['sh', '-euc', command]);
  for (const service of ['steady', 'uploads', 'web', 'db', 'idle']) await containerOf(node, service);
});

test('says of a file that is already restored what does not run now', async () => {
  const look = async (): Promise<string[]> => {
    const { exitCode, json } = await stage.restore(node.volume, 'swarm.age');
    expect({ exitCode, json }).toMatchObject({ exitCode: 0, json: { ok: true, alreadyRestored: true } });
    return (json['waiting'] as readonly Waiting[]).map(({ reason }) => reason);
  };
  await waitUntil(
    'the services',
    async () => {
      const left = await look();
      return left.join() === 'service migrate has finished' ? { done: left } : { notYet: left.join('; ') };
    },
    { limit: seconds(60) },
  );
  await docker('service', 'update', '--detach', '--image', 'shop/none:1', 'web');
  await waitUntil('the service to be down', async () => {
    const left = await look();
    return left.some((reason) => reason.startsWith('service web runs 0 of 1'))
      ? { done: left }
      : { notYet: left.join('; ') };
  });
});
