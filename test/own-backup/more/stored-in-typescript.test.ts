// Drills in TypeScript that lose a worker or a volume, with last night's backup of production: green, and red when that backup lacks something.
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../support/drills.ts';
import { dumpEnd, dumpOfShop } from '../support/dump.ts';
import { COMPOSE, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { reasonsOf } from '../../support/findings.ts';
import { like } from '../../support/expected-finding.ts';

/** The dump and the uploads of `seed` are complete, and these are not. */
const RESTORE_LESS = `
  disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
  async restore({ survivors }) {
    await recoveries.replaceLostNodes(survivors);
    const { volumes, databases } = stored('DATA/lacking/shop-*.sql', 'DATA/fewer');
    await shop.restoreInto(survivors, { volumes });
    return shop.restoreInto(survivors, { databases });
  },`;

const LOSE_VOLUME = `
  recoveryPoint: 'latest',
  disaster: ({ swarm }) => disasters.removeVolumes(swarm, 'manager-1', 'shop_uploads'),
  restore: ({ survivors }) => shop.restoreInto(survivors, { volumes: { uploads: night.files('DATA/uploads') } }),`;

/** The first wrapper falls back to another dump. The second one copies the properties of a part that it does not restore. */
const WRAP_PARTS = `
  disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
  async restore({ survivors }) {
    await recoveries.replaceLostNodes(survivors);
    const { volumes, databases } = stored('DATA/dumps/shop-*.sql', 'DATA/uploads');
    const db = {
      restoreInto: (target, session) =>
        night.dump('DATA/gone.sql').restoreInto(target, session).catch(() => databases.db.restoreInto(target, session)),
    };
    const uploads = {
      ...night.files('DATA/fewer'),
      restoreInto: (target, session) => volumes.uploads.restoreInto(target, session),
    };
    await shop.restoreInto(survivors, { volumes: { uploads } });
    return shop.restoreInto(survivors, { databases: { db } });
  },`;

/** Fails with the restored uploads, and also without its settings. */
const FRAGILE_SERVER = `import os, socket
server = socket.create_server(('', 8080))
while True:
    with server.accept()[0] as client:
        works = os.path.exists('/settings/roles.sql') and not os.path.exists('/uploads/2026')
        if client.recv(65536):
            client.sendall(b'HTTP/1.0 %d Status\\r\\nContent-Length: 0\\r\\n\\r\\n' % (200 if works else 500))
`;

/** Its settings survive. A runbook has copied them from a wrapped part. */
const SURVIVING = `
import { disasters, drill, stack, storedBackup } from 'swarm-drill';

const shop = await stack({ shop: '../deploy/fragile.yml' }, { images: '../images.tar' });
const night = storedBackup({ restic: '../backup', env: '../ops/backup.env' });
const settings = { restoreInto: (target, session) => night.files('DATA/roles').restoreInto(target, session) };

export default drill('surviving', {
  topology: shop.topology,
  images: shop.images,
  objectives: {},
  async seed({ swarm }) {
    const app = await shop.restoreInto(swarm, { volumes: { uploads: night.files('DATA/uploads') } });
    await shop.runbook(swarm, { run: '../ops/settings.sh', place: { '/srv/settings': settings } });
    return app;
  },
  baseline: ({ seeded }) => seeded.contents(),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  ${LOSE_VOLUME}
  verify: ({ restored, baseline }) => restored.checks(baseline),
});
`;

const drillOf = (title: string, dataOn: 'manager' | 'worker', phases: string): string => `
import { disasters, drill, minutes, recoveries, stack, storedBackup } from 'swarm-drill';

const shop = await stack({ shop: '../deploy/shop.yml' }, { dataOn: '${dataOn}', images: '../images.tar' });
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
const UNKNOWN_SETTING = 'SET future_timeout = 0;\n';

describe("last night's backup, after the loss of a part", needs('restic'), () => {
  const undo = new AsyncDisposableStack();
  /** Files of the run with a name of production's files or customers. */
  let naming = 'not looked for';
  let reports: Readonly<Record<'lacking' | 'volume' | 'wrapped' | 'surviving', Report>>;

  beforeAll(async () => {
    const shop = undo.use(await Shop.open());
    await shop.write(
      'srv/dumps/shop-1.sql',
      dumpOfShop().replace(dumpEnd, CUSTOMERS + UNKNOWN_SETTING + dumpEnd),
    );
    // Without passwords, as managed databases write it.
    await shop.write('srv/roles/roles.sql', 'CREATE ROLE shop;\nALTER ROLE shop WITH SUPERUSER LOGIN;\n');
    await shop.write('srv/lacking/shop-1.sql', dumpOfShop());
    for (const folder of ['uploads', 'fewer']) await shop.write(`srv/${folder}/2026/tulip.jpg`, 'a tulip');
    await shop.write('srv/uploads/2026/anna-hunter.pdf', 'a letter');
    await shop.backUp();
    const image = 'registry.example.com/shop/web:1.4';
    await shop.writeImages({ names: [image], base: toolsRecipe });
    const { db } = COMPOSE.services;
    const services = {
      db: { ...db, volumes: ['db:/var/lib/postgresql/data'] },
      web: { image, entrypoint: ['sleep', 'infinity'], init: true, volumes: ['uploads:/srv/uploads'] },
    };
    await shop.write('deploy/shop.yml', stringify({ ...COMPOSE, services }));
    const web = {
      ...services.web,
      entrypoint: ['python3', '-c', FRAGILE_SERVER],
      ports: ['8080:8080'],
      volumes: ['settings:/settings', 'uploads:/uploads'],
    };
    await shop.write(
      'deploy/fragile.yml',
      stringify({ services: { web }, volumes: { settings: {}, uploads: {} } }),
    );
    await shop.write(
      'ops/settings.sh',
      'docker cp /srv/settings/. "$(docker ps -q -f name=shop_web)":/settings\n',
    );
    await shop.write('drills/surviving.drill.ts', SURVIVING.replaceAll('DATA', shop.data));
    const write = async (name: string, dataOn: 'manager' | 'worker', phases: string): Promise<string> => {
      await shop.write(
        `drills/${name}.drill.ts`,
        drillOf(name, dataOn, phases).replaceAll('DATA', shop.data),
      );
      return join(shop.path, `drills/${name}.drill.ts`);
    };
    const files = {
      lacking: await write('lacking', 'worker', RESTORE_LESS),
      volume: await write('volume', 'manager', LOSE_VOLUME),
      wrapped: await write('wrapped', 'worker', WRAP_PARTS),
      surviving: join(shop.path, 'drills/surviving.drill.ts'),
    };
    reports = await runDrills(files, async (directory) => {
      const grep = await execa('grep', ['-rliE', 'hunter|tulip', directory], { reject: false });
      naming = grep.stdout;
    });
  });
  afterAll(() => undo.disposeAsync());

  test('all is restored in two calls and through wrappers, and the RPA is its age', () => {
    const { verdict, reason, actual, checks } = reports.wrapped;
    expect(verdict, reason).toBe('recovered');
    expect(actual.rpaSeconds).toBeGreaterThan(3600);
    expect(checks.map(({ name }) => name)).toEqual(
      expect.arrayContaining([
        'db: rows match',
        'uploads: files match',
        'db: the dump restores the data',
        'uploads: every file in the backup was restored',
      ]),
    );
  });

  test('the artifact has the warnings of the load', () => {
    const dump = reports.wrapped.artifacts.findLast(({ name }) => name.startsWith('db: '));
    expect(dump?.warnings).toContainEqual(expect.stringContaining('unrecognized configuration parameter'));
  });

  test('the run on empty volumes keeps the data that has survived', () => {
    const { checks, reason } = reports.surviving;
    const answers = checks.find(({ kind }) => kind === 'application-answers');
    expect(reasonsOf(answers), reason).toContainEqual(
      like({ code: 'front-page-failing', params: { workedBefore: false, worksOnEmptyVolumes: true } }),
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
      expect.arrayContaining([
        expect.stringMatching(/^table customers \(1 row\) of database \w+ was not restored/),
        '1 file or directory in folder 2026 is missing (file names are hidden, because a stored backup may contain personal data)',
      ]),
    );
    expect(naming).toBe('');
  });
});
