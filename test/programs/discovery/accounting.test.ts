// Everything in a backup is restored, excluded or listed, and a drill notices a newer backup that its pattern misses.
import { mkdir, truncate } from 'node:fs/promises';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { accountForBackups } from '../../../src/pipeline/locate/accounting/account-for-backups.ts';
import { asNewerBackup } from '../../../src/pipeline/locate/wording/unused.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { needs } from '../../support/needs.ts';
import { app, machineWith, postgres, STACKS, VOLUMES } from './machine.ts';

const daysAgo = (days: number): Date => new Date(Date.now() - days * 86_400_000);
const day = (days: number): string => daysAgo(days).toISOString().slice(0, 10);

describe('the accounting of a backup', needs('root'), () => {
  test('lists what no drill claims, and names nothing inside a volume', async () => {
    const machine = await machineWith({
      [`${STACKS}/shop/compose.yaml`]: { services: { db: postgres, ...app(['./data:/data']).services } },
      [`${STACKS}/shop/README.md`]: 'small',
      [`${STACKS}/shop/data/export.zip`]: 'restored with its directory',
      [`${STACKS}/shop/old-data/a`]: 'a',
      [`srv/dumps/shop-${day(0)}.sql`]: dumpOfShop(),
      [`srv/dumps/shop-${day(1)}.sql`]: dumpOfShop(),
    });
    await machine.init();
    await machine.write({
      [`srv/dumps/crm-${day(0)}.sql.gz`]: 'x',
      [`srv/dumps/crm-${day(1)}.sql.gz`]: 'x',
      'srv/dumps/mail.tar.zst': 'x',
      'srv/dumps/large.bin': 'x'.repeat(2e6),
      [`${VOLUMES}/crm_files/_data/anna-meier/invoice.zip`]: 'x',
      'home/media/film': 'x',
      [`${STACKS}/new/compose.yaml`]: app([]),
      [`${STACKS}/huge/compose.yaml`]: '',
    });
    await truncate(machine.at(`bk/${STACKS}/huge/compose.yaml`), 300e6);
    await machine.write({ 'without-drill.yml': '/home/media: can be downloaded again' }, 'drills');
    expect(await machine.items()).toEqual([
      'excluded directory /home/media',
      'unclaimed archive /srv/dumps/mail.tar.zst',
      'unclaimed compose file /opt/stacks/new/compose.yaml',
      'unclaimed directory /opt/stacks/shop/old-data',
      `unclaimed directory /${VOLUMES}/crm_files`,
      'unclaimed dump /srv/dumps/crm-*.sql.gz',
      'unclaimed files /srv/dumps',
      'unreadable compose file /opt/stacks/huge/compose.yaml',
    ]);
    const [{ restored, items } = { items: [] }] = await accountForBackups(machine.at('drills'));
    expect(restored).toMatchObject({ files: 4, drills: ['shop'] });
    expect(items[0]).toMatchObject({ bytes: 300e6, note: expect.stringContaining('larger than 2 MB') });
  });

  test("does not name the directory of a compose file among users' uploads", async () => {
    const machine = await machineWith({
      [`${STACKS}/cloud/compose.yaml`]: app(['/srv/cloud:/files']),
      'srv/cloud/a': 'a',
    });
    await machine.init();
    await machine.write({ 'srv/cloud/users/anna-meier/compose.yaml': app([]) });
    expect(await machine.items()).toEqual(['unclaimed compose file /srv/cloud/users/…/compose.yaml']);
  });

  test('lists the data of a project without a drill, although a broad mount of another restores it', async () => {
    const volumes = [
      '/srv/notes:/data',
      '${ROOT}/keys.db:/keys.db',
      '/srv/music:/music:ro',
      '/srv/${UNSET}/music:/m',
    ];
    const machine = await machineWith({
      [`${STACKS}/browser/compose.yaml`]: app(['/srv:/files']),
      [`${STACKS}/notes/compose.yaml`]: app(volumes, { container_name: 'notes', depends_on: ['typo'] }),
      [`${STACKS}/notes/.env`]: 'ROOT=/srv',
      'srv/notes/a': 'a',
      'srv/keys.db': 'a',
      'srv/music/b': 'b',
    });
    await machine.init();
    const ofSrv = async (): Promise<string[]> =>
      (await machine.items()).filter((one) => one.includes('/srv'));
    expect(await ofSrv()).toEqual(['unclaimed directory /srv/notes', 'unclaimed files /srv/keys.db']);
    const [backup] = await accountForBackups(machine.at('drills'));
    expect(backup?.items.find(({ path }) => path === '/srv/notes')?.note).toBe(
      `data of /${STACKS}/notes/compose.yaml, which has no drill`,
    );
    await machine.write({ 'without-drill.yml': `/${STACKS}/notes/compose.yaml: not in use` }, 'drills');
    expect(await ofSrv()).toEqual([]);
  });
});

