// A real restore that is killed, or whose disk or store fails: the same command then ends well, and nothing of the user's is lost.
// `SWARM_DRILL_KILLS=20` kills it at least that often, in rounds as a user and as root.
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { commandsAfter, Hoster, INVENTORY, type NewMachine } from '../support/machines.ts';
import {
  backUp,
  PICTURES,
  requireShop,
  RESTORE,
  sql,
  startOver,
  stateOfShop,
  STORE_PASSWORD,
  UPLOADS,
  useShop,
  writeShop,
} from '../support/shop.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';

const KILLS = Number(process.env['SWARM_DRILL_KILLS'] ?? 2);

describe('a restore that is interrupted', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  /** Starts a restore, and runs `then` as soon as `condition` holds. */
  const meanwhile = (condition: string, then: string) =>
    machine.root.sh(`set -m; cd /srv/shop; swarm-drill restore shop --yes >/tmp/said 2>&1 &
until ${condition}; do kill -0 $!; sleep 0.02; done; ${then}; wait $! || code=$?; cat /tmp/said; exit \${code:-0}`);
  const SERVER_RUNS = 'docker ps | grep -q shop-db';

  async function expectGoodEnd(): Promise<string> {
    const said = await machine.root.ok(`${RESTORE} --yes`);
    await requireShop(machine);
    await expectNothingLeft();
    return said;
  }

  async function expectNothingLeft(): Promise<void> {
    expect(await machine.root.ok('docker ps -a; docker volume ls; pgrep -a restic || true')).not.toMatch(
      /swarm-drill|restic/,
    );
    const places =
      '/tmp /dev/shm /run/user /root /home /mnt/cache/s* /srv/shop/reports /var/lib/docker/containers /proc/[0-9]*/environ';
    expect((await machine.root.sh(`grep -rlsF -D skip ${STORE_PASSWORD} ${places}`)).said).toBe('');
  }

  beforeAll(async () => {
    hoster = await Hoster.open();
    [machine] = await Promise.all([hoster.rent('new', 10), writeShop(hoster, 1_000_000)]);
    await machine.ann.ok('docker load --input /mnt/tools.tar; docker load --input /mnt/shop.tar');
  });
  beforeEach(() => startOver(machine));
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('names a wrong password, and has changed nothing', async () => {
    const before = await machine.root.ok(INVENTORY);
    const { exitCode, said } = await machine.ann.sh(
      `echo RESTIC_PASSWORD=another-one >/srv/shop/backup.env; ${RESTORE} --yes`,
    );
    expect(said).toContain('wrong password');
    expect(exitCode).toBe(1);
    expect(await machine.root.ok(INVENTORY)).toBe(before);
  });

  /** Runs `then` when the files are complete, and the server has not started yet. */
  async function beforeDump(then: string) {
    const entrypoint = [
      'sh',
      '-c',
      'until [ -e /go ]; do sleep 0.1; done; exec docker-entrypoint.sh postgres',
    ];
    const override = '/srv/shop/compose.override.yml';
    await machine.root.ok(`echo '${JSON.stringify({ services: { db: { entrypoint } } })}' >${override}`);
    const ended = await meanwhile(
      `${SERVER_RUNS} && [ "$(grep -cE ' restore .* [(][0-9.]+ m?s[)]$' /tmp/said)" = 3 ]`,
      then,
    );
    await machine.root.ok(`rm ${override}`);
    return ended;
  }

  test('fetches complete files again if the machine has restarted', async () => {
    await beforeDump('kill -INT -$!');
    await machine.root.ok(`sed -i 's/"boot":"/&another/g' /var/lib/docker/swarm-drill/shop/record.json`);
    expect(await expectGoodEnd()).toContain('set volume shop_uploads aside');
  });

  test('names a store that goes away, and does not fetch the complete files again', async ({
    onTestFinished,
  }) => {
    // More than restic reads ahead.
    await machine.root.ok(
      `head -c 50M /dev/urandom | base64 -w 8000 | sed 's/^/-- /' >>/mnt/production/shop.sql`,
    );
    await backUp(hoster);
    onTestFinished(async () => {
      await hoster.write({ 'production/shop.sql': dumpOfShop() });
      // Compared with this backup, each later dump would have shrunk.
      await machine.root.ok(
        `RESTIC_PASSWORD=${STORE_PASSWORD} restic --no-cache -r /mnt/restic forget latest`,
      );
    });
    const { exitCode, said } = await beforeDump('mv /mnt/restic /mnt/gone; docker exec shop-db-1 touch /go');
    await machine.root.ok('mv /mnt/gone /mnt/restic');
    expect(said).toMatch(/Not finished: restic repository \/mnt\/restic became unreachable \(/);
    expect(exitCode).toBe(2);
    expect(await machine.root.ok('docker ps -aq')).toBe('');
    const createdAt = () => machine.root.ok(`stat --format=%z ${UPLOADS}/1.bin`);
    const before = await createdAt();
    expect(await expectGoodEnd()).toMatch(/pass +uploads: every file in the backup was restored/);
    expect(await createdAt()).toBe(before);
  });

  test('refuses a disk that is too small, and names one that fills up meanwhile', async () => {
    await machine.root
      .ok(`mkdir -p /srv/small; mount -t tmpfs -o size=30m tmpfs /srv/small; mkdir /srv/small/uploads
sed -i 's#uploads: {}#uploads: { driver_opts: { type: none, o: bind, device: /srv/small/uploads } }#' /srv/shop/compose.yml`);
    expect((await machine.root.sh(`${RESTORE} --yes`)).said).toMatch(/refused: disk .*60 MB needed/);
    await machine.root.ok('mount -o remount,size=100m /srv/small');
    const { exitCode, said } = await meanwhile(
      'grep -q "Restore plan for" /tmp/said',
      'fallocate -l 70M /srv/small/other',
    );
    expect(said).toContain('Not finished: the disk is full');
    expect(exitCode).toBe(2);
    await machine.root.ok('rm /srv/small/other');
    await expectGoodEnd();
  });

  test('gives a user the files through a tar if restic fails in its container', async () => {
    // No container can follow this link.
    await machine.root.ok('mv /mnt/restic/data /mnt/packs; ln -s /mnt/packs /mnt/restic/data');
    const { said } = await machine.ann.sh(`${RESTORE} --yes`);
    await machine.root.ok('rm /mnt/restic/data; mv /mnt/packs /mnt/restic/data');
    expect(said).toContain('Restored: the data is back');
    await requireShop(machine);
    await expectNothingLeft();
  });

  test('keeps a second restore away; after Ctrl-C, takes what somebody writes later for theirs', async () => {
    const second = 'kill -STOP $!; swarm-drill restore shop --yes || echo "second: $?"; kill -CONT $!';
    const { said } = await meanwhile(SERVER_RUNS, `${second}; kill -INT -$!`);
    expect(said).toContain('second: 75');
    expect(said).toContain('Not finished: stopped by a signal');
    await machine.root.ok(`sleep 12; echo mine >${UPLOADS}/mine`);
    expect((await machine.root.sh(`${RESTORE} --yes`)).said).toContain(
      'refused: volume shop_uploads: has data',
    );
    expect(await machine.root.ok(`cat ${UPLOADS}/mine`)).toBe('mine');
  });

  test('sets aside what people have written since the services started', async () => {
    await meanwhile('[ -s /mnt/seen/web ]', 'kill -KILL $!');
    await useShop(machine);
    const state = await stateOfShop(machine);
    await machine.root.ok(`${commandsAfter(await expectGoodEnd(), 'old state back').trim()} 2`);
    expect(await stateOfShop(machine)).toBe(state);
    expect(await sql(machine.root, 'select count(*) from orders')).toBe('501');
  });

  test(`survives ${KILLS} kills at random moments, with a running project to set aside`, async () => {
    const began = Date.now();
    await machine.ann.ok(`${RESTORE} --yes`);
    let longest = (Date.now() - began) / 1000;
    await useShop(machine);
    const state = await stateOfShop(machine);
    for (let kills = 0, round = 0; kills < KILLS; round++) {
      const shell = round % 2 === 0 ? machine.ann : machine.root;
      const moments: string[] = [];
      let said = '';
      await machine.root.ok('rm -f /mnt/seen/*');
      // Runs that go on after a kill are killed, too. Before the plan, a restore only reads.
      while (!said.includes('\nreport: ')) {
        moments.push(moments.length < 5 ? (Math.random() * longest).toFixed(2) : '600');
        const ended =
          await shell.sh(`cd /srv/shop; : >~/said; swarm-drill restore shop --yes --set-aside >~/said 2>&1 & restore=$!
until grep -q 'Restore plan for' ~/said || ! kill -0 $restore; do sleep 0.05; done
timeout ${moments.at(-1)} tail -s 0.1 --pid $restore -f /dev/null || grep -q '^Left to do' ~/said || kill -KILL $restore
wait $restore || code=$?; cat ~/said; exit \${code:-0}`);
        ({ said } = ended);
        expect([0, 137], `after ${moments.join(', ')} s:\n${said}`).toContain(ended.exitCode);
        if (ended.exitCode === 137) kills++;
        else if (moments.length === 1) longest *= 0.8;
      }
      await requireShop(machine);
      await expectNothingLeft();
      expect(await machine.root.ok('cd /mnt/seen; ls; sort -u *'), moments.join(', ')).toBe(
        `web\n${PICTURES}`,
      );
      await shell.ok(commandsAfter(said, 'old state back'));
      expect(await stateOfShop(machine), moments.join(', ')).toBe(state);
    }
  });
});
