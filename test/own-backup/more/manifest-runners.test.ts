// A manifest also decides after a runbook, in a TypeScript drill, with a snapshot for each node, and in the search for the last good backup.
import { cp, mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { DrillRun } from '../../support/drill-run.ts';
import { writeManifestOf } from '../../support/manifest-of.ts';
import { needs } from '../../support/needs.ts';
import { runDrills } from '../support/drills.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { expectVerdict } from '../../support/expected-finding.ts';

const IMAGE = 'registry.example.com/shop/web:1';
const VOLUMES = ['uploads', 'themes'];

const STACK = {
  services: {
    web: {
      image: IMAGE,
      init: true,
      command: ['sleep', '1d'],
      volumes: VOLUMES.map((name) => `${name}:/${name}`),
    },
  },
  volumes: { uploads: {}, themes: {} },
};

/** A TypeScript drill writes its own markers into the first volume, so that one survives. */
const WITH_STATE = {
  services: { web: { ...STACK.services.web, volumes: ['state:/state', ...STACK.services.web.volumes] } },
  volumes: { state: {}, ...STACK.volumes },
};

const RUNBOOK = `set -e
for volume in uploads themes; do
  docker run --rm -v shop_$volume:/data -v /srv/$volume:/backup ${IMAGE} cp -a /backup/. /data
done
docker stack deploy --detach=true -c /opt/shop.yml shop
`;

const inTypeScript = (repository: string, data: string): string => `
import { disasters, drill, stack, storedBackup } from 'swarm-drill';

const shop = await stack({ shop: '../deploy/with-state.yml' }, { images: '../images.tar' });
const night = storedBackup({ restic: '../${repository}', env: '../ops/backup.env' });
const volumes = { uploads: night.files('${data}/uploads'), themes: night.files('${data}/themes') };

export default drill('${repository}', {
  topology: shop.topology,
  images: shop.images,
  objectives: {},
  seed: ({ swarm }) => shop.restoreInto(swarm, { volumes }),
  baseline: ({ seeded }) => seeded.contents(),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  recoveryPoint: 'latest',
  disaster: ({ swarm }) => disasters.removeVolumes(swarm, 'manager-1', 'shop_uploads'),
  restore: ({ survivors }) => shop.restoreInto(survivors, { volumes }),
  verify: ({ restored, baseline }) => restored.checks(baseline),
});
`;

const UNFILLED = { command: 'TODO-command', in: 'web', 'at-least': 1 };

interface Job {
  readonly to: string;
  /** By the volume's name, its directory in production. */
  readonly volumes?: Readonly<Record<string, string>>;
  readonly exclude?: string;
  readonly host?: string;
  readonly at?: Date;
}

describe('a manifest', needs('root', 'restic'), () => {
  let shop: Shop;
  let reports: Readonly<Record<string, Report>>;

  async function backUp({
    to,
    volumes = { uploads: 'uploads', themes: 'themes' },
    exclude,
    host = 'node-1',
    at = new Date(),
  }: Job) {
    const live = Object.entries(volumes).map(
      ([name, path]) => [name, join(shop.path, 'live', path)] as const,
    );
    await rm(shop.data, { recursive: true, force: true });
    await mkdir(shop.data);
    await writeManifestOf(join(shop.data, 'manifest.json.gz'), Object.fromEntries(live), [], {
      node: host,
      at,
    });
    for (const [name, path] of live)
      await cp(path, join(shop.data, name), { recursive: true, preserveTimestamps: true });
    if (exclude) await rm(join(shop.data, exclude), { recursive: true });
    await shop.backUp({ to, host, at });
  }

  const from = (repository: string) => ({ restic: `../${repository}`, env: '../ops/backup.env' });
  const writeDrill = (name: string, repository: string, changes: Partial<BackupDrillInput> = {}) =>
    shop.writeDrill(name, {
      stack: { shop: '../deploy/files.yml' },
      from: from(repository),
      restore: { uploads: { files: `${shop.data}/uploads` }, themes: { files: `${shop.data}/themes` } },
      expect: [{ command: 'cat /uploads/2025/1.txt', in: 'web', contains: '2025' }],
      ...changes,
    });
  const byRunbook = (repository: string) =>
    writeDrill(`runbook-${repository}`, repository, {
      restore: {
        '/srv/uploads': { files: `${shop.data}/uploads` },
        '/srv/themes': { files: `${shop.data}/themes` },
      },
      runbook: { run: '../ops/restore.sh', place: { '/opt/shop.yml': '../deploy/files.yml' } },
    });
  const fromNodes = (repository: string) =>
    writeDrill(repository, repository, {
      restore: {
        uploads: { files: `${shop.data}/uploads`, from: { ...from(repository), host: 'node-1' } },
        themes: { files: `${shop.data}/themes`, from: { ...from(repository), host: 'node-2' } },
      },
    });
  async function typed(repository: string): Promise<string> {
    await shop.write(`drills/typed-${repository}.drill.ts`, inTypeScript(repository, shop.data));
    return join(shop.path, `drills/typed-${repository}.drill.ts`);
  }

  beforeAll(async () => {
    shop = await Shop.open();
    await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
    await shop.write('deploy/files.yml', stringify(STACK));
    await shop.write('deploy/with-state.yml', stringify(WITH_STATE));
    await shop.write('ops/restore.sh', RUNBOOK);
    for (const directory of ['uploads/2025', 'uploads/2026', 'themes/dark', 'themes/light'])
      for (const number of [1, 2, 3, 4])
        await shop.write(`live/${directory}/${number}.txt`, directory, daysAgo(9));
    await mkdir(join(shop.path, 'live/nothing'));
    await backUp({ to: 'whole' });
    await backUp({ to: 'lacking', exclude: 'themes/dark' });
    await backUp({ to: 'empty', volumes: { uploads: 'uploads', themes: 'nothing' } });
    for (const [to, exclude] of [['nodes-whole'], ['nodes-lacking', 'themes/dark']] as const) {
      await backUp({ to, volumes: { uploads: 'uploads' } });
      await backUp({ to, volumes: { themes: 'themes' }, host: 'node-2', ...(exclude && { exclude }) });
    }
    reports = await runDrills({
      'runbook-whole': await byRunbook('whole'),
      'runbook-lacking': await byRunbook('lacking'),
      'nodes-whole': await fromNodes('nodes-whole'),
      'nodes-lacking': await fromNodes('nodes-lacking'),
      unasked: await writeDrill('unasked', 'whole', { expect: [UNFILLED], rto: '1h' }),
      'only-files': await writeDrill('only-files', 'whole', {
        expect: [{ files: 'uploads/2025/*', 'at-least': 1 }],
      }),
      'typed-empty': await typed('empty'),
      'typed-lacking': await typed('lacking'),
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test.for(['runbook-whole', 'nodes-whole', 'unasked', 'only-files'])(
    '%s has all that production had',
    (name) => {
      expect(reports[name]?.verdict, reports[name]?.reason).toBe('recovered');
      expect(reports[name]?.basis?.comparedWith).toBe('production');
    },
  );

  test('a TypeScript drill restores a volume that was empty in production', () => {
    const { checks = [] } = reports['typed-empty'] ?? {};
    expect(checks.filter(({ result }) => result === 'fail')).toEqual([]);
    expect(checks).toContainEqual(
      expect.objectContaining({ kind: 'matches-production', subject: 'uploads', result: 'pass' }),
    );
  });

  test.for(['runbook-lacking', 'nodes-lacking', 'typed-lacking'])('%s lacks a directory', (name) => {
    expectVerdict(reports[name] as Report, 'not-recovered', {
      code: 'production-directory-missing',
      params: { path: 'themes/dark', files: 4 },
    });
  });

  test('leads --last-good past each backup that lacks what its own manifest lists', async () => {
    await backUp({ to: 'nights', at: daysAgo(2.5) });
    for (const days of [1.5, 0.5]) await backUp({ to: 'nights', at: daysAgo(days), exclude: 'themes/dark' });
    await using run = await DrillRun.start({}, await writeDrill('nights', 'nights'), '--last-good');
    const { stdout, exitCode } = await run.program;
    expect(stdout).toMatch(
      new RegExp(`^  themes: snapshot \\w+, ${daysAgo(2.5).toISOString().slice(0, 10)} `, 'm'),
    );
    expect(exitCode).toBe(0);
  });
});