describe('a newer sibling', needs('root'), () => {
  async function withDumps(newer: string, more: Record<string, object | string> = {}) {
    const machine = await machineWith({});
    await machine.write({ [`dumps/shop-${day(1)}.sql`]: dumpOfShop() }, 'bk', daysAgo(1));
    await machine.write({ [`dumps/${newer}`]: dumpOfShop() });
    const drill = {
      stack: { shop: '../shop.yml' },
      from: { directory: '../bk' },
      restore: { db: { postgres: '/dumps/shop-*.sql' } },
    };
    await machine.write(
      { 'shop.yml': { services: { db: { image: 'postgres:17' } } }, 'drills/shop.drill.yml': drill, ...more },
      '',
    );
    return machine;
  }

  test.for([`shop-${day(0)}.sql.gz`, `shop_live-${day(0)}.sql`])(
    '%s makes the drill inconclusive',
    async (newer) => {
      const said = await (await withDumps(newer)).validate('shop');
      expect(said).toEqual([expect.stringMatching(/^unproven restore: .*inconclusive/)]);
      expect(said[0]).toContain(asNewerBackup(`/dumps/shop-${day(1)}.sql`, 'db').what);
    },
  );

  test('does not if it is of the same night, excluded, or that of another drill', async () => {
    const other = {
      stack: { crm: '../shop.yml' },
      from: { directory: '../bk' },
      restore: { db: { postgres: '/dumps/crm-*.sql' } },
    };
    for (const machine of [
      await withDumps(`shop-${day(1)}.sql.gz`),
      await withDumps(`crm-${day(0)}.sql`, { 'drills/without-drill.yml': '/dumps/crm-*: a test system' }),
      await withDumps(`crm-${day(0)}.sql`, { 'drills/crm.drill.yml': other }),
    ])
      expect(await machine.validate('shop')).toEqual([]);
  });

  test('is also an archive that the pattern in `from` misses', needs('GNU tar'), async () => {
    const machine = await machineWith({});
    await machine.write({ 'data/a': 'a' }, 'night', daysAgo(2));
    await mkdir(machine.at('bk'));
    const pack = (name: string) =>
      execa('tar', ['-cf', `../bk/${name}.tar`, 'data'], { cwd: machine.at('night') });
    await pack(`night-${day(1)}T00-00-00-017Z`);
    const drill = {
      stack: { shop: '../shop.yml' },
      from: { archives: '../bk/night-*-017Z.tar' },
      restore: { '/srv/data': { files: '/data' } },
    };
    await machine.write({ 'shop.yml': app(['/srv/data:/data']), 'drills/shop.drill.yml': drill }, '');
    expect(await machine.validate('shop')).toEqual([]);
    await pack(`night-${day(0)}T00-00-00-142Z`);
    const { what } = asNewerBackup(`/night-${day(1)}T00-00-00-017Z.tar`, undefined);
    expect(await machine.validate('shop')).toEqual([expect.stringContaining(what)]);
    expect(await machine.items()).toEqual(['unclaimed archive /night-*.tar']);
  });
});
