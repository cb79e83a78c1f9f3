// What drills of stacks can do, for projects; and what a drill says of a project that it was told is a stack.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/report/schema.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { outcome, postgres, type Project, PYTHON, web, writeProject } from './support/projects.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const media = { ...web, ports: ['8080:8080'], volumes: ['media:/media'] };
const volumes = { db: null, media: null };
const PICTURE = { http: ':8080/1.jpg', contains: 'picture 1' };
const SHOP: Project = {
  files: { 'compose.yml': { services: { db: postgres, web: media }, volumes } },
  backup: { 'shop.sql': dumpOfShop(), 'media/1.jpg': 'picture 1' },
  drill: {
    restore: { db: { postgres: '/shop.sql' }, media: { files: '/media' } },
    expect: [{ sql: 'select count(*) from orders', 'at-least': 500 }, PICTURE],
  },
};
const onlyFiles = (services: object, drill: Project['drill'] = {}): Project => ({
  files: { 'compose.yml': { services, volumes: { media: null } } },
  backup: SHOP.backup,
  drill: { restore: { media: { files: '/media' } }, expect: [PICTURE], ...drill },
});

const IN_TYPESCRIPT = `
import { composeProject, disasters, drill, minutes, storedBackup, Swarm } from 'swarm-drill';

const shop = await composeProject('../project/compose.yml');
const night = storedBackup({ directory: '../srv/project' });
const stored = { databases: { db: night.dump('/shop.sql') }, volumes: { media: night.files('/media') } };

export default drill('the machine is lost', {
  topology: shop.topology,
  images: shop.images,
  objectives: { rpo: minutes(26 * 60) },
  seed: ({ swarm }) => shop.restoreInto(swarm, stored),
  baseline: ({ seeded }) => seeded.contents(),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  restore: async ({ site }) => shop.restoreInto(await Swarm.start(site, shop.topology), stored),
  verify: ({ restored, baseline }) => restored.checks(baseline),
});`;

/** The control of the check "containers running". */
const WITH_ENDED_CONTAINER = IN_TYPESCRIPT.replace(
  /restore: async .*/,
  `async restore({ site }) {
    const swarm = await Swarm.start(site, shop.topology);
    const restored = await shop.restoreInto(swarm, stored);
    const { node, id } = await swarm.taskContainer('project_web');
    await node.exec(['docker', 'kill', id]);
    return restored;
  },`,
);

const OF_BACKUP = `
import { backupDrill } from 'swarm-drill';

export default backupDrill(${JSON.stringify({ compose: '../project/compose.yml', from: { directory: '../srv/project' }, ...SHOP.drill })});`;

const RUNBOOK = `#!/bin/bash
set -e
cd /opt/runbook
docker compose create
docker compose cp /srv/media/. web:/media
docker compose up --detach
`;

