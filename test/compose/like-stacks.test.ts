// What drills of stacks can do, for projects; and what a drill says of a project that it was told is a stack.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { PROJECTS, SHOP } from './support/like-stacks.ts';
import { outcome, writeProject } from './support/projects.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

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

test.each(['load', 'left-out', 'several', 'typescript', 'declared'])('%s: recovers', (name) => {
  expect(outcomeOf(name)).toMatch(/^recovered/);
});

test('a container that has ended turns the check of a drill in TypeScript red', () => {
  const resultIn = (name: string) =>
    reports[name]?.checks.find((check) => check.name === 'containers running')?.result;
  expect([resultIn('typescript'), resultIn('ended')]).toEqual(['pass', 'fail']);
});

test('a job that fails is the reason for the service that waits for it, and the others start', () => {
  // It is not red: where no registry answers, the image is another one than the user's.
  expect(outcomeOf('failed-job')).toMatch(/the log of service "job" says ".*permission denied"/);
  expect(reports['failed-job']?.checks.find(({ name }) => name.startsWith('other:'))?.result).toBe('pass');
});

describe('a project in `stack:`', () => {
  test.each([
    [
      'host-name',
      'Swarm ignores container_name, so web must connect to the service name "cache" instead of the container name "shop-cache"',
    ],
    ['tmpfs', 'Swarm ignores tmpfs'],
    ['quotes', 'Swarm keeps the quotes in the env_file value of POSTGRES_USER, POSTGRES_PASSWORD'],
  ])('%s: is inconclusive, with what a swarm does in another way', (name, cause) => {
    expect(outcomeOf(name)).toMatch(/^inconclusive/);
    expect(outcomeOf(name)).toContain(cause);
  });
});
