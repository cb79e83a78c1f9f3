// `swarm backup` and `swarm restore` on their own host with their defaults: a machine with systemd, docker.service and
// docker.socket.
import { randomBytes } from 'node:crypto';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { seconds } from '../../../src/support/clock.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { blocksOf, expectPrinted } from '../../support/manual/walk.ts';
import { type Machine, type MachineOutcome, openMachine } from '../../support/swarm-backup-machine.ts';

let machine: Machine;
const value = randomBytes(12).toString('hex');
const phrase = randomBytes(12).toString('hex');
const SEALED = '--passphrase-file /root/phrase';
/** Restores what the machine has, which stops and starts its engine. */
const AGAIN = `restore --input /root/one.age ${SEALED} --yes --force`;

beforeAll(async () => {
  machine = await openMachine('swarm-host');
  await machine.sh('cat >/root/phrase', `${phrase}\n`);
  // A tiny image, because there is no registry.
  await machine.ok(
    "tar -ch /usr/bin/sleep /usr/bin/cat $(ldd /usr/bin/cat | grep -o '/[^ ]*') 2>/dev/null | docker import - tiny",
  );
  await machine.ok(`docker swarm init --advertise-addr ${machine.address}`);
  await machine.ok(`printf ${value} | docker secret create word -`);
  await machine.ok(
    'docker service create --detach --no-resolve-image --name keeper --secret word tiny /usr/bin/sleep 1d',
  );
  await backUp('one.age');
});
afterAll(() => machine[Symbol.asyncDispose]());

/** Backs the machine's swarm up to a file in /root, which must succeed. */
async function backUp(file: string): Promise<MachineOutcome> {
  const made = await machine.swarm(`backup --output /root/${file} ${SEALED}`);
  expect(made.exitCode, made.stderr).toBe(0);
  return made;
}

/** The secret as a running task sees it. */
const secretInside = (): Promise<string> =>
  waitUntil(
    'a container of keeper',
    async () => {
      const id = (
        await machine.ok('docker ps --quiet --filter label=com.docker.swarm.service.name=keeper')
      ).trim();
      if (id === '') return { notYet: 'there is none' };
      return { done: await machine.ok(`docker exec ${id} /usr/bin/cat /run/secrets/word`) };
    },
    { limit: seconds(60) },
  );

const services = async (): Promise<string> => machine.ok('docker service ls --format "{{.Name}}"');
const invocation = (): Promise<string> =>
  machine.ok('systemctl show docker --property InvocationID --property ActiveState');

test('backs up while the engine goes on running', async () => {
  const before = await invocation();
  const { json } = await backUp('new.age');
  expect(json).toMatchObject({
    ok: true,
    node: { name: 'manager-1', address: machine.address, addressIsOwn: true },
    objects: { services: 1, secrets: 1 },
  });
  expect(await invocation()).toBe(before);
  expect(await machine.ok('ls /var/lib/docker')).not.toContain('swarm-drill');
  expect(await machine.ok('stat --format "%a %U" /root/new.age')).toBe('600 root\n');
  expect(await secretInside()).toBe(value);
});

/** Returns the modes and owners of the certificates in a swarm directory. */
const ownersIn = (path: string): Promise<string> =>
  machine.ok(`cd ${path} && stat --format '%n %a %u %g' certificates/*`);

test('restores what was removed, with owners and modes, and starts the units that systemd stops with Docker', async () => {
  const unit = (needs: string): string =>
    `[Unit]\n${needs}\n[Service]\nType=simple\nExecStart=/usr/bin/sleep infinity\n`;
  const put = (name: string, needs: string) =>
    machine.sh(`cat >/etc/systemd/system/${name}.service`, unit(needs));
  await put('agent', 'Requires=docker.service\nAfter=docker.service');
  await put('child', 'BindsTo=agent.service\nAfter=agent.service');
  await put('idle', 'Requires=docker.service');
  await machine.ok('systemctl daemon-reload && systemctl start agent child');
  const started = () => machine.ok('systemctl show --value --property InvocationID agent child');
  const before = await started();
  await machine.ok('docker service rm keeper && docker secret rm word');
  const { exitCode, json, stderr } = await machine.swarm(AGAIN);
  expect(exitCode, stderr).toBe(0);
  expect(json).toMatchObject({ ok: true, alreadyRestored: false, strategy: 'forced initialisation' });
  expect(await secretInside()).toBe(value);
  expect(await ownersIn('/var/lib/docker/swarm')).toBe(await ownersIn(String(json['previous'])));
  // A backup gives every directory this mode, although Docker creates certificates/ with 755.
  const directories = "cd /var/lib/docker/swarm && stat --format '%a %u %g' . certificates raft";
  expect(await machine.ok(directories)).toBe('700 0 0\n'.repeat(3));
  await waitUntil('the services', async () => {
    const { stdout } = await machine.sh('systemctl is-active agent child idle');
    return stdout === 'active\nactive\ninactive\n' ? { done: true } : { notYet: stdout };
  });
  expect(await started()).not.toBe(before);
  await machine.ok('systemctl stop agent child');
});

