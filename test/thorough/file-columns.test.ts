// Which columns name files, and which missing files are a finding: with a real SQLite file, read by the program that reads it in the lab.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { sqliteSource } from '../../src/databases/sqlite/row-source.ts';
import { FileNames } from '../../src/pipeline/verify/application/rows/file-names.ts';
import { findNewestRecord } from '../../src/pipeline/verify/application/rows/newest-record.ts';
import { compareRows } from '../../src/pipeline/verify/application/rows/rows-find-files.ts';
import { folderCollector } from '../../src/pipeline/verify/application/survey.ts';
import { sha256 } from '../../src/support/sha256.ts';
import { openNights } from '../support/past.ts';
import { shownDirectory } from '../../src/support/redaction/directory-name.ts';

const folder = mkdtempSync(join(tmpdir(), 'rows-'));
afterAll(() => rmSync(folder, { recursive: true }));

const HOUR = 3_600_000;
const BACKUP = Date.UTC(2026, 11, 20, 3);
/** Row 1 to 40 came one a day, the last one five hours before the backup. */
const timeOf = (row: number): number => BACKUP - 5 * HOUR - (40 - row) * 24 * HOUR;
const rows = (last: number, first = 1): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
const iso = (time: number): string => new Date(time).toISOString();

type Tables = Readonly<Record<string, readonly Readonly<Record<string, string | number | null>>[]>>;
interface Backup {
  readonly tables: Tables;
  /** Time by path; a path with a slash at its end is a folder. */
  readonly files: Readonly<Record<string, number | undefined>>;
  readonly copiedAt?: number;
}

const FILL = `
import json, sqlite3, sys
db = sqlite3.connect(sys.argv[1])
for table, rows in json.load(sys.stdin).items():
    columns = ", ".join(f'"{name}" {"INTEGER" if isinstance(value, int) else "TEXT"}' for name, value in rows[0].items())
    db.execute(f'CREATE TABLE "{table}" ({columns})')
    db.executemany(f'INSERT INTO "{table}" VALUES ({",".join("?" * len(rows[0]))})', [list(row.values()) for row in rows])
db.commit()`;

let made = 0;
async function sourceWith(tables: Tables) {
  const path = join(folder, `${made++} #?.db`);
  await execa('python3', ['-c', FILL, path], { input: JSON.stringify(tables) });
  return sqliteSource(path, async ([program = '', ...args], input, read) => {
    const running = execa(program, args, { input, buffer: false });
    await Promise.all([read(running.stdout), running]);
  });
}

async function drill(
  { tables, files, copiedAt = BACKUP }: Backup,
  nights?: Awaited<ReturnType<typeof openNights>>,
) {
  const source = await sourceWith(tables);
  const names = new FileNames();
  const collector = folderCollector({ name: 'data', entry: 'data', copiedAt: new Date(copiedAt) });
  for (const [name, changedAt] of Object.entries(files)) {
    const isFolder = name.endsWith('/');
    collector.add({
      path: name.replace(/\/$/, ''),
      type: isFolder ? 'directory' : 'file',
      bytes: 1,
      changedAt,
    });
    if (!isFolder) names.add(name, { changedAt, copiedAt });
  }
  const survey = { names, folders: [collector.surveyed()] };
  return (nights ?? (await openNights())).night((past) =>
    compareRows([source], survey, { backupAt: BACKUP, allowed: 26 * HOUR }, past),
  );
}

const scans = (all: readonly number[]): Tables => ({
  scan: all.map((id) => ({ id, path: `scans/${id}.pdf`, created_at: iso(timeOf(id)) })),
});
const filesOf = (all: readonly number[], name = (id: number) => `scans/${id}.pdf`) =>
  Object.fromEntries(all.map((id) => [name(id), timeOf(id)]));
const without = (...ids: number[]): number[] => rows(40).filter((id) => !ids.includes(id));

