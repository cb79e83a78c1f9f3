// Compares the forecast in the reports of green drills with `restore --dry-run` on a new machine.
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { project } from '../../compose/support/application.ts';
import { KEPT, TOKENS } from '../../compose/support/keep.ts';
import { PROJECTS } from '../../compose/support/like-stacks.ts';
import { outcome, type Project, PYTHON, writeProject } from '../../compose/support/projects.ts';
import { SHAPES } from '../../compose/support/shapes.ts';
import {
  BUILT_IN_PRODUCTION,
  DATED_DUMPS,
  withIncompleteBaseBackup,
} from '../../compose/support/single-service.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { dumpOfFullShop, ROLES } from '../../own-backup/support/full-shop.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { needs } from '../../support/needs.ts';
import {
  EXTERNAL_SECRET,
  galleryWith,
  idle,
  MACHINE_BOUND,
  withPassword,
  withRadio,
} from '../support/forecast-projects.ts';
import { type Ended, Hoster, INVENTORY, type Shell, TOOLS } from '../support/machines.ts';

const PINNED = { names: ['registry.invalid/app:1', 'wiki-web:latest'], base: toolsRecipe };

const FIXTURES: Readonly<Record<string, Project>> = {
  ...SHAPES,
  ...Object.fromEntries(
    Object.entries(PROJECTS).filter(
      ([name, { drill }]) => !drill.stack && !drill.runbook && name !== 'failed-job',
    ),
  ),
  application: project('works'),
  token: KEPT.project,
  dated: {
    ...DATED_DUMPS,
    backup: {
      'roles.sql': ROLES,
      [`shop-${new Date().toISOString().slice(0, 10)}.sql`]: dumpOfFullShop({ orders: 2000 }),
    },
  },
  wiki: { ...BUILT_IN_PRODUCTION, drill: { ...BUILT_IN_PRODUCTION.drill, images: '../pinned.tar' } },
  bound: MACHINE_BOUND,
  secret: EXTERNAL_SECRET,
  password: withPassword('PW=tulip-of-production\n'),
  radio: withRadio({ 'radio/keys': 'paired' }, { radio: { files: '/radio' } }),
  pinned: galleryWith({
    services: { app: { ...idle, image: `registry.invalid/app:1@sha256:${'1'.repeat(64)}` } },
    drill: { images: '../pinned.tar' },
  }),
};

/** The machine of this test meets all its requirements. */
const FITTING = galleryWith({
  services: {
    app: {
      ...idle,
      ports: ['172.31.250.10:8081:8080'],
      devices: ['/dev/full'],
      runtime: 'runc',
      logging: { driver: 'syslog' },
      networks: { edge: { ipv4_address: '10.66.0.9' } },
    },
  },
  compose: { networks: { edge: { external: true } } },
});

