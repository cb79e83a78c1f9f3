// Drills in TypeScript that lose a worker or a volume, with last night's backup of production: green, and red when that backup lacks something.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { AsyncDisposableStack } from '../../../src/support/backports/backports.ts';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/report/schema.ts';
import { runDrills } from '../support/drills.ts';
import { dumpEnd, dumpOfShop } from '../support/dump.ts';
import { COMPOSE, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';

/** @param dumps folder of the dump that is restored; that of `seed` is complete, as are its uploads */
const loseWorker = (dumps: string, uploads: string): string => `
  disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
  async restore({ survivors }) {
    await recoveries.replaceLostNodes(survivors);
    const { volumes, databases } = stored('DATA/${dumps}/shop-*.sql', 'DATA/${uploads}');
    await shop.restoreInto(survivors, { volumes });
    return shop.restoreInto(survivors, { databases });
  },`;

const LOSE_VOLUME = `
  recoveryPoint: 'latest',
  disaster: ({ swarm }) => disasters.removeVolumes(swarm, 'worker-1', 'shop_uploads'),
  restore: ({ survivors }) => shop.restoreInto(survivors, { volumes: { uploads: night.files('DATA/uploads') } }),`;

const drillOf = (title: string, phases: string): string => `
import { disasters, drill, minutes, recoveries, stack, storedBackup } from 'swarm-drill';

const shop = await stack({ shop: '../deploy/shop.yml' }, { dataOn: 'worker', images: '../images.tar' });
const night = storedBackup({ restic: '../backup', env: '../ops/backup.env' });
const stored = (dumps: string, uploads: string) => ({
  databases: { db: night.dump(dumps, { roles: 'DATA/roles/roles.sql' }) },
  volumes: { uploads: night.files(uploads) },
});

export default drill('${title}', {
  topology: shop.topology,
  images: shop.images,
  objectives: { rpo: minutes(26 * 60) },
  seed: ({ swarm }) => shop.restoreInto(swarm, stored('DATA/dumps/shop-*.sql', 'DATA/uploads')),
  baseline: ({ seeded }) => seeded.contents(),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  ${phases}
  verify: ({ restored, baseline }) => restored.checks(baseline),
});
`;

const CUSTOMERS =
  'CREATE TABLE public.customers (name text);\nCOPY public.customers (name) FROM stdin;\nAnna Hunter\n\\.\n';

describe("last night's backup, after the loss of a part", needs('restic'), () => {
  const undo = new AsyncDisposableStack();
  /** Files of the run with a name of production's files or customers. */
  let naming = 'not looked for';
  let reports: Readonly<Record<'complete' | 'lacking' | 'empty' | 'volume', Report>>;

  beforeAll(async () => {
    const shop = undo.use(await Shop.open());
    await shop.write('srv/dumps/shop-1.sql', dumpOfShop().replace(dumpEnd, CUSTOMERS + dumpEnd));
    // Without passwords, as managed databases write it.
    await shop.write('srv/roles/roles.sql', 'CREATE ROLE shop;\nALTER ROLE shop WITH SUPERUSER LOGIN;\n');
    await shop.write('srv/lacking/shop-1.sql', dumpOfShop());
    for (const folder of ['uploads', 'fewer']) await shop.write(`srv/${folder}/2026/tulip.jpg`, 'a tulip');
    await shop.write('srv/uploads/2026/anna-hunter.pdf', 'a letter');
    await mkdir(join(shop.data, 'empty'));
    await shop.backUp();
    const image = 'registry.example.com/shop/web:1.4';
    await shop.writeImages({ names: [image], base: toolsRecipe });
    const { db } = COMPOSE.services;
    const services = {
      db: { ...db, volumes: ['db:/var/lib/postgresql/data'] },
      web: { image, entrypoint: ['sleep', 'infinity'], init: true, volumes: ['uploads:/srv/uploads'] },
    };
    await shop.write('deploy/shop.yml', stringify({ ...COMPOSE, services }));
    const write = async (name: string, phases: string): Promise<string> => {
      await shop.write(`drills/${name}.drill.ts`, drillOf(name, phases).replaceAll('DATA', shop.data));
      return join(shop.path, `drills/${name}.drill.ts`);
    };
    const files = {
      complete: await write('complete', loseWorker('dumps', 'uploads')),
      lacking: await write('lacking', loseWorker('lacking', 'fewer')),
      empty: await write('empty', loseWorker('dumps', 'empty')),
      volume: await write('volume', LOSE_VOLUME),
    };
    reports = await runDrills(files, async (directory) => {
      const grep = await execa('grep', ['-rliE', 'hunter|tulip', directory], { reject: false });
      naming = grep.stdout;
    });
  });
  afterAll(() => undo.disposeAsync());

  test('all of it comes back, and the RPA is its age', () => {
    const { verdict, reason, actual, checks } = reports.complete;
    expect(verdict, reason).toBe('recovered');
    expect(actual.rpaSeconds).toBeGreaterThan(3600);
    expect(checks.map(({ name }) => name)).toEqual(
      expect.arrayContaining([
        'db: rows match',
        'uploads: files match',
        'db: the dump is loaded',
        'uploads: all that the backup lists has arrived',
      ]),
    );
  });

  test('only the volume comes back from it, if nothing else is lost', () => {
    const { verdict, reason, actual } = reports.volume;
    expect(verdict, reason).toBe('recovered');
    expect(actual.lostWrites).toBe(0);
  });

  test('a table and a file that it lacks are missed, and no name of a file is shown', () => {
    const { verdict, checks } = reports.lacking;
    expect(verdict).toBe('not-recovered');
    const found = checks.flatMap(({ differences }) => differences);
    expect(found).toEqual(
      expect.arrayContaining(['table customers: is missing, with 1 rows', 'folder 2026: 1 missing']),
    );
    expect(naming).toBe('');
  });

  test('a folder without files is not recovered', () => {
    expect(reports.empty).toMatchObject({ verdict: 'not-recovered' });
  });
});
