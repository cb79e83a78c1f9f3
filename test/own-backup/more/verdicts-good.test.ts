// Good backups that look damaged: with a manifest, only a purge of over half needs `accept`. One project has them all.
import { randomBytes } from 'node:crypto';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { needs } from '../../support/needs.ts';
import {
  checkOf,
  dailyRows,
  DATABASE,
  dumpOf,
  openRecordedShop,
  outcomeOf,
  type RecordedShop,
  SEARCH_DATABASE,
  serverRecord,
  type Tables,
} from '../support/recorded-shop.ts';
import { daysAgo } from '../support/shop.ts';
import { expectVerdict, like } from '../../support/expected-finding.ts';
import { codesOf, findingOf, reasonsOf } from '../../support/findings.ts';

const everyOtherDay = (length: number, prefix: string) =>
  dailyRows(2 * length, (index) => `${prefix}-${index}.txt`).filter((_, index) => index % 2 === 1);
const media = everyOtherDay(150, 'note');
const remote = everyOtherDay(60, 'far');
const scans = everyOtherDay(40, 'scan');
const flows = (length: number): string =>
  JSON.stringify(Array.from({ length }, (_, door) => ({ door, text: 'x'.repeat(200) })));

let project: RecordedShop;

async function fillVolumes(): Promise<void> {
  const { shop, at } = project;
  await project.writeFiles('store/all/local', media);
  await project.writeFiles('store/all/remote', remote);
  await project.writeFiles('store/scans', scans.slice(0, 25));
  await mkdir(at('store/attachments'));
  await project.writeFiles('archive', dailyRows(60, (index) => `${index}.txt`).slice(0, 30));
  await shop.write('srv/settings/flows.json', flows(18), daysAgo(9));
  for (let file = 0; file < 3; file++) {
    const whole = gzipSync(randomBytes(9000));
    for (const block of [whole.subarray(0, 8000), whole.subarray(8000)])
      await shop.write(`srv/store/blocks/${sha256(block)}`, block);
  }
  await mkdir(at('dumps'));
  for (const file of ['store/app.db', 'dumps/search.db']) await execa('sqlite3', [at(file), SEARCH_DATABASE]);
}

async function backUp(tables: Tables): Promise<void> {
  await project.writeManifest(
    serverRecord('db', DATABASE, tables),
    serverRecord('queue', 'shop', { jobs: [] }),
  );
  await project.shop.write('srv/dumps/db.sql', dumpOf(tables));
  await project.shop.write('srv/dumps/queue.sql', dumpOf({ jobs: [] }));
  await project.shop.backUp({ at: new Date() });
}

/** Returns the expectations with `not-older-than` that `init` writes for such a dump. */
async function proposeAges(tables: Tables) {
  await project.shop.write('single/shop.yml', 'services: { db: { image: "postgres:17" } }');
  await project.shop.write('single/backup/shop.sql', dumpOf(tables));
  await mkdir(join(project.shop.path, 'drills'));
  await project.program('init', 'single/shop.yml', '--from', 'single/backup');
  const drill = parse(
    await readFile(join(project.shop.path, 'drills/shop.drill.yml'), 'utf8'),
  ) as BackupDrillInput;
  return (drill.expect ?? []).flatMap((one) =>
    'sql' in one && 'not-older-than' in one ? { ...one, in: 'db' } : [],
  );
}

describe('a good backup with a manifest', needs('root'), () => {
  let fields: Partial<BackupDrillInput>;
  let first: Report;
  let purged: Report;
  let next: Report;

  beforeAll(async () => {
    project = await openRecordedShop(['store', 'archive', 'settings'], ['db', 'queue']);
    const { shop, at } = project;
    const tables = { media, remote, scans, recent_requests: dailyRows(1, () => 'request') };
    fields = {
      restore: {
        db: { postgres: at('dumps/db.sql'), database: DATABASE },
        web: { sqlite: at('dumps/search.db'), at: '/archive/search.db' },
      },
      expect: await proposeAges(tables),
    };
    await fillVolumes();
    await shop.write('srv/dumps/db.sql', dumpOf(tables), daysAgo(6.5));
    for (const days of [6, 5, 4, 3, 2, 1]) await shop.backUp({ at: daysAgo(days) });
    await backUp(tables);
    first = await project.drill(fields);

    await shop.write('srv/settings/flows.json', flows(15));
    await project.removeFiles('store/all/remote', remote.slice(0, 45));
    await backUp({ ...tables, remote: remote.slice(45), recent_requests: [] });
    await project.restic('forget', '--keep-last', '7');
    purged = await project.drill(fields);
    await project.program('accept', 'nightly', 'db/remote', '--because', 'a cache', '--by', 'Ada');
    next = await project.drill(fields);
  });
  afterAll(() => project.shop[Symbol.asyncDispose]());

  test('is inconclusive when production has purged most of a table', () => {
    expectVerdict(purged, 'inconclusive', {
      code: 'table-lost-rows',
      params: { table: 'remote', before: 60, now: 15 },
    });
  });

  test('is recovered, also after an edit, an accepted purge and ordinary retention', () => {
    for (const { verdict, reason } of [first, next]) expect(verdict, reason).toBe('recovered');
    for (const subject of ['settings', 'store']) expect(outcomeOf(next, 'has-all', subject)).toMatch(/^pass/);
    expect(outcomeOf(next, 'has-all', 'db')).toMatch(/^pass: .*remote/);
  });

  test('meets the age that `init` proposed after a table has expired its rows', () => {
    expect(fields.expect).toMatchObject([{ sql: 'select max(created_at) from media' }]);
    expect(next.checks.filter(({ kind }) => kind === 'expectation')).toMatchObject([{ result: 'pass' }]);
  });

  test('warns of blocks, and of a partial search index in a volume and in a dump', () => {
    const files = checkOf(first, 'files-whole');
    expect(files.result).toBe('pass');
    expect(findingOf(files, 'files-may-be-chunks').params).toMatchObject({ files: 3 });
    expect(codesOf(files)).toContain('sqlite-full-text-index-stale');
    const dump = checkOf(first, 'dump-without-warning', 'web');
    expect([dump.result, codesOf(dump)[0]]).toEqual(['unproven', 'dump-full-text-index-stale']);
  });

  test('has no new database if the drill names that of the application', () => {
    expect(outcomeOf(first, 'no-new-database')).toMatch(/^pass/);
  });

  test.for([
    ['rows without files', 'rows-find-files', undefined],
    ['a directory without new files', 'folders-in-use', undefined],
    ['an empty directory', 'places-have-data', undefined],
    ['a database without rows', 'dump-loaded', 'queue'],
  ] as const)('only remarks on %s, as in production', ([, kind, subject]) => {
    const check = checkOf(first, kind, subject);
    expect(check.result, check.detail).toBe('pass');
    expect(reasonsOf(check)).toContainEqual(like({ is: 'remark', params: { isAsInProduction: true } }));
  });
});