test('says with --dry-run that nothing stops, and writes nothing', async () => {
  const before = await invocation();
  const { exitCode, json, stderr } = await machine.swarm(`backup --output /root/dry.age ${SEALED} --dry-run`);
  expect(exitCode, stderr).toBe(0);
  expect(json).toMatchObject({ dryRun: true, unfinished: null });
  expect(await invocation()).toBe(before);
  expect(await machine.ok('ls /root')).not.toContain('dry.age');
});

test('starts the engine again that the stop command has stopped, though another one answers', async () => {
  const { exitCode, json } = await machine.swarm(
    `${AGAIN} --stop-command 'touch /root/stopped; exit 1' --start-command 'rm /root/stopped'`,
  );
  expect({ exitCode, json }).toMatchObject({ exitCode: 2, json: { error: { code: 'command-failed' } } });
  expect(await machine.ok('ls /root')).not.toContain('stopped');
});

test.for(['/root/link/raft/x.age', '/root/up/docker/swarm/worker/x.age'])(
  'refuses a file inside the swarm directory, also through links: %s',
  async (path) => {
    const before = await invocation();
    await machine.ok('ln -sfn /var/lib/docker/swarm /root/link; ln -sfn /root/../var/lib /root/up');
    const { exitCode, json } = await machine.swarm(`backup --output ${path} ${SEALED}`);
    expect({ exitCode, json }).toMatchObject({
      exitCode: 64,
      json: { error: { reason: expect.stringContaining('inside the swarm directory') } },
    });
    expect(await invocation()).toBe(before);
  },
);

describe('does not stop the engine, and refuses', () => {
  let before: string;
  beforeEach(async () => {
    before = await invocation();
  });
  afterEach(async () => {
    expect(await invocation()).toBe(before);
  });

  test('a directory that does not exist', async () => {
    expect(await machine.swarm(`backup --output /nowhere/x.age ${SEALED}`)).toMatchObject({ exitCode: 64 });
  });

  test("a data root that is not the engine's", async () => {
    await machine.ok('mkdir -p /root/other/swarm');
    const other = await machine.swarm(`backup --output /root/x.age ${SEALED} --data-root /root/other`);
    expect(other).toMatchObject({ exitCode: 2, json: { error: { code: 'data-root' } } });
    const { hint } = other.json['error'] as { hint: string };
    const [advised = 'none'] = /--data-root [\w/-]+/.exec(hint) ?? [];
    const right = await machine.swarm(`backup --output /root/right.age ${SEALED} ${advised}`);
    expect(right.exitCode, right.stderr).toBe(0);
  });

  test('a user who is not root', async () => {
    const asNobody = await machine.sh(
      'setpriv --reuid 65534 /opt/node /opt/src/cli/main.ts swarm backup --output /tmp/x.age --passphrase-fd 0',
      phrase,
    );
    expect(asNobody).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('Run this as root') });
  });

  test('a swarm that exists, without --yes', async () => {
    const refused = await machine.swarm(`restore --input /root/new.age ${SEALED}`);
    expect(refused).toMatchObject({ exitCode: 1, json: { error: { code: 'swarm-exists' } } });
  });
});

test('the old swarm runs after the command that a restore names when the engine did not start again', async () => {
  const start = 'test -e /run/repaired && systemctl start docker';
  const stop = 'systemctl stop docker.socket docker';
  const { json } = await machine.swarm(`${AGAIN} --stop-command '${stop}' --start-command '${start}'`);
  expect(json).toMatchObject({
    error: {
      code: 'not-rolled-back',
      reason: expect.stringContaining('the old swarm directory is back in its place') as string,
    },
  });
  await machine.ok('touch /run/repaired');
  await machine.ok(
    /Start the engine: (.*)\.$/.exec((json['error'] as { hint: string }).hint)?.[1] ?? 'false',
  );
  expect(await services()).toBe('keeper\n');
  expect(await secretInside()).toBe(value);
});

test('reads the passphrase from a descriptor, and refuses one that was not passed', async () => {
  const passing = '--passphrase-fd 0 --overwrite --output /root/fd.age';
  const direct = await machine.sh(`/opt/node /opt/src/cli/main.ts swarm backup ${passing}`, `${phrase}\n`);
  expect(direct.exitCode, direct.stderr).toBe(0);
  const terminal = await machine.swarm('restore --input /root/fd.age --passphrase-fd 7');
  expect(terminal).toMatchObject({ exitCode: 64, json: { error: { blame: 'usage' } } });
  for (const text of [direct.stdout, direct.stderr]) expect(text).not.toContain(phrase);
});