const passes = (detail: unknown) => ({ result: 'pass', detail, reasons: [] });
const findsAll = (files: number) => passes(expect.stringMatching(`^${files} of ${files} `));
const finds = (result: string, code: string, params: object = {}) => ({
  result,
  reasons: [{ code, params }],
});
const lacksNewest = (missingFiles: number, referencedFiles: number, more: object = {}) =>
  finds('fail', 'newest-referenced-files-missing', { missingFiles, referencedFiles, ...more });
const hasGaps = (result: string, missingFiles: number, referencedFiles: number, more: object = {}) =>
  finds(result, 'referenced-files-missing', { column: 'scan.path', missingFiles, referencedFiles, ...more });

const letters = (id: number, length: number): string =>
  sha256(`${id}`)
    .slice(0, length)
    .replaceAll(/\d/g, (digit) => 'GhIjKlMnOp'.charAt(Number(digit)));

describe.each<[string, (id: number) => string, (id: number) => string]>([
  ['a path', (id) => `2026/${id}.jpg`, (id) => `uploads/2026/${id}.jpg`],
  ['a path with the mounted folder in front', (id) => `/var/www/uploads/${id}.jpg`, (id) => `${id}.jpg`],
  ['a path of Windows', (id) => `scans\\${id}.pdf`, (id) => `scans/${id}.pdf`],
  ['a name with spaces', (id) => `Offer no. ${id} (final).pdf`, (id) => `docs/Offer no. ${id} (final).pdf`],
  [
    'an address',
    (id) => `https://shop.example/m/Gr%C3%BC%C3%9Fe%20${id}.jpg?v=2`,
    (id) => `m/Grüße ${id}.jpg`.normalize('NFD'),
  ],
  ['an id', (id) => sha256(`${id}`), (id) => `a/b/${sha256(`${id}`)}`],
  [
    'an id that gets an ending',
    (id) => sha256(`${id}`).slice(0, 32),
    (id) => `${sha256(`${id}`).slice(0, 32)}.tar.gz`,
  ],
  [
    'a hash that is cut into folders',
    (id) => sha256(`${id}`),
    (id) => `lfs/${sha256(`${id}`).replace(/(..)(..)/, '$1/$2/')}`,
  ],
  [
    'letters that are split into directories',
    (id) => letters(id, 24),
    (id) => `m/${letters(id, 24).replace(/(..)(..)/, '$1/$2/')}`,
  ],
  [
    'short keys of any length',
    (id) => letters(id, 6 + (id % 12)),
    (id) => `${letters(id, 6 + (id % 12))}.bin`,
  ],
  ['titles', (id) => `Minutes (week ${id})`, (id) => `notes/Minutes (week ${id}).md`],
  ['scattered numbers', (id) => `${id * 7919}`, (id) => `store/${id * 7919}`],
  ['the same name in many folders', (id) => `post/${id}/cover.jpg`, (id) => `post/${id}/cover.jpg`],
])('a column with %s', (_, value, file) => {
  const tables = {
    upload: rows(40).map((id) => ({ id, place: value(id), created_unix: timeOf(id) / 1000 })),
  };

  test('finds its files', async () => {
    expect(await drill({ tables, files: filesOf(rows(40), file) })).toEqual(
      passes('40 of 40 files that rows refer to exist: upload.place'),
    );
  });

  test('fails with files that are three weeks older than the rows', async () => {
    expect(await drill({ tables, files: filesOf(rows(19), file) })).toMatchObject(
      lacksNewest(21, 40, { column: 'upload.place', filesUntil: '2026-11-28', rowsUntil: '2026-12-19' }),
    );
  });
});

test('finds the paths in a column of all kinds of settings, without a time', async () => {
  const meta = rows(40).flatMap((id) => [
    `2026/11/${id}.jpg`,
    'a:2:{s:5:"width";i:8;}',
    'closed',
    `anna${id}@shop.example`,
  ]);
  const tables = { postmeta: meta.map((meta_value, meta_id) => ({ meta_id, meta_value })) };
  const name = (id: number) => `uploads/2026/11/${id}.jpg`;
  expect(await drill({ tables, files: filesOf(rows(40), name) })).toEqual(findsAll(40));
  expect(await drill({ tables, files: filesOf(rows(19), name) })).toMatchObject(lacksNewest(21, 40));
});

