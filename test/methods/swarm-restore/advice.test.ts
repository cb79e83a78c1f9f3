// `swarm restore` on a machine that was installed anew, and then what it advises, as it is printed: what does not run before runs after it.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { imageReference } from '../../../src/lab/image/images.ts';
import { seconds } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { type Machine, openMachine } from '../../support/swarm-backup-machine.ts';

const IDLE = 'trap "exit 0" TERM; sleep infinity & wait';
/** Runs only with the data that it had. */
const WITH_DATA = `[ -e /srv/data ] || exit 3; ${IDLE}`;
const SEALED = '--passphrase-file /root/phrase';
const LAN = '--subnet 192.168.77.0/24 --gateway 192.168.77.9 --opt com.docker.network.bridge.name=lan0';

/** Services of the manager that need something that no copy of a swarm has: their options, and the program. */
const SERVICES: Readonly<Record<string, readonly [options: string, script?: string]>> = {
  idle: ['--replicas 0'],
  job: ['--mode replicated-job', ':'],
  once: ['--restart-condition none', ':'],
  bound: ['--constraint node.hostname==manager-1'],
  named: ['--constraint node.hostname==manager-1'],
  ledger: ['--mount source=ledger,target=/srv', WITH_DATA],
  files: ["--mount 'source={{.Service.Name}}-{{.Task.Slot}},target=/srv'", WITH_DATA],
  pages: ['--mount type=bind,source=/srv/pages,target=/srv', WITH_DATA],
  fast: ['--constraint engine.labels.disk==ssd'],
  model: ['--generic-resource gpu=1'],
  edge: ['--network lan --endpoint-mode dnsrr'],
};

interface Advice {
  readonly reason: string;
  readonly first: string;
  readonly commands: readonly string[];
}

let machine: Machine;
let worker: Node;
let waiting: readonly Advice[];
/** It names the container and the service that should run, and do not. */
let error: { readonly reason: string; readonly hint: string };

beforeAll(async () => {
  machine = await openMachine('swarm-advice');
  await machine.sh('cat >/root/phrase', 'a phrase for this test\n');
  await machine.ok(`mkdir -p /etc/docker
    echo '{"labels": ["disk=ssd"], "node-generic-resources": ["gpu=card-1"]}' >/etc/docker/daemon.json
    systemctl restart docker
    tar -ch /usr/bin/sh /usr/bin/sleep $(ldd /usr/bin/sleep | grep -o '/[^ ]*') 2>/dev/null | docker import - tiny
    docker tag tiny shop/web:1
    docker save --output /root/tiny.tar tiny
    docker swarm init --advertise-addr ${machine.address}
    docker network create --driver overlay --attachable platform
    docker network create --config-only ${LAN} lan-config
    docker network create --driver bridge --scope swarm --attachable --config-from lan-config lan`);
  worker = await joinNode('worker-1', await machine.ok('docker swarm join-token worker'));
  await machine.ok('docker node update --label-add zone=far worker-1');
  await putData('ledger');
  await putData('files-1');
  await putData('/srv/pages');
  await serve('far', '--constraint node.labels.zone==far', 'tiny');
  await serve('pinned', '--constraint node.id==$(docker node inspect --format {{.ID}} worker-1)', 'tiny');
  const here = '--constraint node.role==manager';
  for (const [name, [options, script]] of Object.entries(SERVICES))
    await serve(name, `${here} ${options}`, 'tiny', script);
  await serve('web', here, 'shop/web:1');
  await serve('absent', here, 'shop/none:1');
  await waitUntil('the services', async () => {
    const replicas = await machine.ok("docker service ls --format '{{.Name}} {{.Replicas}}'");
    const missing = replicas
      .split('\n')
      .filter((one) => / 0\/1/.test(one) && !/^(absent|job|once)/.test(one));
    return missing.length === 0 ? { done: true } : { notYet: missing.join() };
  });
  const made = await machine.swarm(`backup --output /root/swarm.age ${SEALED}`);
  expect(made.exitCode, made.stderr).toBe(0);
  expect(made.json['warnings']).toEqual([
    expect.stringMatching(
      /configuration network lan-config, which lan needs\. .*--subnet 192\.168\.77\.0\/24 /,
    ),
  ]);
  await worker.destroy();
  await installAgain();
  const restored = await machine.swarm(`restore --input /root/swarm.age ${SEALED} --yes --engine-limit 1`);
  expect(restored.exitCode, restored.stderr).toBe(1);
  waiting = restored.json['waiting'] as readonly Advice[];
  error = restored.json['error'] as typeof error;
});
afterAll(() => machine[Symbol.asyncDispose]());

const serve = (name: string, options: string, image: string, script = IDLE): Promise<string> =>
  machine.ok(
    `docker service create --detach --no-resolve-image --name ${name} ${options} ${image} sh -c '${script}'`,
  );

/** @param said what `docker swarm join-token` printed */
async function joinNode(name: string, said: string): Promise<Node> {
  const node = await machine.site.startNode({ name, role: 'worker' });
  await node.exec(['docker', 'tag', imageReference(machine.site.lab, 'tools'), 'tiny']);
  await node.exec(['sh', '-c', /docker swarm join .*/.exec(said)?.[0] ?? 'false']);
  return node;
}

/** @param place a volume, or a directory of the host */
const putData = (place: string): Promise<string> =>
  machine.ok(`docker run --rm --volume ${place}:/srv tiny sh -c ': >/srv/data'`);

