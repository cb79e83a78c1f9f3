// Backups that load without an error and lack data: with a manifest, each gap is red on the first night. One drill has them all.
import { readFile } from 'node:fs/promises';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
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
} from '../support/recorded-shop.ts';
import { daysAgo } from '../support/shop.ts';
import { reasonsOf } from '../../support/findings.ts';

const media = dailyRows(60, (index) => sha256(`${index}`).slice(0, 24).replaceAll(/\d/g, 'X'));
const mediaFiles = media.map(({ name, at }) => ({ name: name.replace(/(..)(..)/, '$1/$2/'), at }));
const migrations = dailyRows(20, (index) => `step ${index}`);

describe('an incomplete backup with a manifest', needs('root'), () => {
  let project: RecordedShop;
  let report: Report;

  beforeAll(async () => {
    project = await openRecordedShop(['store', 'notes', 'settings', 'search'], ['db', 'accounts']);
    const { shop, at } = project;
    await project.writeFiles('store', mediaFiles);
    await project.writeFiles(
      'notes/uploads',
      dailyRows(60, (index) => `part${Math.floor(index / 20)}/${index}.txt`),
    );
    for (const name of ['settings/.key', 'settings/flows', 'search/readme.txt', 'notes/media/1.txt'])
      await shop.write(`srv/${name}`, name, daysAgo(9));
    await execa('sqlite3', [at('search/app.db'), SEARCH_DATABASE]);
    await shop.write('srv/search/app.db', (await readFile(at('search/app.db'))).fill(0, 2 * 4096, 3 * 4096));
    await shop.write('srv/dumps/db.sql', dumpOf({ media }));
    await shop.write('srv/dumps/accounts.sql', dumpOf({ migrations, users: [] }));
    await project.writeManifest(
      serverRecord('db', DATABASE, { media }),
      serverRecord('accounts', 'shop', { migrations, users: dailyRows(50, (index) => `user ${index}`) }),
    );
    const excluded = [
      'notes/uploads/part1',
      'notes/media/*',
      'settings/.key',
      ...mediaFiles.slice(-21).map(({ name }) => `store/${name}`),
    ];
    await project.restic('init');
    await project.restic('backup', shop.data, ...excluded.map((path) => `--exclude=${at(path)}`));
    report = await project.drill({ expect: [] });
  });
  afterAll(() => project.shop[Symbol.asyncDispose]());

  /** Returns the result of a check with its first finding. */
  function firstOf(kind: string) {
    const check = checkOf(report, kind);
    return { result: check.result, ...reasonsOf(check)[0] };
  }

  test('is not recovered', () => {
    expect(report.verdict, report.reason).toBe('not-recovered');
  });

  test.for([
    ['the files of the last three weeks', 'store', /^fail: .*store/],
    ['a subdirectory with old files', 'notes', /^fail: .*uploads/],
    ['a hidden key file', 'settings', /^fail: .*key/],
    ['the rows, if the dump is of a fresh database', 'databases', /^fail: .*users/],
    ['the database, if the dump was loaded into another', 'databases', /^fail: .*shop_production/],
  ] as const)('lacks %s', ([, subject, outcome]) => {
    expect(outcomeOf(report, 'matches-production', subject)).toMatch(outcome);
  });

  test('names the column whose ids of letters have no files', () => {
    expect(firstOf('rows-find-files')).toMatchObject({
      result: 'fail',
      code: 'newest-referenced-files-missing',
      params: { column: 'media.name', missingFiles: 21, referencedFiles: 60 },
    });
  });

  test('advises the database that the application has created', () => {
    expect(firstOf('no-new-database')).toMatchObject({
      result: 'unproven',
      code: 'dump-loaded-into-unused-database',
      subject: 'db',
      params: { database: DATABASE, loadedInto: 'shop' },
      advice: expect.any(Array),
    });
  });

  test('does not excuse an empty or stale directory that has files in production', () => {
    expect(firstOf('places-have-data')).toMatchObject({
      result: 'unproven',
      code: 'restored-volume-empty',
      subject: 'notes/media',
    });
    expect(firstOf('folders-in-use')).toMatchObject({
      result: 'unproven',
      code: 'directory-gets-no-new-files',
      params: { directory: 'store' },
    });
  });

  test('fails for a damaged page beside a partial search index, although production has the same file', () => {
    expect(outcomeOf(report, 'matches-production', 'search')).toMatch(/^pass/);
    expect(firstOf('files-whole')).toMatchObject({
      result: 'fail',
      code: 'sqlite-files-damaged',
      subject: expect.stringMatching(/^search/),
      params: { damaged: 1, read: 1 },
    });
  });
});
