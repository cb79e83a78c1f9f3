// A project whose newest backup has lost the rows of a table: `watch` compares it with earlier nights.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { dumpOfFullShop, ROLES } from '../own-backup/support/full-shop.ts';
import { daysAgo, Shop } from '../own-backup/support/shop.ts';
import { VERDICT, watchDrill } from '../support/watched.ts';
import { writeProject } from './support/projects.ts';
import { DATED_DUMPS } from './support/single-service.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const dayOf = (days: number): string => daysAgo(days).toISOString().slice(0, 10);

let drill: string;
beforeAll(async () => {
  drill = await writeProject(shop, 'shop', DATED_DUMPS);
  await shop.write('srv/shop/roles.sql', ROLES, daysAgo(3));
  for (const day of [3, 2, 1]) {
    const dump = dumpOfFullShop({ orders: 2000 - day, ...(day === 1 && { items: 0 }) });
    await shop.write(`srv/shop/shop-${dayOf(day)}.sql`, dump, daysAgo(day));
  }
});

test('watch starts the project again when a file of Compose is saved', async () => {
  await using watched = await watchDrill(drill);
  expect(await watched.until(VERDICT)).toContain('order_items');
  expect(await watched.save(join(shop.path, 'shop/db.env'), 'UTC', 'CET')).toContain('prepare the project');
  watched.press('q');
  expect(await watched.ended).toMatchObject({ exitCode: 0 });
});