const idle = { image: PYTHON, init: true, command: ['sleep', 'infinity'] };
const PROJECTS: Readonly<Record<string, Project>> = {
  project: SHOP,
  stack: { ...SHOP, drill: { ...SHOP.drill, stack: { project: '../stack/compose.yml' } } },
  load: {
    ...onlyFiles(
      { web: { ...media, environment: { TO: '/media/1.jpg' } } },
      { restore: { web: { load: '/media/1.jpg', with: 'cat >"$TO"', stopped: true } } },
    ),
  },
  'left-out': onlyFiles(
    {
      vpn: { image: 'registry.example/vpn' },
      web: { ...web, volumes: ['media:/media'], network_mode: 'service:vpn' },
    },
    { 'leave-out': { vpn: 'it needs its provider' }, expect: [{ ...PICTURE, http: 'web:8080/1.jpg' }] },
  ),
  'failed-job': onlyFiles(
    {
      job: { image: PYTHON, command: ['sh', '-c', 'echo permission denied >&2; exit 3'] },
      slow: { ...idle, healthcheck: { test: 'true', interval: '8s' } },
      web: { ...media, depends_on: { job: { condition: 'service_completed_successfully' } } },
      other: { ...idle, depends_on: { slow: { condition: 'service_healthy' } } },
    },
    { expect: [PICTURE, { in: 'other', command: 'true' }] },
  ),
  runbook: {
    files: { ...onlyFiles({ web: media }).files, 'restore.sh': RUNBOOK },
    backup: SHOP.backup,
    drill: {
      restore: { '/srv/media': { files: '/media' } },
      runbook: { run: '../runbook/restore.sh', place: { '/opt/runbook': '../runbook' } },
      expect: [PICTURE],
    },
  },
  several: {
    files: {
      'cache.yml': {
        services: { cache: { ...web, networks: ['shared'] } },
        networks: { shared: { name: 'shared' } },
      },
      'compose.yml': {
        services: {
          web: { ...media, networks: ['shared'], environment: { DB_HOST: 'cache', DB_PORT: '8080' } },
        },
        networks: { shared: { external: true } },
        volumes: { media: { external: true } },
      },
    },
    backup: SHOP.backup,
    drill: {
      ...onlyFiles({}).drill,
      compose: { base: '../several/cache.yml', site: '../several/compose.yml' },
    },
  },
  'host-name': onlyFiles(
    {
      cache: { ...web, container_name: 'shop-cache' },
      web: { ...media, environment: { DB_HOST: 'shop-cache', DB_PORT: '8080' } },
    },
    { stack: { shop: '../host-name/compose.yml' } },
  ),
  tmpfs: onlyFiles(
    {
      web: {
        ...media,
        read_only: true,
        tmpfs: ['/tmp'],
        command: ['sh', '-c', 'echo >/tmp/pid && sleep infinity'],
      },
    },
    { stack: { shop: '../tmpfs/compose.yml' }, rto: '40s' },
  ),
  quotes: {
    files: {
      'compose.yml': {
        services: { db: { image: 'postgres:17', env_file: 'db.env', volumes: postgres.volumes } },
        volumes: { db: null },
      },
      'db.env': 'POSTGRES_USER="shop"\nPOSTGRES_PASSWORD="tulip-secret"\n',
    },
    backup: SHOP.backup,
    drill: {
      stack: { shop: '../quotes/compose.yml' },
      restore: { db: { postgres: '/shop.sql' } },
      expect: [{ sql: 'select count(*) from orders', 'at-least': 1 }],
      rto: '40s',
    },
  },
};

let reports: Readonly<Record<string, Report>>;
const outcomeOf = (name: string): string => outcome(reports[name] as Report);
beforeAll(async () => {
  const drills: Record<string, string> = {};
  for (const [name, project] of Object.entries(PROJECTS))
    drills[name] = await writeProject(shop, name, project);
  for (const [name, code] of Object.entries({
    typescript: IN_TYPESCRIPT,
    ended: WITH_ENDED_CONTAINER,
    declared: OF_BACKUP,
  })) {
    await shop.write(`drills/${name}.drill.ts`, code);
    drills[name] = join(shop.path, `drills/${name}.drill.ts`);
  }
  reports = await runDrills(drills);
});

test('the same application has the same checks as a project and as a stack', () => {
  const checksOf = (name: string) => reports[name]?.checks.map((check) => `${check.name}: ${check.result}`);
  expect(outcomeOf('project')).toMatch(/^recovered/);
  expect(checksOf('project')).toEqual(checksOf('stack'));
});

test('the restore in the report has the commands of Compose, and none of a swarm', () => {
  const text = JSON.stringify(reports['project']?.steps.filter(({ phase }) => phase === 'restore'));
  expect(text).toContain('docker compose -p project up -d db');
  expect(text).not.toMatch(/docker stack|com\.docker\.swarm/);
});

test.each(['load', 'left-out', 'runbook', 'several', 'typescript', 'declared'])('%s: recovers', (name) => {
  expect(outcomeOf(name)).toMatch(/^recovered/);
});

test('a container that has ended turns the check of a drill in TypeScript red', () => {
  const resultIn = (name: string) =>
    reports[name]?.checks.find((check) => check.name === 'containers running')?.result;
  expect([resultIn('typescript'), resultIn('ended')]).toEqual(['pass', 'fail']);
});

test('a job that fails is the reason for the service that waits for it, and the others start', () => {
  // It is not red: where no registry answers, the image is another one than the user's.
  expect(outcomeOf('failed-job')).toContain('permission denied (job)');
  expect(reports['failed-job']?.checks.find(({ name }) => name.startsWith('other:'))?.result).toBe('pass');
});

describe('a project in `stack:`', () => {
  test.each([
    ['host-name', "Swarm ignores container_name, and web can't reach it by that name"],
    ['tmpfs', 'Swarm ignores tmpfs'],
    ['quotes', 'Swarm keeps the quotes around POSTGRES_USER, POSTGRES_PASSWORD'],
  ])('%s: is inconclusive, with what a swarm does in another way', (name, cause) => {
    expect(outcomeOf(name)).toMatch(/^inconclusive/);
    expect(outcomeOf(name)).toContain(cause);
  });
});