test('restores after the machine left another swarm, and a container was stopped, as the errors say', async () => {
  await machine.ok(`docker swarm leave --force; docker swarm init --advertise-addr ${machine.address}`);
  const join =
    /docker swarm join .*/.exec(await machine.ok('docker swarm join-token manager'))?.[0] ?? 'false';
  const other = await machine.site.startNode({ name: 'manager-2', role: 'manager' });
  onTestFinished(() => other.destroy());
  await other.exec(['sh', '-c', join]);
  await machine.ok('docker run --detach --rm --name copy tiny /usr/bin/sleep 1d');
  /** What the error tells to run. */
  const refusal = async (code: string, command: RegExp): Promise<string> => {
    const { exitCode, json } = await machine.swarm(AGAIN);
    expect({ exitCode, json }).toMatchObject({ exitCode: 1, json: { error: { code } } });
    return command.exec((json['error'] as { hint: string }).hint)?.[0] ?? 'false';
  };
  await machine.ok(await refusal('others-alive', /docker node demote .*/));
  await machine.ok(await refusal('unfinished-tasks', /docker stop .*/));
  // It also reads the passphrase from a descriptor, and waits for an engine whose stop command returns early.
  const { exitCode, stderr } = await machine.swarm(
    "restore --input /root/fd.age --passphrase-fd 5 --yes --stop-command 'systemctl stop --no-block docker.socket docker' 5</root/phrase",
  );
  expect(exitCode, stderr).toBe(0);
  expect(await secretInside()).toBe(value);
});

const readLog = async (): Promise<unknown> =>
  JSON.parse(await machine.ok('cat /var/lib/docker/swarm-drill.json'));

test('touches nothing when the stop command fails', async () => {
  const before = await invocation();
  const { exitCode, json } = await machine.swarm(`${AGAIN} --stop-command 'echo no such unit >&2; exit 5'`);
  expect({ exitCode, json }).toMatchObject({
    exitCode: 2,
    json: {
      error: {
        code: 'command-failed',
        blame: 'harness',
        reason: expect.stringContaining('sh: no such unit'),
        output: expect.stringContaining('no such unit'),
        hint: expect.stringContaining('--stop-command'),
      },
    },
  });
  expect(await invocation()).toBe(before);
  expect(await readLog()).not.toHaveProperty('operation');
  expect(await machine.ok('ls /var/lib/docker')).not.toMatch(/staging/);
});

test('recovers a restore that was killed before the engine was stopped, even when it can stop nothing', async () => {
  const before = await invocation();
  await machine.swarm(
    `restore --input /root/one.age ${SEALED} --yes --force --stop-command 'kill -KILL $PPID'`,
  );
  expect(await readLog()).toMatchObject({ operation: { what: 'restore', engine: true } });
  const next = await machine.swarm(`restore --input /root/one.age ${SEALED} --force --stop-command false`);
  expect(next).toMatchObject({ exitCode: 1, json: { error: { code: 'swarm-exists' } } });
  expect(await readLog()).not.toHaveProperty('operation');
  expect(await invocation()).toBe(before);
  expect(await machine.ok('ls /var/lib/docker')).not.toContain('staging');
});

test('recovers a restore that was killed while the engine was stopped', async () => {
  // At the moment at which the program wants the engine started.
  await machine.swarm(`${AGAIN} --start-command 'kill -KILL $PPID'`);
  expect((await machine.sh('docker version')).exitCode).not.toBe(0);
  const { json } = await backUp('recovered.age');
  expect(json).toMatchObject({ ok: true, recovered: 'restore', objects: { services: 1 } });
  expect(await machine.ok('systemctl is-active docker docker.socket')).toBe('active\nactive\n');
  expect(await secretInside()).toBe(value);
  expect(await machine.ok('ls /var/lib/docker')).not.toContain('staging');
});

