// A manifest also decides after a runbook, in a TypeScript drill, with a snapshot for each node, and in the search for the last good backup.
import { cp, mkdir, readdir, readFile, rm, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { DrillRun } from '../../support/drill-run.ts';
import { writeManifestOf } from '../../support/manifest-of.ts';
import { needs } from '../../support/needs.ts';
import { objectionsOf, runDrills } from '../support/drills.ts';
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
  services: {
    web: {
      ...STACK.services.web,
      volumes: ['state:/state', ...STACK.services.web.volumes, 'plugins:/plugins'],
    },
  },
  volumes: { state: {}, ...STACK.volumes, plugins: {} },
};

const RUNBOOK = `set -e
for volume in uploads themes; do
  docker run --rm -v shop_$volume:/data -v /srv/$volume:/backup ${IMAGE} cp -a /backup/. /data
done
docker stack deploy --detach=true -c /opt/shop.yml shop
`;

const inTypeScript = (data: string): string => `
import { disasters, drill, stack, storedBackup } from 'swarm-drill';

const shop = await stack({ shop: '../deploy/with-state.yml' }, { images: '../images.tar' });
const night = storedBackup({ restic: '../with-empty', env: '../ops/backup.env' });
const volumes = {
  uploads: night.files('${data}/uploads'),
  themes: night.files('${data}/themes'),
  plugins: night.files('${data}/plugins'),
};

export default drill('a volume is lost', {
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
  let reports: Readonly<Record<'runbook' | 'nodes' | 'typed', Report>>;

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
    await utimes(join(shop.data, 'manifest.json.gz'), at, at);
    for (const [name, path] of live)
      await cp(path, join(shop.data, name), { recursive: true, preserveTimestamps: true });
    if (exclude) await rm(join(shop.data, exclude), { recursive: true });
    await shop.backUp({ to, host, at });
  }

  const from = (repository: string) => ({ restic: `../${repository}`, env: '../ops/backup.env' });
  const writeDrill = (name: string, repository: string, changes: Partial<BackupDrillInput>) =>
    shop.writeDrill(name, {
      stack: { shop: '../deploy/files.yml' },
      from: from(repository),
      restore: { uploads: { files: `${shop.data}/uploads` }, themes: { files: `${shop.data}/themes` } },
      expect: [{ command: 'cat /uploads/2025/1.txt', in: 'web', contains: '2025' }],
      ...changes,
    });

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
    await backUp({ to: 'lacking', exclude: 'themes/dark' });
    await backUp({
      to: 'with-empty',
      volumes: { uploads: 'uploads', themes: 'themes', plugins: 'nothing' },
      exclude: 'themes/dark',
    });
    await backUp({ to: 'nodes', volumes: { uploads: 'uploads' } });
    await backUp({ to: 'nodes', volumes: { themes: 'themes' }, host: 'node-2' });
    await shop.write('drills/typed.drill.ts', inTypeScript(shop.data));
    reports = await runDrills({
      runbook: await writeDrill('runbook', 'lacking', {
        restore: {
          '/srv/uploads': { files: `${shop.data}/uploads` },
          '/srv/themes': { files: `${shop.data}/themes` },
        },
        runbook: { run: '../ops/restore.sh', place: { '/opt/shop.yml': '../deploy/files.yml' } },
      }),
      nodes: await writeDrill('nodes', 'nodes', {
        restore: {
          uploads: { files: `${shop.data}/uploads`, from: { ...from('nodes'), host: 'node-1' } },
          themes: { files: `${shop.data}/themes`, from: { ...from('nodes'), host: 'node-2' } },
        },
        expect: [UNFILLED],
        rto: '1h',
      }),
      typed: join(shop.path, 'drills/typed.drill.ts'),
    });
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  test('of each node proves the data of a drill that asks nothing', () => {
    expect(reports.nodes.verdict, reports.nodes.reason).toBe('recovered');
    expect(reports.nodes.basis?.comparedWith).toBe('production');
  });

  test.for(['runbook', 'typed'] as const)(
    '%s: names the missing directory, and passes the whole volume',
    (name) => {
      expectVerdict(reports[name], 'not-recovered', {
        code: 'production-directory-missing',
        params: { path: 'themes/dark', files: 4 },
      });
      const { checks } = reports[name];
      expect(checks.filter(({ result, subject }) => result === 'fail' && subject !== 'themes')).toEqual([]);
      expect(checks).toContainEqual(
        expect.objectContaining({ kind: 'matches-production', subject: 'uploads', result: 'pass' }),
      );
    },
  );

  test('leaves nothing in doubt after a runbook', () => {
    expect(objectionsOf(reports.runbook).filter(({ is }) => is === 'doubt')).toEqual([]);
  });

  test('lets a TypeScript drill restore a volume that was empty in production', () => {
    expect(reports.typed.checks).toContainEqual(
      expect.objectContaining({ kind: 'files-arrived', subject: 'plugins', result: 'pass' }),
    );
  });

  test('leads --last-good past each backup that lacks what its own manifest lists, and proves the good one without a service', async () => {
    await backUp({ to: 'nights', at: daysAgo(2.5) });
    for (const days of [1.5, 0.5]) await backUp({ to: 'nights', at: daysAgo(days), exclude: 'themes/dark' });
    const drill = await writeDrill('nights', 'nights', {
      expect: [{ files: 'uploads/2025/*', 'at-least': 1 }],
    });
    await using run = await DrillRun.start({}, drill, '--last-good');
    const { stdout, exitCode } = await run.program;
    expect(stdout).toMatch(
      new RegExp(`^  themes: snapshot \\w+, ${daysAgo(2.5).toISOString().slice(0, 10)} `, 'm'),
    );
    expect(exitCode).toBe(0);
    const last = (await readdir(run.reports)).sort().findLast((name) => /^\d{4}-/.test(name)) ?? '';
    const good = JSON.parse(await readFile(join(run.reports, last, 'nights/report.json'), 'utf8')) as Report;
    expect(good.verdict, good.reason).toBe('recovered');
    expect(good.basis?.comparedWith).toBe('production');
  });
});