describe('the forecast of a restore', needs('root'), () => {
  let hoster: Hoster;
  let root: Shell;
  let reports: Readonly<Record<string, Report>>;
  const restore = (words: string): Promise<Ended> =>
    root.sh(`cd /srv; RIGHT=${TOKENS.right} swarm-drill restore ${words}`);
  const stopsIn = (said: string): string[] => said.match(/(?<=^ +error +)\S.*/gm) ?? [];

  beforeAll(async () => {
    await using shop = await Shop.open();
    const archive = await cached(`test-images/restore@${keyOf([PINNED])}`, (path) =>
      writeImageArchive([PINNED], path),
    );
    await copyFile(archive, join(shop.path, 'pinned.tar'));
    const drills: Record<string, string> = {};
    for (const [name, project] of Object.entries(FIXTURES))
      drills[name] = await writeProject(shop, name, project);
    await writeProject(shop, 'fitting', FITTING);
    await writeProject(shop, 'gap', withRadio({ 'radio/keys': 'paired' }));
    await writeProject(shop, 'by-hand', KEPT['by-hand']);
    await writeProject(shop, 'cut', await withIncompleteBaseBackup(shop));
    vi.stubEnv('RIGHT', TOKENS.right);
    reports = await runDrills(drills);
    await writeProject(shop, 'unbuildable', BUILT_IN_PRODUCTION);

    hoster = await Hoster.open();
    await hoster.link(shop.path, 'projects');
    ({ root } = await hoster.rent('new', 10));
    // A plan only looks up the names of images. A fresh clone lacks the files that production has written.
    await root.ok(`docker load -i /mnt/tools.tar
for image in ${PYTHON} postgres:17 mariadb:11; do docker tag ${TOOLS.names[0]} $image; done
cp -a /mnt/projects/. /srv; rm -r /srv/binds/media
docker network create --subnet 10.88.0.0/16 neighbour`);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test.each(Object.keys(FIXTURES))('%s: --dry-run accepts it, or its report said why not', async (name) => {
    const report = reports[name] as Report;
    expect(outcome(report)).toMatch(/^recovered/);
    const { refusals = [], requirements = [] } = report.stored?.restoreForecast ?? {};
    const isRequirement = (line: string): boolean => {
      const [, image] = /^image (\S+): /.exec(line) ?? [];
      return requirements.some(({ subject, detail }) =>
        image === undefined ? line.startsWith(`${subject}: ${detail}`) : detail.includes(image),
      );
    };
    const { said, exitCode } = await restore(`${name} --dry-run`);
    const stops = stopsIn(said);
    expect(exitCode, said).toBe(stops.length === 0 ? 0 : 64);
    expect(stops.filter((line) => !isRequirement(line))).toEqual(
      refusals.map(({ subject, detail }) => `${subject}: ${detail}`),
    );
    expect(refusals).toHaveLength(['secret', 'password', 'pinned'].includes(name) ? 1 : 0);
    expect(said + JSON.stringify(report)).not.toContain('tulip-of-production');
  });

  test('refuses an image that only production has, as `validate` says', async () => {
    const reason = 'its build context has no Dockerfile';
    expect(await restore('unbuildable --dry-run')).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining(reason),
    });
    expect((await root.sh('cd /srv; swarm-drill validate unbuildable --offline')).said).toContain(reason);
  });

  test('names the variable without which the restore refuses', async () => {
    expect(await root.sh('cd /srv; swarm-drill restore token --dry-run')).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining('the variable RIGHT is not set'),
    });
    expect(reports['token']?.stored?.restoreForecast?.requirements).toContainEqual(
      expect.objectContaining({ subject: 'variable RIGHT' }),
    );
  });

  test('accepts a load into a stopped server, and refers to the runbook of a runbook drill', async () => {
    expect(await restore('cut --dry-run')).toMatchObject({ exitCode: 0 });
    expect(await restore('by-hand --dry-run')).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(/Follow .*restore.sh yourself/),
    });
  });

  test('is made before the recovery time starts', () => {
    expect(reports['project']?.steps).toContainEqual(
      expect.objectContaining({
        name: 'check whether a real restore could use this backup',
        phase: 'backup',
      }),
    );
  });

  test('stops for each unmet requirement, and changes nothing', async () => {
    const before = await root.ok(INVENTORY);
    const { said } = await restore('bound --yes');
    const reasons = [
      'neighbour',
      'enp9s0',
      'rclone',
      '10.77.5.10',
      'loki',
      'kata',
      '/dev/radio-stick',
      '512 CPUs',
      '192.0.2.7',
    ];
    expect(stopsIn(said)).toEqual(reasons.map((reason): unknown => expect.stringContaining(reason)));
    expect(await root.ok(INVENTORY)).toBe(before);
  });

  test('accepts a machine that meets the requirements after the printed remedy', async () => {
    const [remedy = 'false'] =
      /docker network create.*/.exec((await restore('fitting --dry-run')).said) ?? [];
    await root.ok(remedy);
    const { said, exitCode } = await restore('fitting --dry-run');
    expect(exitCode, said).toBe(0);
    expect(said).toContain('needs access to its syslog log server: not checked');
  });

  test('restores the volume of a left-out service with the advised entry', async () => {
    expect((await restore('gap --dry-run')).said).toContain('radio: { files: /radio }');
    // The helper image has only `python3`.
    await root.ok(`sed -i 's/- python$/- python3/' /srv/radio/compose.yml`);
    const { said, exitCode } = await restore('radio --yes');
    expect(exitCode, said).toBe(0);
    expect(await root.ok('cat /var/lib/docker/volumes/radio_radio/_data/keys')).toBe('paired');
  });
});