/** The same address with another host name, and a platform that was installed anew: its swarm, a proxy in its network, and an agent. */
const installAgain = (): Promise<string> =>
  machine.ok(`systemctl stop docker.socket docker
    rm -rf /var/lib/docker/* /etc/docker/daemon.json /srv/pages
    hostname manager-9
    systemctl reset-failed docker; systemctl start docker
    docker load --input /root/tiny.tar
    docker swarm init --advertise-addr ${machine.address}
    docker network create --driver overlay --attachable platform
    docker run --detach --restart always --name proxy --network platform tiny sh -c '${IDLE}'
    mkdir /srv/agent; touch /srv/agent/data
    docker run --detach --name agent --volume /srv/agent:/srv tiny sh -c '${WITH_DATA.replace(IDLE, `: >/srv/seen; ${IDLE}`)}'
    until [ -e /srv/agent/seen ]; do sleep 0.1; done
    rm /srv/agent/data`);

/** Status of the container of a service, or of the one with that name: empty until it has run for 2 s, or for a job until it has ended. */
async function statusOf(name: string): Promise<string> {
  const list = "docker ps --all --format '{{.Status}}' --filter";
  const isOver = ['job', 'once'].includes(name);
  const status = await machine.ok(
    `${list} label=com.docker.swarm.service.name=${name}; ${list} name=^${name}$`,
  );
  return status
    .split('\n')
    .filter((one) => (isOver ? one.startsWith('Exited (0)') : /^Up (?!Less|1 second)/.test(one)))
    .join();
}
const runs = (name: string, status = statusOf): Promise<string> =>
  waitUntil(
    name,
    async () => {
      const now = await status(name);
      return now === ''
        ? { notYet: await machine.ok(`docker ps --all; docker service ps --no-trunc ${name} || :`) }
        : { done: now };
    },
    { limit: seconds(60) },
  );

const adviceFor = (name: string): Advice => {
  const found = waiting.find(({ reason }) => reason.split(' ')[1] === name);
  if (!found) throw new Error(`no advice for ${name}: ${waiting.map(({ reason }) => reason).join('; ')}`);
  return found;
};

/** Adds the settings to daemon.json that the advice names. */
async function writeSettings({ first }: Advice): Promise<void> {
  const [, settings = ''] = /^add (.*) to daemon\.json/.exec(first) ?? [];
  const before = (await machine.sh('cat /etc/docker/daemon.json')).stdout || '{}';
  const all = { ...JSON.parse(before), ...JSON.parse(`{${settings.replace('…', 'card-1')}}`) };
  await machine.sh('cat >/etc/docker/daemon.json', JSON.stringify(all));
}

/** @param prepare does what the advice says in words */
async function follow(name: string, prepare?: (advice: Advice) => Promise<unknown>): Promise<void> {
  // On a busy engine, a container whose program has exited at once may still be listed as up.
  await waitUntil(
    `the end of ${name}`,
    async () => {
      const now = await statusOf(name);
      return now === '' ? { done: true } : { notYet: now };
    },
    { limit: seconds(20) },
  );
  const advice = adviceFor(name);
  await prepare?.(advice);
  for (const command of advice.commands) await machine.ok(command);
  await runs(name);
}

test.concurrent.for<[name: string, needs: string, prepare?: () => Promise<unknown>]>([
  ['idle', 'a replica'],
  ['job', 'to run twice'],
  ['once', 'to run twice'],
  ['bound', 'the new host name'],
  ['pinned', 'another node than the lost one'],
  ['ledger', 'its volume', () => putData('ledger')],
  ['files', 'the volume of its task', () => putData('files-1')],
  ['pages', 'its directory', () => putData('/srv/pages')],
  ['edge', 'a configuration network'],
  ['proxy', 'the restored network'],
])('%s gets %s', ([name, , prepare]) => follow(name, prepare));

test('a service runs on a new node that has joined and got its labels', async () => {
  const { first, commands } = adviceFor('far');
  const node = await joinNode('worker-2', await machine.ok(commands.join('; ')));
  const onNode = (): Promise<string> => node.exec(['docker', 'ps', '--quiet', '--filter', 'name=^far']);
  expect([await statusOf('far'), await onNode()]).toEqual(['', '']);
  const label = /docker node update .* …/.exec(first)?.[0] ?? 'false';
  await machine.ok(label.replace('…', 'worker-2'));
  await runs('far', onNode);
});

test('services get the label and the resource of their engine', async () => {
  const model = adviceFor('model');
  // Both need the same restart of the engine.
  expect([await statusOf('model'), model.commands]).toEqual(['', adviceFor('fast').commands]);
  await writeSettings(model);
  await follow('fast', writeSettings);
  await runs('model');
});

test('a container that ended, and a service without its image, are an error, and run when the causes are gone', async () => {
  expect(error).toMatchObject({ code: 'not-back', blame: 'finding' });
  expect(error.reason).toMatch(/^the swarm was restored from .*service web runs 0 of 1 .*No such image/);
  expect([await statusOf('agent'), await statusOf('web')]).toEqual(['', '']);
  await machine.ok('touch /srv/agent/data; docker tag tiny shop/web:1');
  await machine.ok(error.hint.replace(/^Run /, ''));
  await runs('agent');
  await runs('web');
});

test('a service that is bound to the host name runs when the host has its old name', async () => {
  expect(await statusOf('named')).toBe('');
  expect(adviceFor('named').first).toMatch(/^restore the old host name and restart Docker/);
  await machine.ok('hostname manager-1; systemctl restart docker');
  await runs('named');
});

test('the tasks of a service that did not run before say why', async () => {
  const { commands } = adviceFor('absent');
  expect(await machine.ok(commands.join('; '))).toContain('No such image: shop/none:1');
});
