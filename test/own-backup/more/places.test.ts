// Places with data that are no plain volume: a single mounted file, a volume for each task, one of the cluster, and settings that a drill forgets.
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, describe, test } from 'vitest';
import { stringify } from 'yaml';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { findingOf } from '../../support/findings.ts';

describe('a drill', needs('restic', 'sqlite3'), () => {
  let shop: Shop;
  let reports: Readonly<Record<'places' | 'forgotten', Report>>;

  beforeAll(async () => {
    shop = await Shop.open();
    const image = 'registry.example.com/shop/web:1';
    await shop.writeImages({ names: [image], base: toolsRecipe });
    await shop.write('srv/dumps/shop-1.sql', dumpOfShop());
    await shop.write('srv/volumes/shop_uploads/_data/photo.jpg', 'photo');
    await shop.write('srv/slots/slots-1/_data/queue', 'of the backup');
    await shop.write('srv/app/users.db', '');
    await execa('sqlite3', [
      join(shop.data, 'app/users.db'),
      'CREATE TABLE users (id); INSERT INTO users VALUES (7)',
    ]);
    await execa('chown', ['1000:1000', join(shop.data, 'app/users.db')]);
    await shop.backUp();
    await shop.write('deploy/users.db', 'live');
    await shop.write('deploy/conf/site.conf', 'live');
    const web = {
      image,
      command: ['sh', '-c', 'stat -c %u /users.db && exec sleep infinity'],
      volumes: [
        './users.db:/users.db',
        'slots:/slots',
        { type: 'cluster', source: 'media', target: '/media' },
      ],
    };
    const volumes = { slots: { name: 'slots-{{.Task.Slot}}' }, media: { driver: 'csi.example.com' } };
    await shop.write('deploy/web.yml', stringify({ version: '3.8', services: { web }, volumes }));
    const settings = { image, command: ['test', '-f', '/etc/shop/site.conf'], volumes: ['./conf:/etc/shop'] };
    const services = { ...COMPOSE.services, settings };
    await shop.write('deploy/forgotten.yml', stringify({ ...COMPOSE, services }));
    reports = await runDrills({
      places: await shop.writeDrill('places', {
        stack: { shop: '../deploy/web.yml' },
        restore: {
          './users.db': { files: `${shop.data}/app/users.db` },
          slots: { files: `${shop.data}/slots/slots-1/_data` },
          media: { files: `${shop.data}/volumes/shop_uploads/_data` },
        },
        expect: [
          {
            command:
              "python3 -c \"import sqlite3; print(*sqlite3.connect('/users.db').execute('select id from users'))\"",
            in: 'web',
            contains: '7',
          },
          { command: 'stat -c %u /users.db', in: 'web', equals: 1000 },
          { command: 'cat /slots/queue', in: 'web', contains: 'of the backup' },
          { files: 'media/*.jpg', 'at-least': 1 },
        ],
      }),
      forgotten: await shop.writeDrill('forgotten', {
        stack: { shop: '../deploy/forgotten.yml' },
        expect: [
          { sql: 'select count(*) from orders', 'at-least': 100 },
          { command: 'cat /etc/shop/site.conf', in: 'settings', contains: 'live' },
        ],
      }),
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test('restores a mounted file with its owner, the volume of one task, and one of the cluster', () => {
    expect(reports.places, reports.places.reason).toMatchObject({ verdict: 'recovered' });
  });

  test('that forgets settings proves the database, copies nothing, and is not red because of them', () => {
    const { verdict, reason, checks } = reports.forgotten;
    expect({ verdict, reason }).toEqual({
      verdict: 'inconclusive',
      reason: expect.stringContaining(
        'there is no restore target for ./conf (used by service settings)',
      ) as string,
    });
    expect(findingOf(reports.forgotten, 'restore-target-missing').params).toMatchObject({
      targets: [{ name: './conf', services: ['settings'] }],
    });
    expect(checks.find(({ name }) => name.startsWith('select count'))).toMatchObject({ result: 'pass' });
    expect(checks.filter(({ result }) => result === 'fail')).toEqual([]);
  });
});
