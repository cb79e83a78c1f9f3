// Somebody writes the drill of a stored backup, and saves it again and again: each verdict is that of a whole run, and comes within seconds.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { VERDICT, watchDrill, type Watched } from '../../support/watched.ts';
import { dumpOfShop } from '../support/dump.ts';
import { Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';

let shop: Shop;
let watched: Watched;
let drill: string;

beforeAll(async () => {
  shop = await Shop.open();
  await shop.write('srv/dumps/shop-1.sql', dumpOfShop());
  await shop.write('srv/volumes/shop_uploads/_data/tulip.jpg', 'a picture');
  await shop.backUp();
  await shop.writeImages();
  drill = await shop.writeDrill('watched');
  watched = await watchDrill(drill);
});
afterAll(async () => {
  await watched[Symbol.asyncDispose]();
  await shop[Symbol.asyncDispose]();
});

test('says the same as a run, and looks again only at what has changed', needs('restic'), async () => {
  expect(await watched.until(VERDICT)).toMatch(/(?<!not-)recovered: watched: /);
  const lost = await watched.save(drill, 'at-least: 100', 'at-least: 100000');
  expect(lost).toContain('not-recovered: watched');
  expect(lost).not.toContain('provision');
  const worthless = await watched.save(drill, 'at-least: 100000', 'at-least: 0');
  expect(worthless).toContain('inconclusive: watched');
  const mistake = await watched.save(drill, 'at-least: 0', 'at-lest: 100', /at-lest.*\n/);
  expect(mistake).toMatch(/watched\.drill\.yml, line \d+/);
  expect(await watched.save(drill, 'at-lest: 100', 'at-least: 100')).toContain('recovered: watched');
  const again = await watched.save(drill, 'rpo: 26h', 'rpo: 27h');
  expect(again).toContain('recovered: watched');
  expect(again).not.toContain('restore the same again');
  watched.press('q');
  expect(await watched.ended).toMatchObject({ exitCode: 0 });
});
