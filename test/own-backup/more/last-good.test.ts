// What is missing since different nights: the last good backup is the one before the first of them.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { DrillRun } from '../../support/drill-run.ts';
import { dumpOfShop } from '../support/dump.ts';
import { dumpOfFullShop, ROLES } from '../support/full-shop.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';

const undo = new AsyncDisposableStack();
afterAll(() => undo.disposeAsync());

test('goes back past every loss', needs('restic'), async () => {
  const shop = undo.use(await Shop.open());
  await shop.writeImages();
  const uploads = 'srv/volumes/shop_uploads/_data';
  for (let index = 0; index < 300; index++)
    await shop.write(`${uploads}/2026/picture-${index}.dng`, 'picture', daysAgo(20));
  await shop.write('srv/dumps/roles.sql', ROLES, daysAgo(20));
  // The rows of a table are gone since yesterday, and the pictures since today.
  for (let day = 6; day >= 1; day--) {
    if (day === 1) await rm(join(shop.path, uploads, '2026'), { recursive: true });
    const damage = { orders: 2000 - day, ...(day <= 2 && { items: 0 }) };
    await shop.write('srv/dumps/shop.sql', dumpOfFullShop(damage), daysAgo(day));
    await shop.write(`${uploads}/index.html`, 'shop', daysAgo(20));
    await shop.backUp({ at: daysAgo(day) });
  }
  const drill = await shop.writeDrill('shop', {
    restore: {
      db: { postgres: `${shop.data}/dumps/shop.sql`, roles: `${shop.data}/dumps/roles.sql` },
      uploads: { files: `${shop.data}/volumes/shop_uploads/_data` },
    },
  });
  await using run = await DrillRun.start({}, drill, '--last-good');
  const { stdout, exitCode } = await run.program;
  const dayOf = (days: number): string => daysAgo(days).toISOString().slice(0, 10);
  expect(stdout).toContain('The last good backup of shop:');
  expect(stdout).toMatch(new RegExp(`^  db: snapshot \\w+, ${dayOf(3)} `, 'm'));
  expect(exitCode).toBe(0);
});

test('skips no backup of the same day', needs('restic'), async () => {
  const shop = undo.use(await Shop.open());
  await shop.writeImages();
  const uploads = 'srv/volumes/shop_uploads/_data';
  await shop.write('srv/dumps/shop-1.sql', dumpOfShop(), daysAgo(0.4));
  const last = daysAgo(4 / 24);
  for (const hours of [8, 6, 4, 2]) {
    if (hours === 2) await rm(join(shop.path, uploads, '2026'), { recursive: true });
    else
      for (let index = 0; index < 100; index++)
        await shop.write(`${uploads}/2026/${hours}-${index}.dng`, 'picture', daysAgo(hours / 24));
    await shop.write(`${uploads}/index.html`, 'shop', daysAgo(20));
    await shop.backUp({ at: hours === 4 ? last : daysAgo(hours / 24) });
  }
  await using run = await DrillRun.start({}, await shop.writeDrill('shop'), '--last-good');
  const { stdout, exitCode } = await run.program;
  const time = last.toISOString().slice(0, 15).replace('T', ' ');
  expect(stdout).toMatch(new RegExp(`^  uploads: snapshot \\w+, ${time}`, 'm'));
  expect(exitCode).toBe(0);
});
