// Postgres, restored as files: a copy of a running server proves nothing until somebody accepts it as a snapshot.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { postgresImage } from '../../../src/lab/image/recipes.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { COMPOSE, Shop } from '../../own-backup/support/shop.ts';
import { MAIN } from '../../support/program.ts';
import { makeBackups } from '../support/production.ts';
import { outcome, writeStack } from '../support/project.ts';

const COPIES = ['live', 'without-pid', 'base', 'cold'] as const;

test('only a copy of a running server is a doubt, and `accept` settles it', async () => {
  await using shop = await Shop.open();
  await shop.writeImages();
  await shop.write('deploy/password', 'unused');
  const copies = await makeBackups(postgresImage, 'postgres-copies');
  for (const name of COPIES) await cp(join(copies, `${name}.tar`), join(shop.path, `copies/${name}.tar`));
  const serverOf = (name: string) => ({
    image: COMPOSE.services.db.image,
    environment: { POSTGRES_USER: 'shop', POSTGRES_HOST_AUTH_METHOD: 'trust' },
    volumes: [`${name}-data:/var/lib/postgresql/data`],
  });
  await writeStack(shop, 'shop', Object.fromEntries(COPIES.map((name) => [name, serverOf(name)])));
  const file = await shop.writeDrill('shop', {
    from: { directory: '../copies' },
    restore: {
      ...Object.fromEntries(COPIES.slice(1).map((name) => [`${name}-data`, { files: `/${name}.tar` }])),
      live: { load: '/live.tar', with: 'tar -x -C /var/lib/postgresql/data', stopped: true },
    },
    expect: COPIES.map((name) => ({ in: name, sql: 'select count(*) from orders', equals: 500 })),
  });

  const things = ['without-pid-data/snapshot', 'live/snapshot'];
  const { shop: first } = await runDrills({ shop: file }, async (reports) => {
    const options = ['--because', 'a ZFS snapshot', '--reports', reports];
    await execa(process.execPath, [MAIN, 'accept', 'shop', ...things, ...options], { cwd: shop.path });
  });
  expect(outcome(first)).toMatch(/^inconclusive: .* only by luck/);
  const checks = first.checks.filter(({ kind }) => kind === 'copy-consistent');
  expect(checks.map(({ result }) => result)).toEqual(['unproven', 'pass', 'pass', 'unproven']);
  expect(checks.flatMap(({ findings = [] }) => findings)).toMatchObject(
    things.map((thing) => ({ accept: expect.stringContaining(` accept shop ${thing} `) as string })),
  );
  expect(outcome((await runDrills({ shop: file })).shop)).toMatch(/^recovered/);
});

test('the copy of the backup stays until a server has replayed the WAL from it', async () => {
  await using shop = await Shop.open();
  await shop.writeImages();
  await shop.write('deploy/password', 'unused');
  await cp(await makeBackups(postgresImage, 'postgres-archive'), join(shop.path, 'copies/archive'), {
    recursive: true,
  });
  const db = {
    image: COMPOSE.services.db.image,
    environment: { POSTGRES_USER: 'shop', POSTGRES_HOST_AUTH_METHOD: 'trust' },
    volumes: ['db-data:/var/lib/postgresql/data'],
  };
  await writeStack(shop, 'shop', { db });
  const restore = `cd "$PGDATA" && tar -xf "$BACKUP/base.tar" && touch recovery.signal &&
echo "restore_command = 'test -e $BACKUP/wal/%f && sleep 5 && cp $BACKUP/wal/%f %p'" >>postgresql.auto.conf`;
  const file = await shop.writeDrill('shop', {
    from: { directory: '../copies' },
    restore: { db: { load: '/archive', with: restore, stopped: true } },
    expect: [{ in: 'db', sql: 'select count(*) from orders', equals: 500 }],
  });
  const { shop: report } = await runDrills({ shop: file });
  expect(outcome(report)).toMatch(/^recovered/);
});