test('fails if the old files were copied without their times', async () => {
  const files = Object.fromEntries(rows(19).map((id) => [`scans/${id}.pdf`, BACKUP]));
  expect(await drill({ tables: scans(rows(40)), files })).toMatchObject(lacksNewest(21, 40));
});

describe('rows that were written after the files were copied', () => {
  const late = [1, 2, 3].map((id) => ({
    id: 40 + id,
    path: `scans/late-${id}.pdf`,
    created_at: iso(BACKUP - id * 60_000),
  }));
  const backup = (last: number) => ({
    tables: { scan: [...(scans(rows(last))['scan'] ?? []), ...late] },
    files: filesOf(rows(last)),
  });

  test("don't count, also after a quiet week", async () => {
    expect(await drill({ ...backup(40), copiedAt: BACKUP - HOUR })).toEqual(findsAll(40));
    expect(await drill({ ...backup(30), copiedAt: BACKUP - HOUR })).toEqual(findsAll(30));
  });

  test("don't count if the job stored the files only hours after it had collected them", async () => {
    expect(await drill(backup(40))).toEqual(findsAll(40));
  });

  test('count if the copy is older than the RPO allows', async () => {
    expect(await drill({ ...backup(30), copiedAt: timeOf(30) })).toMatchObject(lacksNewest(3, 33));
  });
});

test('counts old gaps, and fails each night from when there are more, until somebody accepts them', async () => {
  const nights = await openNights();
  const night = (...gaps: number[]) =>
    drill({ tables: scans(rows(40)), files: filesOf(without(...gaps)) }, nights);
  const first = await night(3, 9);
  expect(first).toMatchObject(hasGaps('pass', 2, 40));
  expect(first.reasons[0]?.params).not.toHaveProperty('earlier');
  const more = hasGaps('fail', 7, 40, { earlier: { missingFiles: 2, referencedFiles: 40 } });
  expect(await night(3, 9, ...rows(15, 11))).toMatchObject(more);
  expect(await night(3, 9, ...rows(15, 11))).toMatchObject(more);
  await nights.accept('a disk broke');
  expect(await night(3, 9, ...rows(15, 11))).toMatchObject(
    hasGaps('pass', 7, 40, { acceptedBecause: 'a disk broke' }),
  );
  expect(await night(3, 9, ...rows(20, 11))).toMatchObject(hasGaps('fail', 12, 40));
  expect(readFileSync(nights.file, 'utf8')).not.toContain('scans');
});

test('knows a column from the night before when none of its files came back', async () => {
  const nights = await openNights();
  await drill({ tables: scans(rows(40)), files: filesOf(rows(40)) }, nights);
  expect(await drill({ tables: scans(rows(40)), files: { 'app.log': BACKUP } }, nights)).toMatchObject(
    lacksNewest(40, 40),
  );
});

test('misses the newest files of a table that is ordered by name', async () => {
  const byName = rows(40).toSorted((a, b) => sha256(`${a}`).localeCompare(sha256(`${b}`)));
  expect(await drill({ tables: scans(byName), files: filesOf(rows(12)) })).toMatchObject(
    lacksNewest(28, 40, { column: 'scan.path' }),
  );
});

test('takes no row for a loss that is marked as deleted, or only mentions the file of another table', async () => {
  const marked = rows(40).map((id) => ({
    id,
    path: `scans/${id}.pdf`,
    deleted_at: id > 30 ? iso(BACKUP) : null,
  }));
  expect(await drill({ tables: { scan: marked }, files: filesOf(rows(30)) })).toEqual(findsAll(30));
  const log = rows(40).map((id) => ({ id, title: `${id}.pdf`, timestamp: iso(timeOf(id)) }));
  expect(await drill({ tables: { ...scans(rows(30)), log }, files: filesOf(rows(30)) })).toEqual(
    passes('30 of 30 files that rows refer to exist: scan.path'),
  );
});

