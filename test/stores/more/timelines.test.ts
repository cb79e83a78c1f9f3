// Repositories of pgBackRest and Barman with several timelines, in drills and in the plan of a real restore.
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { readOf } from '../../../src/drill-kinds/stored-backup/stored-drill.ts';
import { inspectBackups } from '../../../src/restorer/plan/inspect-backups.ts';
import { findRequest, requireRestorable } from '../../../src/operations/restore/find-request.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { loadDrills } from '../../../src/runner/select/drill-files.ts';
import { toDrillFile } from '../../../src/drill/file-name.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { IN_THE_SAFE, Shop } from '../../own-backup/support/shop.ts';
import { makeBackups, WITH_TOOLS } from '../support/production.ts';
import { outcome, saidOf, writeStack } from '../support/project.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const CIPHER = { PGBACKREST_REPO1_CIPHER_TYPE: 'aes-256-cbc', PGBACKREST_REPO1_CIPHER_PASS: 'lily-secret-9' };
const PGBACKREST = { pgbackrest: '/pgbackrest' };
const BARMAN = { barman: '/barman/db' };

/** @param backup a folder of `timelines.sh` @returns the drill file */
async function writeDrill(name: string, backup: string, db: object, mounts: readonly string[] = []) {
  await shop.write('deploy/password', 'unused');
  await writeStack(shop, name, {
    db: {
      image: 'postgres:17',
      environment: { POSTGRES_PASSWORD: 'tulip-secret-5', POSTGRES_DB: 'shop' },
      volumes: ['db:/var/lib/postgresql/data', ...mounts],
    },
  });
  const fields = {
    stack: { shop: `../deploy/${name}.yml` },
    from: { directory: backup },
    restore: { db },
    rpo: '2d',
    expect: [{ sql: 'select count(*) from orders', 'at-least': 10 }],
    copies: IN_THE_SAFE,
  };
  await shop.write(`drills/${name}.drill.yml`, stringify(fields));
  return join(shop.path, `drills/${name}.drill.yml`);
}

describe('a drill', () => {
  const CASES = [
    ['stray', PGBACKREST, undefined],
    ['stray', { ...PGBACKREST, timeline: 1 }, '1,010 rows'],
    ['stray-then-backup', BARMAN, undefined],
    ['failover', BARMAN, '110 rows'],
  ] as const;
  let reports: Report[];
  beforeAll(async () => {
    const backups = await makeBackups(WITH_TOOLS, 'timelines');
    const files: Record<string, string> = {};
    for (const [index, [backup, entry]] of CASES.entries())
      files[`case-${index}`] = await writeDrill(`case-${index}`, join(backups, backup), entry);
    reports = Object.values(await runDrills(files));
  });

  test.for(CASES.map((one, index) => [...one, index] as const))('of %s with %j', ([, , rows, index]) => {
    const report = reports[index] as Report;
    expect(outcome(report)).toMatch(
      rows ? /^recovered/ : /^inconclusive: .*timeline 2 .* after the promotion/,
    );
    if (rows) expect(saidOf(report, 'db')).toContain(rows);
  });
});

describe('the plan of a restore', () => {
  async function inspect(file: string) {
    const [drill] = await loadDrills(toDrillFile(file));
    const name = basename(file, '.drill.yml');
    const options = { at: undefined, setsAside: false, only: [], reports: join(shop.path, 'reports') };
    return inspectBackups(await findRequest(name, requireRestorable(name, drill && readOf(drill)), options));
  }
  const REFUSAL = [{ state: 'stop', subject: 'db', fix: expect.stringContaining('`timeline: 1`') }];

  test('refuses a stray timeline, also in a tar, and no other', async () => {
    const backups = await makeBackups(WITH_TOOLS, 'timelines');
    const [stray, rewind] = [join(backups, 'stray'), join(backups, 'rewind')];
    await shop.write('tars/.keep', '');
    await execa('tar', ['-cf', join(shop.path, 'tars/repo.tar'), '-C', join(stray, 'pgbackrest'), '.']);
    const inTar = { pgbackrest: '/repo.tar' };
    expect(await inspect(await writeDrill('one', stray, PGBACKREST))).toMatchObject(REFUSAL);
    expect(await inspect(await writeDrill('two', stray, BARMAN))).toMatchObject(REFUSAL);
    expect(await inspect(await writeDrill('tar', '../tars', inTar))).toMatchObject(REFUSAL);
    expect(await inspect(await writeDrill('chosen', stray, { ...BARMAN, timeline: 1 }))).toEqual([]);
    expect(await inspect(await writeDrill('rewind', rewind, PGBACKREST))).toEqual([]);
  });

  test('reads an encrypted repository, or says that it cannot', async () => {
    const stray = join(await makeBackups(WITH_TOOLS, 'timelines', CIPHER), 'stray');
    const settings = `[global]\nrepo1-cipher-pass=${CIPHER.PGBACKREST_REPO1_CIPHER_PASS}\n`;
    await shop.write('deploy/settings/pgbackrest.conf', settings);
    const mounts = ['./settings:/etc/pgbackrest:ro'];
    expect(await inspect(await writeDrill('open', stray, PGBACKREST, mounts))).toMatchObject(REFUSAL);
    expect(await inspect(await writeDrill('locked', stray, PGBACKREST))).toMatchObject([
      { state: 'note', detail: expect.stringContaining('encrypted') },
    ]);
  });
});
