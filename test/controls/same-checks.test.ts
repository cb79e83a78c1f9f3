// The same backups through a drill file, a TypeScript drill and `swarm-drill restore`: the findings differ only by the table's exemptions.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import type { CheckResult } from '../../src/model/check.ts';
import { exemptionOf, type Runner } from '../../src/pipeline/verify/checks/row.ts';
import { CHECKS } from '../../src/pipeline/verify/checks/table.ts';
import { withoutDigests } from '../../src/terminal/redacted.ts';
import { POSTGRES_IMAGE } from '../applications/gitea/image.ts';
import { type Files, postgres, PYTHON, WEB, web, writeFiles } from '../compose/support/projects.ts';
import { runDrills } from '../own-backup/support/drills.ts';
import { dumpEnd, dumpOfShop } from '../own-backup/support/dump.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { Hoster } from '../restore/support/machines.ts';
import { writeImageArchive } from '../support/image-archive.ts';
import { needs } from '../support/needs.ts';

const uploads = (extension: string, content: string | Buffer, number = 20): Files =>
  Object.fromEntries(
    Array.from({ length: number }, (_, index) => [`uploads/scan-${index}.${extension}`, content]),
  );
const withSql = (sql: string): string => dumpOfShop().replace(dumpEnd, `${sql}\n${dumpEnd}`);
/** Not `now()`: each runner loads the dump at another time, and midnight may pass in between. */
const NOW = `timestamptz '${new Date().toISOString()}'`;
const SCANS = `CREATE TABLE public.scans AS
SELECT 'scan-' || n || '.jpg' AS path, ${NOW} - (60 - n) * interval '1 day' AS created_at FROM generate_series(0, 58) n;`;

/** All three get the same images: a drill warns if the lab substitutes one. */
const IMAGES = [POSTGRES_IMAGE, { names: [PYTHON], base: toolsRecipe }];

interface Backup {
  readonly files: Files;
  /** Runs in its directory. */
  readonly then?: string;
  /** The kinds of checks that have to object. */
  readonly findings: Readonly<Record<string, CheckResult['result']>>;
  /** Set if only the earlier dump shows its loss. `restore` never loads that. */
  readonly needsEarlierDump?: true;
  readonly result: string;
}

const BACKUPS: Readonly<Record<string, Backup>> = {
  good: { files: uploads('txt', 'an invoice'), findings: {}, result: 'restored' },
  damaged: {
    files: {
      ...uploads('jpg', Buffer.alloc(20_000)),
      'shop-1.sql': withSql(`${SCANS}\nCREATE TABLE public.customers AS SELECT generate_series(1, 9) AS id;`),
      'shop-2.sql': withSql(SCANS),
    },
    then: 'touch -d yesterday shop-1.sql; chown 0:0 uploads/*; chmod 600 uploads/*',
    findings: { 'files-whole': 'fail', 'rows-find-files': 'fail', 'file-access': 'fail', 'has-all': 'fail' },
    needsEarlierDump: true,
    result: 'check-failed',
  },
  truncated: { files: uploads('txt', ''), findings: { 'places-have-data': 'unproven' }, result: 'unproven' },
  rowless: {
    files: { ...uploads('txt', 'an invoice'), 'shop-2.sql': dumpOfShop().replace(/^COPY [^]*?^\\\.$/m, '') },
    findings: { 'dump-loaded': 'fail' },
    result: 'check-failed',
  },
};

const VERDICTS: Readonly<Record<string, string>> = {
  restored: 'recovered',
  'check-failed': 'not-recovered',
  unproven: 'inconclusive',
};

/** It returns an `app` of its own and verifies nothing: the checks come with the backup. */
const inTypeScript = (backup: string): string => `
import { composeProject, disasters, drill, storedBackup, Swarm } from 'swarm-drill';

const shop = await composeProject('../compose.yml', { images: '../../../images.tar' });
const night = storedBackup({ directory: '../../${backup}' });
const data = { databases: { db: night.dump('/shop-*.sql') }, volumes: { uploads: night.files('/uploads') } };

export default drill('${backup}', {
  topology: shop.topology,
  images: shop.images,
  objectives: {},
  seed: ({ swarm }) => shop.deploy(swarm),
  backup: async () => ({}),
  drift: ({ write }) => write(1),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site }) {
    const { swarm, app } = await shop.restoreInto(await Swarm.start(site, shop.topology), data);
    return { swarm, app: { write: (id) => app.write(id), present: (ids) => app.present(ids) } };
  },
  verify: () => [],
});`;

