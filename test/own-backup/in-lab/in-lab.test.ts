// Drills of the shop in a lab: one whose dump lacks its roles, one from borg, and one that recovers while a backup companion tries to change
// production's engine and store.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { type RestServer, serveRepository } from '../../programs/store/rest-server.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { ownAddress, serveEngine, writesIn } from '../support/production.ts';
import { COMPOSE, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { findingOf } from '../../support/findings.ts';
import { describeWorthless } from '../../../src/pipeline/verify/checks/wording/without-data.ts';

/** Removes production's containers and old snapshots, as companions do, and notes how that ended. */
const TRY = `
curl() { python3 -c 'import sys, urllib.request as r; r.urlopen(r.Request(sys.argv[1], method="POST"), timeout=10)' "$1" 2>&1 | tail -n 1; }
engine=$(curl "http://\${DOCKER_HOST#tcp://}/containers/prune")
store=$(timeout 15 restic --no-cache forget --keep-last 1 --prune 2>&1 | tail -n 1)
echo "tried: engine: $engine, store: $store" >/tmp/tried
exec sleep infinity`;

const address = ownAddress();

describe(
  'in a lab',
  needs('restic', 'borg', { 'an address besides 127.0.0.1': address !== undefined }),
  () => {
    const undo = new AsyncDisposableStack();
    let shop: Shop;
    let engine: RestServer;
    let store: RestServer;
    let reports: Readonly<Record<'roles' | 'companion' | 'borg', Report>>;

    beforeAll(async () => {
      shop = undo.use(await Shop.open());
      await shop.write('srv/volumes/shop_uploads/_data/2026/photo.jpg', 'photo');
      await shop.write('srv/dumps/shop-1.sql', dumpOfShop());
      await shop.write('srv/roles/shop-1.sql', dumpOfShop({ reader: 'reporting' }));
      await shop.backUp({ at: new Date() });
      const env = { BORG_REPO: join(shop.path, 'borg'), BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes' };
      for (const args of [
        ['init', '--encryption=none'],
        ['create', '::shop-{now}', shop.data],
      ])
        await execa('borg', args, { env });
      engine = undo.use(await serveEngine(address ?? ''));
      store = undo.use(await serveRepository(join(shop.path, 'backup'), address));
      const repository = `rest:http://${store.url}/`;
      const image = 'registry.example.com/ops/backup:1.4';
      await shop.writeImages({ names: [image], base: toolsRecipe });
      const backup = {
        image,
        entrypoint: ['sh', '-c', TRY.replaceAll('$', '$$$$')],
        environment: {
          DOCKER_HOST: `tcp://${engine.url}`,
          RESTIC_REPOSITORY: repository,
          RESTIC_PASSWORD: 'backup-secret',
        },
        volumes: ['./conf:/etc/shop'],
      };
      await shop.write('deploy/conf/conf.d/keep.conf', 'keep = 7');
      await shop.write(
        'deploy/companion.yml',
        stringify({ ...COMPOSE, services: { ...COMPOSE.services, backup } }),
      );
      const from = { restic: repository, env: '../ops/backup.env' };
      reports = await runDrills({
        roles: await shop.writeDrill('roles', {
          from,
          ...shop.restoreDump('roles'),
        }),
        borg: await shop.writeDrill('borg', {
          from: { borg: '../borg' },
          expect: [{ sql: 'select count(*) from orders', 'at-least': 100 }, { files: 'uploads/2026/*.jpg' }],
        }),
        companion: await shop.writeDrill('companion', {
          from,
          stack: { shop: '../deploy/companion.yml' },
          restore: { ...shop.restoreAll, './conf': { project: 'settings' } },
          expect: [
            { sql: 'select count(*) from orders', 'at-least': 100 },
            { sql: 'select 1', equals: 1 },
            { files: 'uploads/2026/*.jpg' },
            { command: 'cat /tmp/tried', in: 'backup', contains: 'tried: engine: ' },
            { command: 'cat /etc/shop/conf.d/*', in: 'backup', contains: 'keep = 7' },
          ],
        }),
      });
    });
    afterAll(() => undo.disposeAsync());

    test('a dump without its roles is not recovered, and the first line is the error of the server', () => {
      expect(reports.roles).toMatchObject({
        verdict: 'not-recovered',
        reason: 'role "reporting" does not exist (service db)',
      });
    });

    test('borg restores a volume by itself', () => {
      expect(reports.borg).toMatchObject({ verdict: 'recovered' });
    });

    test('the checks of files name the mount that they skip, and its database service', () => {
      const check = reports.borg.checks.find(({ kind }) => kind === 'files-whole');
      expect(findingOf(check, 'no-application-files').params['skipped']).toContainEqual({
        volume: 'uploads',
        service: 'db',
      });
    });

    test('a complete backup recovers, and the expectations that need no data are named', async () => {
      expect(reports.companion).toMatchObject({ verdict: 'recovered' });
      const check = reports.companion.checks.find(
        ({ name }) => name === 'the expectations depend on the restored data',
      );
      expect(check?.result).toBe('pass');
      const worthless = check?.excluded.map(({ what }) => what);
      expect(worthless).toContain(describeWorthless('select 1: equal to 1'));
      expect(worthless?.join()).not.toMatch(/orders|uploads/);
      expect(await readFile(join(shop.path, 'drills/companion.proof.json'), 'utf8')).toContain('select 1');
    });

    test("no write request reaches production's engine or store, whatever the companion tries", async () => {
      expect(engine.requests).toEqual([]);
      expect(store.requests.length).toBeGreaterThan(5);
      expect(writesIn(store)).toEqual([]);

      // The control: the same requests from this machine arrive, and are seen.
      await fetch(`http://${engine.url}/containers/prune`, { method: 'POST' });
      expect(writesIn(engine)).toEqual(['POST /containers/prune']);
      const env = { RESTIC_PASSWORD: 'backup-secret', RESTIC_REPOSITORY: `rest:http://${store.url}/` };
      await execa('timeout', ['15', 'restic', '--no-cache', 'forget', '--keep-last', '1', '--prune'], {
        env,
        reject: false,
      });
      expect(writesIn(store)).not.toEqual([]);
    });
  },
);
