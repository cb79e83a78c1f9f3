// A database that comes back as its own files, and so starts with the other services: the checks of the data judge it as a drill does.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Hoster, type NewMachine } from '../support/machines.ts';
import { backUp, COMPOSE, DRILL, PICTURES, RESTORE, sql, startOver, writeShop } from '../support/shop.ts';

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
  await hoster.write({
    ...Object.fromEntries(names.map((name) => [`production/uploads/${name}`, name])),
    'shop/drills/shop.drill.yml': { ...DRILL, restore: { ...DRILL.restore, db: { files: '/srv/db' } } },
  });
});

async function restoreTonight() {
  await Promise.all([backUp(hoster), startOver(machine)]);
  return machine.root.sh(`${RESTORE} --yes`);
}

test('its rows find their files, and its own files are left to the server', async () => {
  const { exitCode, said } = await restoreTonight();
  expect(exitCode, said).toBe(0);
  expect(said).toMatch(/pass +rows find their files/);
  // With the two bills.
  expect(said).toContain(`read all ${2 * PICTURES + 2} files`);
});

test('the restore fails if the files of the newest rows are in no backup', async () => {
  await machine.root.ok(`cd /mnt/production/uploads; rm ${names.slice(PICTURES / 2).join(' ')}`);
  const { exitCode, said } = await restoreTonight();
  expect(exitCode, said).toBe(1);
  expect(said).toMatch(/fail +rows find their files/i);
});