async function writeProject(shop: Shop): Promise<void> {
  await writeImageArchive(IMAGES, join(shop.path, 'images.tar'));
  const services = {
    db: postgres,
    web: {
      ...web,
      command: ['python3', '-c', WEB],
      user: '33:33',
      volumes: ['uploads:/media'],
      ports: ['8080:8080'],
    },
  };
  await writeFiles(shop, 'srv', { 'shop/compose.yml': { services, volumes: { db: {}, uploads: {} } } });
  for (const [name, { files, then = '' }] of Object.entries(BACKUPS)) {
    const all = Object.entries({ 'shop-2.sql': dumpOfShop(), ...files });
    await writeFiles(shop, 'srv', {
      ...Object.fromEntries(all.map(([path, content]) => [`${name}/${path}`, content])),
      [`shop/typescript/${name}-ts.drill.ts`]: inTypeScript(name),
      [`shop/drills/${name}.drill.yml`]: {
        compose: '../compose.yml',
        images: '../../../images.tar',
        from: { directory: `../../${name}` },
        restore: { db: { postgres: '/shop-*.sql' }, uploads: { files: '/uploads' } },
        expect: [{ http: ':8080/', contains: 'scan-1' }],
      },
    });
    await execa('sh', ['-ec', `chown -R 33:33 uploads\n${then}`], { cwd: join(shop.data, name) });
  }
}

interface Outcome {
  readonly verdict: string | undefined;
  readonly reason: string;
  readonly checks: readonly CheckResult[];
}

async function restoreEach(shop: Shop): Promise<Record<string, Outcome>> {
  await using hoster = await Hoster.open();
  await hoster.addImages('images.tar', IMAGES);
  await hoster.link(shop.data, 'srv');
  const { root } = await hoster.rent('new', 10);
  await root.ok('docker load --input /mnt/tools.tar');
  const outcomes: Record<string, Outcome> = {};
  for (const name of Object.keys(BACKUPS)) {
    const { said } = await root.sh(`cd /mnt/srv/shop; swarm-drill restore ${name} --yes`);
    expect(said).toContain('Restored');
    await root.ok(`cd /mnt/srv/shop; cp reports/restores/*-${name}/report.json /mnt/
docker compose down --volumes --timeout 0; rm -r /var/lib/docker/swarm-drill`);
    const report = JSON.parse(await readFile(join(hoster.shared, 'report.json'), 'utf8')) as Outcome & {
      result: string;
    };
    outcomes[name] = { ...report, verdict: VERDICTS[report.result] };
  }
  return outcomes;
}

describe('one table of checks', needs('root'), () => {
  let shop: Shop;
  let outcomeOf: (backup: string, runner: Exclude<Runner, 'job' | 'dump'>) => Outcome;

  beforeAll(async () => {
    shop = await Shop.open();
    await writeProject(shop);
    const files = Object.keys(BACKUPS).flatMap((name): [string, string][] => [
      [name, join(shop.data, `shop/drills/${name}.drill.yml`)],
      [`${name}-ts`, join(shop.data, `shop/typescript/${name}-ts.drill.ts`)],
    ]);
    const drills = await runDrills(Object.fromEntries(files));
    const restores = await restoreEach(shop);
    outcomeOf = (name, runner) =>
      ({ yaml: drills[name], typescript: drills[`${name}-ts`], restore: restores[name] })[runner] as Outcome;
  });
  afterAll(() => shop[Symbol.asyncDispose]());

  const cases = Object.entries(BACKUPS).flatMap(([name, backup]) =>
    (['yaml', 'typescript', 'restore'] as const).map((runner) => ({ name, runner, ...backup })),
  );

  test.for(cases)(
    'the backup $name, through $runner',
    ({ name, runner, findings, result, needsEarlierDump }) => {
      const { verdict, reason, checks } = outcomeOf(name, runner);
      const inYaml = outcomeOf(name, 'yaml');
      expect(verdict, reason).toBe(VERDICTS[result]);
      const isUnseen = (kind: string | undefined) =>
        runner === 'restore' && needsEarlierDump && kind === 'has-all';
      const rows = CHECKS.filter((row) => exemptionOf(row, runner) === undefined && !isUnseen(row.kind));
      for (const one of checks.filter(({ kind, subject }) => isUnseen(kind) && subject === 'db'))
        expect(one.notChecked).toBe(true);
      if (
        runner === 'typescript' &&
        rows.some(({ kind, stage }) => stage === 'arrival' && kind in findings)
      ) {
        expect(reason).toBe(`restore failed: ${inYaml.reason}`);
        return;
      }

      const objections = checks.filter(
        (one) => one.result === 'fail' || (one.result === 'unproven' && one.required),
      );
      expect(Object.fromEntries(objections.map((one) => [one.kind, one.result]))).toEqual(
        Object.fromEntries(
          Object.entries(findings).filter(([kind]) => rows.some((row) => row.kind === kind)),
        ),
      );
      // The machine of the restore has another key for digests.
      const summarise = (all: readonly CheckResult[], among: typeof CHECKS) =>
        all
          .filter(({ kind }) => among.some((row) => row.kind === kind))
          .map(
            (one) =>
              `${withoutDigests(one.name)}: ${one.notChecked ? 'not checked' : one.result} ${one.differences.join('; ')}`,
          )
          .sort();
      expect(
        summarise(
          checks,
          CHECKS.filter(({ kind }) => !isUnseen(kind)),
        ),
      ).toEqual(summarise(inYaml.checks, rows));
    },
  );
});
