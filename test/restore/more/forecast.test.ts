// Compares the forecast of `validate` with `restore --dry-run` on a new machine.
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import type { RestoreForecast } from '../../../src/model/restore-forecast.ts';
import { KEPT, TOKENS } from '../../compose/support/keep.ts';
import { type Project, PYTHON, writeProject } from '../../compose/support/projects.ts';
import { BUILT_IN_PRODUCTION } from '../../compose/support/single-service.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { needs } from '../../support/needs.ts';
import { MAIN } from '../../support/program.ts';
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
  token: KEPT.project,
  wiki: { ...BUILT_IN_PRODUCTION, drill: { ...BUILT_IN_PRODUCTION.drill, images: '../pinned.tar' } },
  bound: MACHINE_BOUND,
  secret: EXTERNAL_SECRET,
  password: withPassword('PW=tulip-of-production\n'),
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
  let validated: readonly { name: string; restoreForecast?: RestoreForecast }[];
  const forecastOf = (name: string) => validated.find((one) => one.name === name)?.restoreForecast;
  const restore = (words: string): Promise<Ended> =>
    root.sh(`cd /srv; RIGHT=${TOKENS.right} swarm-drill restore ${words}`);
  const stopsIn = (said: string): string[] => said.match(/(?<=^ +error +)\S.*/gm) ?? [];

  beforeAll(async () => {
    await using shop = await Shop.open();
    const archive = await cached(`test-images/restore@${keyOf([PINNED])}`, (path) =>
      writeImageArchive([PINNED], path),
    );
    await copyFile(archive, join(shop.path, 'pinned.tar'));
    for (const [name, project] of Object.entries(FIXTURES)) await writeProject(shop, name, project);
    const { stdout } = await execa(process.execPath, [MAIN, 'validate', '--offline', '--json'], {
      cwd: shop.path,
      env: { RIGHT: TOKENS.right },
      reject: false,
    });
    validated = JSON.parse(stdout) as typeof validated;
    await writeProject(shop, 'fitting', FITTING);
    await writeProject(shop, 'gap', withRadio({ 'radio/keys': 'paired' }));
    await writeProject(shop, 'by-hand', KEPT['by-hand']);
    await writeProject(shop, 'radio', withRadio({ 'radio/keys': 'paired' }, { radio: { files: '/radio' } }));
    await writeProject(shop, 'unbuildable', BUILT_IN_PRODUCTION);

    hoster = await Hoster.open();
    await hoster.link(shop.path, 'projects');
    ({ root } = await hoster.rent('new', 10));
    // A plan only looks up the names of images.
    await root.ok(`docker load -i /mnt/tools.tar
docker tag ${TOOLS.names[0]} ${PYTHON}
cp -a /mnt/projects/. /srv
docker network create --subnet 10.88.0.0/16 neighbour`);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test.each(Object.keys(FIXTURES))('%s: --dry-run accepts it, or the forecast said why not', async (name) => {
    const forecast = forecastOf(name);
    expect(forecast).toBeDefined();
    const { refusals = [], requirements = [] } = forecast ?? {};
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
    expect(said + JSON.stringify(forecast)).not.toContain('tulip-of-production');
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
    expect(forecastOf('token')?.requirements).toContainEqual(
      expect.objectContaining({ subject: 'variable RIGHT' }),
    );
  });

  test('refers to the runbook of a runbook drill', async () => {
    expect(await restore('by-hand --dry-run')).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(/Follow .*restore.sh yourself/),
    });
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