test('takes neither commits nor names that a few files have by chance for files', async () => {
  const commit = (id: number) => sha256(`${id}`).slice(0, 40);
  const tables = { branch: rows(40).map((id) => ({ commit_id: commit(id), upload_name: `${id}.png` })) };
  const files = {
    ...filesOf(rows(20), (id) => `a.git/objects/${commit(id).replace(/../, '$&/')}`),
    ...filesOf([1, 9, 18, 27, 36], (id) => `icons/${id}.png`),
  };
  expect(await drill({ tables, files })).toMatchObject(
    finds('open', 'no-file-references', { minimumFiles: 5, searchedColumns: 2 }),
  );
});

test('ignores counters, branches and a few words that match files by chance', async () => {
  const tables = {
    task: rows(40).map((id) => ({ position: `${id}`, branch: `fix-${id}`, word: letters(id, 6) })),
  };
  const files = {
    ...filesOf(rows(25)),
    ...filesOf(rows(25), (id) => `a.git/refs/heads/fix-${id}`),
    ...filesOf(rows(8), (id) => `icons/${letters(id, 6)}.svg`),
  };
  expect(await drill({ tables, files })).toMatchObject(finds('open', 'no-file-references'));
});

test('fails for a column in which only some rows have a file only if chance is no explanation', async () => {
  const half = rows(36).filter((id) => id % 3 !== 0);
  expect(await drill({ tables: scans(rows(39)), files: filesOf(half) })).toMatchObject(
    hasGaps('pass', 15, 39),
  );
});

describe('rows of which no file came back', () => {
  const attachment = rows(10).map((id) => ({ uuid: sha256(`${id}`), size: 5 }));
  const others = { 'conf/': undefined, 'conf/app.ini': BACKUP, 'tmp/': undefined };

  test('are not proven beside an empty folder of their name', async () => {
    expect(
      await drill({
        tables: { attachment },
        files: { ...others, 'app/': undefined, 'app/x': BACKUP, 'app/attachments/': undefined },
      }),
    ).toMatchObject(
      finds('unproven', 'referenced-directory-empty', {
        column: 'attachment.uuid',
        directory: 'data/app',
        isBelow: true,
      }),
    );
  });

  test('are not proven beside any empty folder at the top if they name pictures', async () => {
    const tables = { post: rows(10).map((id) => ({ cover: `${id}.jpg` })) };
    expect(
      await drill({ tables, files: { 'conf/': undefined, 'conf/a': BACKUP, 'bilder/': undefined } }),
    ).toMatchObject(
      finds('unproven', 'referenced-directory-empty', {
        column: 'post.cover',
        directory: `data/${shownDirectory('bilder')}`,
      }),
    );
  });

  test('are nothing if they are sessions, migrations or links to other sites', async () => {
    const session = rows(10).map((id) => ({ key: sha256(`${id}`) }));
    const migration = rows(10).map((id) => ({
      script: `V${id}__more.sql`,
      link: `https://cdn.example/${id}.jpg`,
    }));
    expect(
      await drill({ tables: { session, migration }, files: { ...others, 'sessions/': undefined } }),
    ).toMatchObject(finds('open', 'no-file-references'));
  });
});

test('the newest record is no expiry date, and no row that the restored application has added', async () => {
  const source = await sourceWith({
    orders: [
      ...rows(40).map((id) => ({ id, created_unix: timeOf(id) / 1000 })),
      { id: 41, created_unix: BACKUP / 1000 + 60 },
    ],
    notes: rows(30).map((id) => ({ text: 'a', created_at: iso(timeOf(id)) })),
    sessions: [BACKUP - HOUR, Date.now() + 48 * HOUR].map((time, id) => ({ id, expires_at: iso(time) })),
  });
  expect(await findNewestRecord(source, {}, BACKUP)).toEqual({
    column: 'orders.created_unix',
    at: timeOf(40),
  });
});
