// `validate` runs the restore's planner: refusals, requirements for the new machine, and data that would not be restored.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RestoreForecast } from '../../../src/model/restore-forecast.ts';
import { postgres, type Project, web, writeProject } from '../../compose/support/projects.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import {
  EXTERNAL_SECRET,
  galleryWith,
  idle,
  MACHINE_BOUND,
  withPassword,
  withRadio,
} from '../../restore/support/forecast-projects.ts';
import { MAIN } from '../../support/program.ts';
import { skipWithout } from '../../support/needs.ts';

const KEYS = { 'radio/.keys': 'keys' };
const CONFLICT = withPassword('PW: tulip-of-production\n');
const asStack = (name: string, secrets: Project['drill']['secrets']): Project => ({
  ...EXTERNAL_SECRET,
  drill: { ...EXTERNAL_SECRET.drill, stack: { shop: `../${name}/compose.yml` }, secrets },
});
const PROJECTS = {
  bound: MACHINE_BOUND,
  secret: EXTERNAL_SECRET,
  literal: asStack('literal', { key: { value: 'tulip' } }),
  'real-secret': asStack('real-secret', { key: { command: 'echo tulip' } }),
  'test-password': withPassword(''),
  'env-file': {
    ...withPassword(''),
    files: { ...withPassword('').files, 'live.env': 'PW=tulip' },
    drill: { ...CONFLICT.drill, env: ['../env-file/live.env'] },
  },
  version: galleryWith({
    services: { app: { ...idle, image: 'keycloak:${KEYCLOAK_TAG}' } },
    drill: { env: { KEYCLOAK_TAG: '26' } },
  }),
  sidecars: galleryWith({
    services: {
      saver: { ...idle, command: 'restic forget --prune' },
      cron: { ...idle, environment: { BORG_REPO: '/repository' } },
      scheduler: { ...idle, image: 'mcuadros/ofelia' },
    },
  }),
  scripts: galleryWith({
    services: {
      built: { build: 'cron' },
      inline: { ...idle, command: 'sh /job', configs: ['job'] },
      restored: { ...idle, command: 'sh job.sh', working_dir: '/ops', volumes: ['ops:/ops'] },
      status: { ...idle, network_mode: 'service:restored' },
      admin: { ...idle, volumes: ['./cron:/cron:ro'] },
    },
    volumes: { ops: null },
    compose: { configs: { job: { content: 'restic forget --prune' } } },
    files: {
      'cron/Dockerfile': `FROM alpine\nCOPY *.sh /usr/local/bin/\nRUN echo '@daily job.sh' | crontab -\nCMD ["crond", "-f"]\n`,
      'cron/job.sh': 'pg_dump shop',
    },
    backup: { 'ops/job.sh': 'borg prune' },
    drill: { restore: { ops: { files: '/ops' } } },
  }),
  'in-network': galleryWith({
    services: { db: { ...postgres, network_mode: 'service:backup' }, backup: idle },
    volumes: { db: null },
    backup: { 'shop.sql': dumpOfShop() },
    drill: { restore: { db: { postgres: '/shop.sql' } } },
  }),
  'shared-env': galleryWith({
    services: {
      web: { ...web, volumes: ['media:/media'], environment: { BORG_REPO: '/repository' } },
      worker: { ...idle, environment: { BORG_REPO: '/repository' } },
      cache: idle,
    },
  }),
  conflict: CONFLICT,
  same: withPassword('PW="tulip-$$of-the-lab" # as Compose quotes it\nUNUSED=other\n'),
  'backed-up': {
    files: {},
    backup: { ...CONFLICT.files, ...CONFLICT.backup },
    drill: { ...CONFLICT.drill, compose: 'backup:/compose.yml', copies: undefined },
  },
  'left-out': withRadio(KEYS),
  elsewhere: withRadio({ 'host/volumes/elsewhere_radio/_data/keys': 'keys' }),
  large: withRadio({
    ...Object.fromEntries(Array.from({ length: 2100 }, (_, index) => [`${'az'[index % 2]}/${index}`, 'x'])),
    'host/volumes/large_radio/_data/keys': 'keys',
  }),
  packed: withRadio({ 'host/tars/keys': 'keys' }),
  'no-data': withRadio({}),
  restored: withRadio(KEYS, { radio: { files: '/radio' } }),
  declared: withRadio(
    { 'var/lib/docker/volumes/declared_radio/_data/keys': 'keys' },
    { radio: { empty: 'paired again' } },
  ),
  'no-entry': galleryWith({
    services: { app: { ...idle, volumes: ['notes:/notes'] } },
    volumes: { notes: null },
  }),
  dump: galleryWith({
    services: { db: postgres },
    volumes: { db: null },
    backup: { 'shop.sql': dumpOfShop() },
    drill: { 'leave-out': { db: 'too large' } },
  }),
  stack: galleryWith({
    services: { app: { ...idle, logging: { driver: 'journald' } } },
    volumes: { media: { name: 'media-{{.Task.ID}}' } },
    drill: {
      stack: { shop: '../stack/compose.yml' },
      from: { directory: '../srv/stack', fetch: 'touch fetched' },
    },
  }),
} satisfies Record<string, Project>;

