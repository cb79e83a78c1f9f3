// What drills of stacks can do, for projects; and what a drill says of a project that it was told is a stack.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { objectionsOf, runDrills } from '../own-backup/support/drills.ts';
import { IN_THE_SAFE, Shop } from '../own-backup/support/shop.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { PROJECTS, SEVERAL, SHOP } from './support/like-stacks.ts';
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

export default backupDrill(${JSON.stringify({ from: { directory: '../srv/several' }, copies: IN_THE_SAFE, ...SEVERAL.drill })});`;

let reports: Readonly<Record<string, Report>>;
const outcomeOf = (name: string): string => outcome(reports[name] as Report);
beforeAll(async () => {
  // The drills in TypeScript use the files of these two.
  await writeProject(shop, 'project', SHOP);
  await writeProject(shop, 'several', SEVERAL);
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

test('a drill in TypeScript recovers a project', () => {
  expect(outcomeOf('typescript')).toMatch(/^recovered/);
});

test('two projects that share a network are recovered, by a drill that `backupDrill` declares', () => {
  expect(outcomeOf('declared')).toMatch(/^recovered/);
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
    'Swarm ignores container_name, so web must connect to the service name "cache" instead of the container name "shop-cache"',
    'Swarm ignores tmpfs',
  ])('is inconclusive if an expectation fails because %s', (cause) => {
    expect(outcomeOf('ignored')).toMatch(/^inconclusive/);
    expectFinding(objectionsOf(reports['ignored'] as Report), {
      code: 'expectation-may-need-compose',
      params: { swarmDifference: expect.stringContaining(cause) },
    });
  });

  test('is inconclusive if a database does not start because of quotes', () => {
    expect(outcomeOf('quotes')).toMatch(
      /^inconclusive.*Swarm keeps the quotes in the env_file value of POSTGRES_USER, POSTGRES_PASSWORD/,
    );
  });
});
