// Data that is in no backup survives every restore and rollback, also where the restore takes it for its own.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { releasedRecord } from '../../support/released.ts';
import { commandsAfter, Hoster, type NewMachine } from '../support/machines.ts';
import { expectRollbackAfterPrune } from '../support/prune.ts';
import {
  COMPOSE,
  requireShop,
  RESTORE,
  sql,
  startOver,
  stateOfShop,
  useShop,
  writeShop,
} from '../support/shop.ts';
import {
  DB,
  drillWith,
  DUMP,
  FILES,
  layOut,
  rentWithImages,
  VOLUMES,
  webWith,
} from '../support/small-project.ts';

describe('a restore onto data', needs('root', 'restic'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const ok = (script: string) => machine.root.ok(`cd /srv/shop; ${script}`);
  const restore = (options = '') => machine.root.sh(`${RESTORE} --yes ${options}`);
  const restored = (options = '') => ok(`${RESTORE} --yes ${options}`);
  const rollbackOf = (said: string) => commandsAfter(said, 'old state back').trim();
  const killWhen = (condition: string) =>
    ok(
      `swarm-drill restore shop --yes & until ${condition} >/dev/null 2>&1; do kill -0 $!; sleep 0.1; done; kill -KILL $!`,
    );

  /** The database has only the anonymous volume of its image. */
  const withDatabase = (more: object = {}) =>
    layOut(machine, {
      'compose.yml': { services: { db: DB, web: { ...webWith('./uploads:/media'), ...more } } },
      'drills/shop.drill.yml': drillWith({ db: DUMP, './uploads': FILES }),
    });
  const withFiles = (volume: object = {}) =>
    layOut(machine, {
      'compose.yml': { services: { web: webWith('uploads:/media') }, volumes: { uploads: volume } },
      'drills/shop.drill.yml': drillWith({ uploads: FILES }),
    });
  const ON_DISK = { driver_opts: { type: 'none', o: 'bind', device: '/srv/disk' } };
  const addToDump = (statement: string) =>
    ok(`sed -i '0,/^CREATE TABLE/s//${statement}\\n&/' /srv/backup/shop.sql`);

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('rolls back to before the first attempt, after a prune, and only once', async () => {
    await withDatabase();
    await ok(
      `docker compose up --detach; echo first >uploads/mine; docker exec shop-web-1 sh -c 'echo layer >/opt/mine'`,
    );
    await sql(machine.root, 'create table orders as select generate_series(1, 777) id');
    await addToDump('nonsense;');
    expect(await restore('--set-aside')).toMatchObject({
      exitCode: 1,
      said: expect.stringContaining('at or near "nonsense"'),
    });
    // The second attempt finds data of the owner, too.
    await ok(`cp /mnt/backup/shop.sql /srv/backup; echo between >uploads/mine
sed -i 's/"token":"[0-9a-f]/"token":"00/g' /var/lib/docker/swarm-drill/shop/record.json`);
    const said = await restored('--set-aside');
    expect(await ok(`tar -xOf ${/\S+shop-web-1\.tar/.exec(said)?.[0]} opt/mine`)).toBe('layer');
    expect(await ok('cat reports/restores/rollback-*')).not.toContain(DB.environment.POSTGRES_PASSWORD);

    await sql(machine.root, "create table later as select 'row-since' a; checkpoint");
    await ok(
      `echo file-since >uploads/later; docker exec shop-web-1 sh -c 'echo since >/opt/later'; docker volume prune --all --force`,
    );
    const rolledBack = await machine.ann.ok(rollbackOf(said));
    expect(await sql(machine.root, 'select count(*) from orders')).toBe('777');
    expect(await ok('cat uploads/*')).toBe('first');
    const aside = [...rolledBack.matchAll(/^set aside: (\/\S+)/gm)].map(([, path]) => path).join(' ');
    await ok(`grep -rq row-since ${aside}; grep -rq file-since ${aside}`);
    expect(await ok(`tar -xOf ${/\S+-rollback\/shop-web-1\.tar/.exec(rolledBack)?.[0]} opt/later`)).toBe(
      'since',
    );

    await sql(machine.root, 'insert into orders values (778)');
    for (const attempt of ['', '2'])
      expect(await ok(`${rollbackOf(said)} ${attempt}`)).toContain('Already rolled back');
    await ok('docker compose up --detach');
    expect(await sql(machine.root, 'select count(*) from orders')).toBe('778');
  });

  test('keeps what was written into the database of a killed restore', async () => {
    await withDatabase();
    await addToDump('SELECT pg_catalog.pg_sleep(60);');
    await killWhen(
      `docker exec shop-db-1 psql -U shop -Atc 'select wait_event from pg_stat_activity' 2>&1 | grep PgSleep`,
    );
    await sql(machine.root, 'create table mine as select 42');
    await ok('cp /mnt/backup/shop.sql /srv/backup');
    const said = await restored();
    expect(await sql(machine.root, "select to_regclass('mine')")).toBe('');
    expect(said).toContain('add the argument 2');
    await ok(`${rollbackOf(said)} 2`);
    expect(await sql(machine.root, 'select * from mine')).toBe('42');
  });

  test('goes on after a failed check, restores and measures again, and asks for the flag an hour later', async () => {
    await withDatabase({ ports: ['8080:8080'] });
    await ok('docker run --detach --init --name other --publish 8080:8080 python:3.13-slim sleep 600');
    const failed = await restore();
    expect(failed.exitCode, failed.said).toBe(1);
    expect(failed.said).not.toContain('DNS');
    await sql(machine.root, 'delete from orders where id > 7');
    const record = '/var/lib/docker/swarm-drill/shop/record.json';
    await ok(
      `docker rm --force other; rm uploads/2.txt; cp -p ${record} /tmp/record; sed -i 's/"startedAt":[0-9.]*/"startedAt":1/' ${record}`,
    );
    expect((await restore()).exitCode).toBe(64);
    await ok(`cp -p /tmp/record ${record}`);
    await restored();
    expect(await sql(machine.root, 'select count(*) from orders')).toBe('500');
    await ok('diff -r /srv/backup/files uploads');
  });

  test('knows its leftovers by their token, and not by their path', async () => {
    await withDatabase();
    await ok('mkdir /srv/disk; mount -t tmpfs tmpfs /srv/disk; echo old >/srv/disk/old');
    await addToDump('nonsense;');
    await restore();
    const refusal = expect.stringMatching(/refused: \/srv\/shop\/uploads: has data/);
    await ok('mount --bind /srv/disk uploads');
    expect((await restore()).said).toEqual(refusal);
    await ok('umount uploads; echo newer >/srv/backup/files/3.txt');
    expect(await restored('--dry-run')).toContain('since an unfinished restore began');
    await ok(`sed -i 's/"token":"[0-9a-f]/"token":"00/g' /var/lib/docker/swarm-drill/shop/record.json`);
    expect((await restore()).said).toEqual(refusal);
  });

  test('inspects a volume as the engine has it, and does not roll back without the data that was set aside', async () => {
    await withFiles(ON_DISK);
    const file = `${VOLUMES}/shop_uploads/_data/1.txt`;
    await ok(`docker volume create shop_uploads; echo newer >${file}`);
    expect((await restore()).said).toContain('refused: volume shop_uploads: has data');
    const said = await restored('--set-aside');
    const [aside] = commandsAfter(said, 'was set aside').trim().split(' ');
    expect(await ok(`cat ${aside}/1.txt; mv ${aside} /srv/gone`)).toBe('newer');
    expect(await machine.root.sh(rollbackOf(said))).toMatchObject({
      exitCode: 1,
      said: expect.stringContaining('is missing or empty'),
    });
    expect(await ok('docker exec shop-web-1 cat /media/1.txt')).toBe('picture one');
  });

  test('prints the removal command if there is no space for a copy', async ({ onTestFinished }) => {
    await withFiles(ON_DISK);
    await ok(`mkdir /srv/disk /var/lib/docker/swarm-drill; mount -t tmpfs tmpfs /srv/disk; head -c 5M /dev/urandom >/srv/disk/big
mount -t tmpfs -o size=2m tmpfs /var/lib/docker/swarm-drill`);
    onTestFinished(() => ok('umount /var/lib/docker/swarm-drill').then(() => undefined));
    const { exitCode, said } = await restore('--set-aside');
    expect(exitCode, said).toBe(2);
    expect(await ok('stat --format=%s /srv/disk/big')).toBe(String(5 * 2 ** 20));
    await ok(/This command deletes it: (.*)/.exec(said)?.[1] ?? 'false');
    await restored();
    await ok('diff -r /srv/backup/files /srv/disk');
  });

  test('finishes what 0.2.0 began, and rolls back to what that had set aside', async () => {
    await writeShop(hoster);
    await startOver(machine);
    await restored();
    await useShop(machine);
    const state = await stateOfShop(machine);
    const record = releasedRecord('filling-after-set-aside');
    const { kept, stopped } = record.aside;
    const pathOf = (name: string) =>
      name.startsWith('/') ? `"${name}"` : `${VOLUMES}/$(docker volume create ${name})/_data`;
    await hoster.write({ 'record.json': JSON.stringify(record) });
    await ok(`docker cp -a shop-web-1:/sessions/. ${pathOf(stopped[0]?.unnamed['/sessions'] ?? '')}; ${COMPOSE} down; rm -r /var/lib/docker/swarm-drill
${kept.map(({ source, to }) => `cp -aT ${pathOf(source)} ${pathOf(to)}`).join('\n')}
rm -r ${VOLUMES}/shop_db/_data/base ${VOLUMES}/shop_uploads/_data/new paid*s/new; echo half >key.txt
cp /mnt/record.json ${pathOf('swarm-drill-restore-shop')}`);
    expect((await restore()).exitCode).toBe(64);
    const said = await restored('--set-aside');
    await requireShop(machine);
    await ok(`docker volume prune --force; ${rollbackOf(said)}`);
    expect(await stateOfShop(machine)).toBe(state);
  });

  test('keeps what it has set aside through a prune of all images, and the rollback works', () =>
    expectRollbackAfterPrune(machine));
});