describe('validate', () => {
  let shop: Shop;
  let results: readonly { name: string; restoreForecast: RestoreForecast }[];
  const validate = (...args: string[]) =>
    execa(process.execPath, [MAIN, 'validate', '--offline', ...args], { cwd: shop.path, reject: false });
  const rowsOf = (name: keyof typeof PROJECTS, list: keyof RestoreForecast) =>
    results.find((one) => one.name === name)?.restoreForecast[list];
  const linesOf = (...which: Parameters<typeof rowsOf>) =>
    rowsOf(...which)?.map(({ subject, detail }) => `${subject}: ${detail}`);

  beforeAll(async () => {
    shop = await Shop.open();
    for (const [name, project] of Object.entries(PROJECTS)) await writeProject(shop, name, project);
    await execa('tar', ['-cf', 'radio.tar', 'keys'], { cwd: join(shop.data, 'packed/host/tars') });
    results = JSON.parse((await validate('--json')).stdout) as typeof results;
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test('lists what the lab adapts as requirements', () => {
    expect(linesOf('bound', 'requirements')).toEqual([
      'network lan: needs the subnet 10.88.0.0/24 to be free',
      'network lan: needs the network driver macvlan',
      'network lan: needs the network interface enp9s0',
      'volume cloud: needs the volume driver rclone',
      'service bound: needs the address 10.77.5.10 in the external network proxy',
      'service bound: needs the log driver loki',
      'service bound: needs access to its loki log server',
      'service bound: needs the container runtime kata',
      'service bound: needs the device /dev/radio-stick',
      'service bound: needs at least 512 CPUs',
      'service bound: needs the host address 192.0.2.7',
      'engine: must be able to pull python:3.13-slim',
    ]);
    expect(linesOf('stack', 'requirements')).toContain('service app: needs the log driver journald');
    expect(linesOf('left-out', 'requirements')?.join()).not.toContain('device');
  });

  test('refuses a variable only if the services get it and .env has another value', () => {
    for (const name of ['conflict', 'backed-up'] as const)
      expect(linesOf(name, 'refusals')).toEqual([
        expect.stringContaining('has a different value for PW than'),
      ]);
    expect(linesOf('same', 'refusals')).toEqual([]);
    expect(linesOf('same', 'warnings')).toEqual([]);
  });

  test('refuses a secret that has only a test value, and no other', () => {
    expect(rowsOf('literal', 'refusals')).toMatchObject([
      { subject: 'secret "key"', fix: expect.stringContaining('secrets: { key: { file: <path> } }') },
    ]);
    expect(rowsOf('real-secret', 'refusals')).toEqual([]);
  });

  test('refuses a password that is written in the drill file, but neither one from a file nor another variable', () => {
    expect(rowsOf('test-password', 'refusals')).toMatchObject([{ subject: 'variable PW' }]);
    for (const name of ['env-file', 'version'] as const) {
      expect(rowsOf(name, 'refusals')).toEqual([]);
      expect(linesOf(name, 'warnings')).toEqual([expect.stringContaining('variables from the drill')]);
    }
  });

  test('names the sidecars that will wait, and takes a variable of the application for no sign', () => {
    expect(rowsOf('sidecars', 'warnings')).toMatchObject([
      { detail: 'saver (runs restic), cron (has BORG_REPO), scheduler (its image is ofelia)' },
    ]);
    expect(rowsOf('shared-env', 'warnings')).toEqual([]);
  });

  test('finds a backup job in a built image, a config and the backup itself, and holds the users of its network', () => {
    const [row] = rowsOf('scripts', 'warnings') ?? [];
    expect(row?.detail.split(', ')).toEqual([
      'built (runs pg_dump in /usr/local/bin/job.sh)',
      'inline (runs restic in /job)',
      'restored (runs borg in /ops/job.sh)',
      'status (shares the network of restored)',
    ]);
  });

  test('refuses to load a dump into a server that needs the network of a sidecar', () => {
    expect(linesOf('in-network', 'refusals')).toEqual([
      expect.stringContaining('db: shares the network of backup'),
    ]);
  });

  test('prints no value of a variable, secret or driver option', () => {
    expect(JSON.stringify(results)).not.toContain('tulip');
  });

  test.for([
    ['left-out', 'radio', false, 'radio: { files: /radio }'],
    ['elsewhere', 'radio', false, '/host/volumes/elsewhere_radio/_data'],
    ['large', 'radio', false, '/host/volumes/large_radio/_data'],
    ['packed', 'radio', false, '/host/tars/radio.tar'],
    ['declared', 'radio', true, '/var/lib/docker/volumes/declared_radio/_data'],
    ['no-entry', 'notes', false, 'notes: { files:'],
    ['dump', 'db', false, 'remove db from `leave-out`'],
  ] as const)(
    '%s: names %s as not restored, with the remedy',
    ([name, subject, isDeclared, fix], context) => {
      if (name === 'packed') skipWithout(context, 'GNU tar');
      expect(rowsOf(name, 'gaps')).toMatchObject([
        { subject, isDeclared, fix: expect.stringContaining(fix) },
      ]);
    },
  );

  test.each(['no-data', 'restored', 'bound'] as const)('%s: finds no gap', (name) => {
    expect(rowsOf(name, 'gaps')).toEqual([]);
  });

  test('refuses a per-task volume without fetching the backup', async () => {
    expect(rowsOf('stack', 'refusals')).toMatchObject([{ subject: 'volume media' }]);
    await expect(readFile(join(shop.path, 'drills/fetched'))).rejects.toThrow('ENOENT');
  });

  test('prints a refusal with its remedy, and keeps its exit code', async () => {
    const { stdout, exitCode } = await validate('secret');
    expect(stdout).toMatch(
      /would refuse to start:\n +secret "key": the compose file declares it as `external`.*\n +what to do: In the compose file, read the secret from a file with `file:`/,
    );
    expect(stdout).toMatch(
      /\n {2}result: the drill can run in the lab, but a real restore .* would not start$/,
    );
    expect(exitCode).toBe(0);
  });
});
