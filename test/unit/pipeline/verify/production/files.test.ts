import { describe, expect, test } from 'vitest';
import type { FileEntry, Mount } from '../../../../../src/pipeline/verify/production/manifest/format.ts';
import type { Finding } from '../../../../../src/pipeline/verify/application/findings.ts';
import { compareFiles } from '../../../../../src/pipeline/verify/production/compare-files.ts';
import type { ComparedMount } from '../../../../../src/pipeline/verify/production/compare-mount.ts';
import { findExclusions } from '../../../../../src/pipeline/verify/production/exclusions.ts';
import { judgeMounts } from '../../../../../src/pipeline/verify/production/judge-mount.ts';
import { parentOf } from '../../../../../src/pipeline/verify/production/paths.ts';
import { PERSON } from '../../../../../src/terminal/audience.ts';

const DAY = 86_400;
const NOW = 1_800_000_000;
const LATER = NOW + 30;

/** Adds the directories, each with the time of its newest file. @param changed directories that changed after the manifest */
function tree(files: readonly FileEntry[], ...changed: string[]): FileEntry[] {
  const times = new Map(changed.map((path) => [path, LATER]));
  for (const [path, , mtime] of files)
    for (let below = path; below !== ''; below = parentOf(below))
      times.set(parentOf(below), Math.max(mtime, times.get(parentOf(below)) ?? 0));
  return [...[...times].map(([path, time]): FileEntry => [path, null, time]), ...files];
}

const series = (length: number, name: (index: number) => string): FileEntry[] =>
  Array.from({ length }, (_, index) => [name(index), 1000 + index, NOW - (index + 1) * DAY]);

const FILES: FileEntry[] = [
  ...series(40, (index) => `media/acme/${index}.jpg`),
  ...series(40, (index) => `media/globex/${index}.jpg`),
  ['signing.key', 60, NOW - 90 * DAY],
  ['settings.yml', 300, NOW - 90 * DAY],
];
const without = (pattern: RegExp, files = FILES) => files.filter(([path]) => !pattern.test(path));
const excluding = (pattern: RegExp, files = FILES) => without(pattern, tree(files));

interface Night {
  readonly had?: FileEntry[];
  readonly copiedAt?: number;
  readonly usual?: Record<string, string>;
  readonly startedAt?: string;
}

async function judge(
  restored: FileEntry[],
  { had = FILES, copiedAt, usual = {}, startedAt = '2027-01-15' }: Night = {},
) {
  const compared = await compareFiles({ entries: () => [tree(had)], listedAt: NOW, copiedAt }, restored);
  const mount = { ...compared, name: 'data', hashed: 0, entries: [{}], manifest: { startedAt }, mount: {} };
  const judged = judgeMounts([mount as unknown as ComparedMount], { usual, settle: (one: Finding) => one });
  const faults = judged.findings.filter(({ is }) => is === 'fault');
  return { ...judged, faults, things: faults.map(({ thing }) => thing) };
}

const edited = (name: string, bytes: number, mtime?: number): FileEntry[] =>
  tree(FILES).map((one) =>
    one[0].includes(name) && one[1] !== null ? [one[0], bytes, mtime ?? one[2]] : one,
  );

test.each([
  [
    'an excluded directory',
    excluding(/acme/),
    { code: 'production-directory-missing', params: { path: 'data/media/…', files: 40 } },
  ],
  [
    'an excluded directory in a busy one',
    tree(without(/acme/), 'media'),
    { code: 'production-directory-missing', params: { path: 'data/media/…' } },
  ],
  [
    'a single excluded file',
    excluding(/acme\/7\.jpg/),
    { code: 'production-files-missing', params: { path: 'data/media/…', files: 1 } },
  ],
  [
    'a key in a busy directory',
    tree(without(/key/), ''),
    { code: 'production-secret-file-missing', params: { path: 'data/signing.key' } },
  ],
  [
    'the only file of its kind in a busy directory',
    tree(without(/yml/), ''),
    { code: 'production-files-missing', params: { path: 'data/settings.yml', files: 1 } },
  ],
  [
    'a copy from three weeks ago',
    tree(FILES.filter(([, , time]) => time < NOW - 21 * DAY)),
    { code: 'files-older-than-production', params: { path: 'data/media', files: 42 } },
  ],
  [
    'an earlier key of the same size',
    edited('key', 60, NOW - 400 * DAY),
    { code: 'files-older-than-production' },
  ],
  [
    'an emptied file in a copy with new times',
    edited('settings', 0, LATER),
    { code: 'production-files-emptied', params: { files: 1 } },
  ],
  [
    'many files from the middle of a busy directory',
    tree(without(/acme\/2\d/), 'media/acme'),
    { code: 'production-files-missing', params: { files: 10 } },
  ],
  [
    'a truncated file',
    edited('acme/7.jpg', 10),
    { code: 'file-size-differs-from-production', params: { files: 1 } },
  ],
  [
    'many truncated files in a copy with new times',
    edited('acme', 10, LATER),
    { code: 'files-smaller-than-production', params: { files: 40 } },
  ],
  [
    'files one directory too deep',
    tree(FILES.map(([path, ...rest]) => [`data/${path}`, ...rest])),
    { code: 'production-directory-missing', params: { path: 'data/media' } },
  ],
])('%s is a loss', async (_, restored, fault) => {
  expect((await judge(restored)).faults[0]).toMatchObject(fault);
});

