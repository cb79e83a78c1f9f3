// `init` claims only what it has checked, and says why it leaves a line to fill in.
import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { initDrill } from '../../../src/operations/init/init.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { needs } from '../../support/needs.ts';
import { MAIN } from '../../support/program.ts';
import { app, machineWith, STACKS, VOLUMES } from './machine.ts';

type Files = Parameters<typeof machineWith>[0];

const db = { image: 'postgres:17' };

/** Returns the drill that `init` writes for a stack on this machine. */
async function drillOf(stack: object, backup: Files): Promise<string> {
  const machine = await machineWith(backup);
  await machine.write({ 'shop.yml': stack }, '');
  const { file } = await initDrill([machine.at('shop.yml')], {
    project: machine.at(''),
    from: machine.at('bk'),
  });
  return readFile(file, 'utf8');
}

describe('about a truncated dump', needs('root'), () => {
  const whole = dumpOfShop();
  const truncated = whole.slice(0, whole.length / 2);
  async function init(backup: Files, ...files: string[]): Promise<string> {
    const machine = await machineWith(backup);
    await machine.write({ 'shop.yml': { services: { db } } }, '');
    const { stdout } = await execa(process.execPath, [MAIN, 'init', ...files, '--from', 'bk'], {
      cwd: machine.at(''),
    });
    return stdout;
  }

  test.for([
    ['with a compose file', {}, ['shop.yml']],
    ['in the backup of a machine', { [`${STACKS}/shop/compose.yaml`]: { services: { db } } }, []],
    ['in a directory of dumps', {}, []],
  ] as const)('%s, it says that the data is not checked', async ([, more, files]) => {
    const said = await init({ 'shop.sql': truncated, ...more }, ...files);
    expect(said).toContain('Whether the data is complete and can be restored is not checked yet');
    expect(said).not.toContain('nothing is missing');
  });

  test('whose start shows the damage, it does not call the drill ready', async () => {
    const packed = gzipSync(whole);
    const said = await init({ 'shop.sql.gz': packed.subarray(0, packed.length / 2) });
    expect(said).toContain('validation found problems:\n  shop-dump');
    expect(said).not.toMatch(/Ready|Each restore target/);
  });
});

describe('a line to fill in', () => {
  test.for([
    [{ db, pg: db }, ['night'], 'the name of the only dump does not show that it is from db'],
    [{ db }, ['crm', 'wiki'], 'the names of the dumps do not show which one is from db'],
    [{ db: { image: 'mariadb:11' } }, ['shop'], '/shop.sql is from another kind of database server'],
  ] as const)('says why no dump was chosen: %j, %j', async ([services, names, why]) => {
    const dumps = Object.fromEntries(names.map((name) => [`${name}.sql`, dumpOfShop()]));
    expect(await drillOf({ services }, dumps)).toContain(`with * for its date: ${why}`);
  });

  test('does not deny a directory that it lists', async () => {
    const drill = await drillOf({ ...app(['media:/m']), volumes: { media: {} } }, { 'other/media/a': 'a' });
    expect(drill).toContain('/other/media has the same name');
    expect(drill).not.toContain('no folder of that name');
  });

  test.for([
    ['influxdb:2.7', '/var/lib/influxdb2', 'influxd.bolt'],
    ['influxdb:1.8', '/var/lib/influxdb', 'meta/meta.db'],
  ] as const)('offers the live files of %s as files, and not as a backup', async ([image, path, file]) => {
    const live = `${VOLUMES}/shop_influxdb/_data`;
    const stack = {
      services: { metrics: { image, volumes: [`influxdb:${path}`] } },
      volumes: { influxdb: {} },
    };
    const drill = await drillOf(stack, { [`${live}/${file}`]: 'x' });
    expect(drill).toContain('load: TODO-backup');
    expect(drill).toContain(`replace this line with \`influxdb: { files: /${live} }\``);
    expect(drill).not.toContain('Candidates');
  });
});

test("a monitor's mount of Docker's data directory is no restore target", async () => {
  const drill = await drillOf(
    { ...app(['/var/lib/docker/:/var/lib/docker:ro', 'data:/data']), volumes: { data: {} } },
    { [`${VOLUMES}/shop_data/_data/a`]: 'a' },
  );
  expect(drill).toContain(`restore:\n  data: { files: /${VOLUMES}/shop_data/_data }\nexpect:`);
});
