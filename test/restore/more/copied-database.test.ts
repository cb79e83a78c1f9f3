// A database that comes back as its own files, and so starts with the other services: the checks of the data judge it as a drill does.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Hoster, type NewMachine } from '../support/machines.ts';
import {
  backUp,
  COMPOSE,
  DRILL,
  PICTURES,
  RESTORE,
  SERVICES,
  sql,
  startOver,
  writeShop,
} from '../support/shop.ts';

const COPIED = { ...DRILL.restore, db: { files: '/srv/db' } };

let hoster: Hoster;
let machine: NewMachine;
let names: string[];
afterAll(() => hoster[Symbol.asyncDispose]());

beforeAll(async () => {
  hoster = await Hoster.open();
  [machine] = await Promise.all([hoster.rent('new', 10), writeShop(hoster)]);
  await startOver(machine);
  await machine.root.ok(`${RESTORE} --yes`);
  await sql(
    machine.root,
    `create table pictures as select n as id, 'picture-' || md5(n::text) || '.bin' as file_name from generate_series(1, ${PICTURES}) n`,
  );
  names = (await sql(machine.root, 'select file_name from pictures order by id')).split('\n');
  await machine.root.ok(`${COMPOSE} stop; cp -a /var/lib/docker/volumes/shop_db/_data /mnt/production/db`);
  await hoster.write(Object.fromEntries(names.map((name) => [`production/uploads/${name}`, name])));
});

async function restoreTonight() {
  await Promise.all([backUp(hoster), startOver(machine)]);
  return machine.root.sh(`${RESTORE} --yes`);
}

/** Its image works for a while before the server starts, and the server then replays its log. */
const SLOW = `sleep 10; install -o postgres /dev/null $$PGDATA/recovery.signal
exec docker-entrypoint.sh postgres -c hot_standby=off -c 'restore_command=sleep 1; false'`;

/** No expectation asks the database. */
async function startWith(script: string): Promise<void> {
  const db = { ...SERVICES.db, entrypoint: ['sh', '-c', script] };
  const drill = { ...DRILL, restore: COPIED, expect: [{ http: ':8080/1.bin' }] };
  await hoster.write({
    'shop/compose.yml': { services: { ...SERVICES, db }, volumes: { db: {}, uploads: {} } },
    'shop/drills/shop.drill.yml': drill,
  });
}

test('the checks wait for a slow server that no expectation asks, and leave its own files to it', async () => {
  await startWith(SLOW);
  const { exitCode, said } = await restoreTonight();
  expect(said).toMatch(/pass +files referenced in the database exist/);
  expect(said).toMatch(/pass +db: the database has rows/);
  // With the two bills.
  expect(said).toContain(`read all ${2 * PICTURES + 2} files`);
  expect(exitCode, said).toBe(0);
});

test('the restore fails if the files of the newest rows are in no backup', async () => {
  await machine.root.ok(`cd /mnt/production/uploads; rm ${names.slice(PICTURES / 2).join(' ')}`);
  const { exitCode, said } = await restoreTonight();
  expect(exitCode, said).toBe(1);
  expect(said).toMatch(/fail +files referenced in the database exist/i);
});

test('the restore fails with the words of a server that refuses its files', async () => {
  await startWith('exec docker-entrypoint.sh postgres');
  await hoster.write({ 'production/db/PG_VERSION': '12\n' });
  const { exitCode, said } = await restoreTonight();
  expect(exitCode, said).toBe(1);
  expect(said).toMatch(/a check failed: .*incompatible with server/);
});