const BLOCKS = series(12, (index) => `01B${index}/chunks/000001`);
const THUMBNAILS = series(40, (index) => `thumbnails/${index % 10}/id/${index}`);
const indexFiles = (bytes: number, mtime: number) =>
  series(12, (index) => `index/${index}`).map(([path]): FileEntry => [path, bytes, mtime]);

describe('between the manifest and the backup', () => {
  test.each<[string, FileEntry[], Night?]>([
    ['nothing happens', tree(FILES)],
    ['two uploads are deleted', tree(without(/acme\/[12]\.jpg/), 'media/acme')],
    [
      'uploads are deleted with their directories of thumbnails',
      tree(without(/s\/[1-4]\//, THUMBNAILS), ...[1, 2, 3, 4].map((one) => `thumbnails/${one}`)),
      { had: THUMBNAILS },
    ],
    [
      'an index is rebuilt',
      tree([...FILES, ...indexFiles(50, LATER)]),
      { had: [...FILES, ...indexFiles(60, NOW - DAY)] },
    ],
    ['the oldest files expire', tree(without(/acme\/3\d/), 'media/acme')],
    [
      'a dump is rotated',
      tree([...FILES, ['keycloak-2.sql', 9, LATER]]),
      { had: [...FILES, ['keycloak-1.sql', 8, NOW - DAY]] },
    ],
    ['a file is edited', edited('settings', 10, LATER)],
    [
      'a directory is renamed',
      tree(
        FILES.map(([path, ...rest]) => [path.replace('acme', 'initech'), ...rest]),
        'media',
      ),
    ],
    [
      'blocks are compacted',
      tree([...BLOCKS.slice(5), ['01C0/chunks/000001', 6000, LATER]]),
      { had: BLOCKS },
    ],
    ['the service stops', tree(FILES, ''), { had: [...FILES, ['server.pid', 2, NOW - 9 * DAY]] }],
    [
      'a spool directory is emptied',
      tree(FILES, 'spool'),
      {
        had: [
          ...FILES,
          ...series(20, (index) => `spool/${index}`).map(([path]): FileEntry => [path, 9, NOW - 90]),
        ],
      },
    ],
    ['an upload ends', tree(FILES, 'tmp'), { had: [...FILES, ['tmp/part', 9, NOW - 2]] }],
    [
      'files arrive after an earlier job has archived the volume',
      tree(FILES),
      { had: [...FILES, ['new/a.pdf', 9, NOW - 600]], copiedAt: NOW - 7200 },
    ],
  ])('%s: no loss', async (_, restored, night) => {
    expect((await judge(restored, night)).findings.filter(({ is }) => is !== 'remark')).toEqual([]);
  });

  const SEGMENTS = series(40, (index) => `store/${index}.seg`);
  const ALBUMS = [
    ...series(200, (index) => `albums/all/${index}.jpg`),
    ...series(20, (index) => `albums/ann/${index}.jpg`),
  ];
  test.each<[string, FileEntry[], FileEntry[], object]>([
    [
      'a new file may replace them',
      [...FILES, ...SEGMENTS],
      tree([...FILES, ...SEGMENTS.slice(0, 2), ['store/new.seg', 20_000, LATER]]),
      { path: 'data/store', files: 38 },
    ],
    [
      'they were the oldest',
      ALBUMS,
      tree(ALBUMS.slice(0, 202), 'albums/ann'),
      { path: 'data/albums/…', files: 18 },
    ],
  ])('over half of a directory is missing: inconclusive, although %s', async (_, had, restored, params) => {
    const open = (await judge(restored, { had })).findings.filter(({ is }) => is !== 'remark');
    expect(open).toMatchObject([{ is: 'doubt', code: 'production-directory-mostly-missing', params }]);
  });

  test('most files of a kind are not deleted, however scattered they are', async () => {
    const had = series(10, (index) => `media/${index}/a.jpg`);
    const restored = tree(had.slice(0, 2), ...had.slice(2).map(([path]) => parentOf(path)));
    expect((await judge(restored, { had })).faults).not.toEqual([]);
  });

  test('a copy with new times is no evidence of deletions or edits', async () => {
    const copied = (files: FileEntry[]) =>
      tree(files).map(([path, bytes]): FileEntry => [path, bytes, LATER]);
    expect((await judge(copied(without(/s\/1\//, THUMBNAILS)), { had: THUMBNAILS })).faults).toHaveLength(1);
    expect((await judge(copied(indexFiles(50, 0)), { had: indexFiles(60, NOW - DAY) })).faults).toHaveLength(
      1,
    );
  });

  test('a file that the next manifest still lists was not deleted', async () => {
    const restored = tree(without(/acme\/1\.jpg/), 'media/acme');
    const { usual, findings } = await judge(restored);
    expect(findings).toMatchObject([{ is: 'remark' }]);
    expect((await judge(restored, { usual })).faults).toEqual([]);
    const second = await judge(restored, { usual, startedAt: '2027-01-16' });
    expect(second.faults).toHaveLength(1);
    expect((await judge(restored, { usual: second.usual, startedAt: '2027-01-16' })).faults).toHaveLength(1);
  });
});

describe('a top directory without files', () => {
  const faultsWith = async (restored: FileEntry[], name = 'spool') => {
    const entries = () => [[...tree(FILES), [name, null, NOW - 90 * DAY] as const]];
    const { differences } = await compareFiles({ entries, listedAt: NOW }, restored);
    return differences.map(({ cause, pattern }) => `${cause} ${pattern}`);
  };

  test('is a loss if the backup excludes it', async () => {
    expect(await faultsWith(tree(FILES))).toEqual(['directory spool']);
    expect(await faultsWith([...tree(FILES), ['spool', null, NOW - 90 * DAY]])).toEqual([]);
    expect(await faultsWith(tree(FILES), 'lost+found')).toEqual([]);
  });

  test('is no loss if production may have removed it, or the backup stores no directories', async () => {
    expect(await faultsWith(tree(FILES, ''))).toEqual([]);
    expect(await faultsWith(FILES)).toEqual([]);
  });
});

test('the files of many months have not expired in one run of a clean-up job', async () => {
  const had = series(200, (index) => `media/${index}.jpg`);
  expect((await judge(tree(had.slice(0, 180), 'media'), { had })).faults).toEqual([]);
  expect((await judge(tree(had.slice(0, 110), 'media'), { had })).faults).toHaveLength(1);
});

test('a missing configuration file at the top of a mount is named, and an upload there is not', async () => {
  const had = ['index.php', 'wp-config.php', 'anna.pdf', 'bob.pdf'].map((name): FileEntry => [
    name,
    9,
    NOW - DAY,
  ]);
  const faultsWithout = async (pattern: RegExp) => (await judge(excluding(pattern, had), { had })).faults;
  expect(await faultsWithout(/config/)).toMatchObject([
    { code: 'production-files-missing', params: { path: 'data/wp-config.php', files: 1 } },
  ]);
  expect(await faultsWithout(/anna/)).toMatchObject([
    { code: 'production-files-missing', params: { path: 'data/…', files: 1 } },
  ]);
});

test('only a terminal shows names below the top directories', async () => {
  const judged = await judge(excluding(/acme/));
  expect(JSON.stringify(judged)).not.toContain('acme');
  const { text = '' } = judged.faults[0] ?? {};
  expect(text).toContain('data/media/…');
  expect(PERSON.show(text)).toBe(text.replaceAll('data/media/…', 'data/media/acme'));
});

test('an exclusion keeps its name for `accept` as it spreads, and another directory has another name', async () => {
  const thingsWith = async (users: number, pattern: RegExp) => {
    const had = ['cache', 'files'].flatMap((name) =>
      series(users, (index) => `users/u${index}/${name}/a.png`),
    );
    return (await judge(excluding(pattern, had), { had })).things;
  };
  const first = await thingsWith(1, /cache/);
  expect(first).toHaveLength(1);
  expect(await thingsWith(30, /cache/)).toEqual(first);
  expect(await thingsWith(30, /files/)).not.toEqual(first);
});

test.each([
  [{ restore: { logs: { empty: 'logs' } } }, ['']],
  [{ restore: { web: { empty: 'stateless' } } }, ['']],
  [{ restore: { 'logs/old': { empty: 'rotated' } } }, ['old']],
  [{ restore: {}, unused: { '/var/lib/docker/volumes/shop_logs/_data': 'logs' } }, ['']],
  [{ restore: {}, unused: { '/backup/logs-*.tar.gz': 'logs' } }, ['']],
  [{ restore: { logs2: { empty: 'logs' } }, unused: { '/dumps/*': 'old', '/dumps/*.sql': 'old' } }, []],
])('%j excludes %j', (drill, paths) => {
  const mount = { kind: 'volume', source: 'shop_logs', uses: [{ project: 'shop' }] } as unknown as Mount;
  expect(findExclusions(drill, { mount, names: ['logs', 'shop_logs'], services: ['web'] })).toEqual(paths);
});

test('one of two small directories is a loss, even if its parent has changed', async () => {
  const had = ['invoices', 'contracts'].flatMap((name) => series(8, (index) => `files/${name}/${index}.pdf`));
  expect((await judge(tree(without(/invoices/, had), 'files'), { had })).faults).toHaveLength(1);
});