test('prints what the guide shows for a backup, and for a restore on a new machine', async () => {
  const shown = blocksOf('docs/guides/8-real-swarm.md').filter(({ language }) => language === 'text');
  const [backedUp = 'a backup', refused = 'a refusal', restored = 'a restore'] = shown.map(
    ({ text }) => text,
  );
  const type = async (args: string, expectedCode = 0): Promise<string> => {
    const { exitCode, stdout } = await machine.sh(
      `cd /root; /opt/node /opt/src/cli/main.ts swarm ${args} 2>&1`,
    );
    expect(exitCode, stdout).toBe(expectedCode);
    return stdout;
  };
  const identity = await generateX25519Identity();
  await machine.sh('mkdir -p /mnt/off-site; cat >/root/key.txt', `${identity}\n`);
  await machine.ok(
    'timeout 60 docker service create --quiet --no-resolve-image --name shop_web --mount source=shop_uploads,target=/uploads tiny /usr/bin/sleep 1d',
  );
  const recipient = await identityToRecipient(identity);
  const made = await type(`backup --output /mnt/off-site/swarm.age --recipient ${recipient}`);

  await machine.ok(`docker swarm leave --force; docker ps -aq | xargs -r docker rm --force
docker volume rm shop_uploads && cp /mnt/off-site/swarm.age /root`);
  const bits = /inet [\d.]+(\/\d+)/.exec(await machine.ok('ip -o -4 address show dev eth0'))?.[1] ?? '';
  const other = `${machine.address.replace(/\d+$/, '250')}${bits}`;
  await machine.ok(`ip address del ${machine.address}${bits} dev eth0`);
  onTestFinished(async () => {
    await machine.ok(`ip -4 address flush dev eth0 && ip address add ${machine.address}${bits} dev eth0`);
  });
  const restore = 'restore --input swarm.age --identity-file key.txt';
  expect(await type(restore, 1)).toContain('/32 dev lo`');
  // A new machine has an address of its own in the same subnet.
  await machine.ok(`ip address add ${other} dev eth0`);
  const refusal = await type(restore, 1);
  await machine.ok(/ip address add [^`\n]*/.exec(refusal)?.[0] ?? 'false');
  const back = await type(restore);
  await machine.ok('docker service rm shop_web');
  expect(await secretInside()).toBe(value);
  expectPrinted(made, backedUp);
  expectPrinted(refusal, refused);
  expectPrinted(back, restored);
});

// The mount stays for the tests below.
test('backs up and restores a swarm directory that is a mount point', async () => {
  await machine.ok(`set -e; systemctl stop docker.socket docker; cd /var/lib/docker
mv swarm /srv/state; mkdir swarm; mount --bind /srv/state swarm
systemctl reset-failed docker; systemctl start docker`);
  await backUp(`placed.age --overwrite`);
  const restore = (args: string) =>
    machine.swarm(`restore --input /root/placed.age ${SEALED} --yes --force ${args}`);
  expect(await restore('--start-command false')).toMatchObject({ exitCode: 2 });
  await machine.ok('systemctl reset-failed docker; systemctl start docker');
  const { exitCode, json, stderr } = await restore('');
  expect(exitCode, stderr).toBe(0);
  expect(await secretInside()).toBe(value);
  expect(await machine.ok('ls /srv/state')).toContain('docker-state.json');
  expect(await machine.ok(`ls ${String(json['previous'])}`)).toContain('docker-state.json');
});

test('backs up an engine that runs in another unit, and refuses to stop docker.service for it', async () => {
  await machine.ok(
    [
      'set -e',
      'systemctl stop docker.socket docker',
      "sed 's|-H fd://||; s|docker.socket||' $(systemctl show docker --value --property FragmentPath) >/etc/systemd/system/engine.service",
      'systemctl daemon-reload',
      'systemctl start engine',
    ].join('\n'),
  );
  onTestFinished(async () => {
    await machine.ok(
      'systemctl stop engine; rm /etc/systemd/system/engine.service; systemctl daemon-reload; systemctl reset-failed docker; systemctl start docker',
    );
  });
  await backUp('unit.age');
  const refused = await machine.swarm(AGAIN);
  expect(refused).toMatchObject({
    exitCode: 64,
    json: { error: { reason: expect.stringContaining('runs in the systemd unit engine.service') } },
  });
  expect(refused.json['error']).toMatchObject({
    hint: "Pass --stop-command 'systemctl stop engine.service' --start-command 'systemctl start engine.service'",
  });
});

// The last one: it moves the data root.
test('starts a stopped engine and finds its data root in daemon.json', async () => {
  await machine.ok(
    'docker save tiny >/root/tiny.tar && systemctl stop docker.socket docker && mkdir -p /etc/docker && ' +
      `echo '{"data-root": "/srv/docker"}' >/etc/docker/daemon.json && ` +
      // Its service has to run there.
      'systemctl reset-failed docker && systemctl start docker && docker load </root/tiny.tar && systemctl stop docker.socket docker',
  );
  const { exitCode, json, stderr } = await machine.swarm(`restore --input /root/one.age ${SEALED}`);
  expect(exitCode, stderr).toBe(0);
  expect(json).toMatchObject({
    ok: true,
    previous: expect.stringMatching(/^\/srv\/docker\/swarm\.previous-/),
  });
  expect(await services()).toBe('keeper\n');
});
