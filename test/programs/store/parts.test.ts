// Some files of a backup come back from each kind of store, as they were, and the others are not read.
import { randomBytes } from 'node:crypto';
import { chmod, chown, link, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { FilesTarget } from '../../../src/project/drill-file/targets.ts';
import { compareListing, LIST } from '../../../src/pipeline/restore/files.ts';
import { findPart } from '../../../src/pipeline/locate/find-part.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import type { StoredItem } from '../../../src/sources/store.ts';
import { streamProgram } from '../../../src/support/program/command.ts';
import { initRestic } from '../../support/restic.ts';
import { serveBuckets } from './s3-server.ts';
import { createStage, restoreItem, type Stage } from './tools.ts';
import { needs } from '../../support/needs.ts';

const ODD = ['a [1]*?.jpg', '$HOME #1 ', '-rf', 'zwei\nZeilen', 'Grüße\\.jpg'].map((name) => `odd/${name}`);
const WANTED = [
  '2025/01/a.jpg',
  '2025/01/b.jpg',
  '2026/05/c.jpg',
  '2026/second-name.jpg',
  '2026/latest',
  ...ODD,
];
const OTHERS = ['2025/02/d.jpg', '2026/05/c.jpg.xmp', 'odd/a [1]xy.jpg', '2024/first-name.jpg'];

describe('parts', needs('restic', 'borg', 'rclone', 'GNU tar'), () => {
  let stage: Stage;
  const pick = async (source: StoreSource, path: string) =>
    pickItem(await openStore({ ...source, env: 'env' }, { base: stage.path }), path, { now: new Date() });
  const write = async (path: string, contents: string | Buffer = path) => {
    await mkdir(dirname(join(stage.path, path)), { recursive: true });
    await writeFile(join(stage.path, path), contents);
  };
  const restic = (repository: string, ...args: string[]) =>
    stage.run({ RESTIC_PASSWORD: 'a' }, 'restic', '--no-cache', '-r', repository, ...args);
  async function restore(item: StoredItem, byTool: boolean) {
    const volume = await mkdtemp(join(stage.path, 'volume-'));
    await restoreItem(item, volume, { byTool });
    const { differences } = await compareListing(streamProgram('find', [volume, ...LIST]), item.entries);
    const files = (await stage.run({}, 'find', volume, '!', '-type', 'd', '-printf', '%P\\0')).split('\0');
    return { volume, differences, files: files.filter(Boolean).sort() };
  }

  beforeAll(async () => {
    stage = await createStage();
    const photos = join(stage.path, 'srv/photos');
    for (const path of [...WANTED, ...OTHERS])
      if (!/second|latest/.test(path)) await write(`srv/photos/${path}`);
    await link(join(photos, '2024/first-name.jpg'), join(photos, '2026/second-name.jpg'));
    await symlink('05/c.jpg', join(photos, '2026/latest'));
    await writeFile(Buffer.concat([Buffer.from(`${photos}/odd/latin-`), Buffer.from([0xfc])]), 'latin');
    await chmod(join(photos, '2026'), 0o750);
    if (process.getuid?.() === 0)
      for (const path of ['2026', '2026/05/c.jpg']) await chown(join(photos, path), 33, 44);
    await write('env', 'RESTIC_PASSWORD=a\nAWS_ACCESS_KEY_ID=drill\nAWS_SECRET_ACCESS_KEY=b\n');
    await initRestic(join(stage.path, 'restic'), 'a');
    await restic('restic', 'backup', 'srv');
    const ofBorg = { BORG_BASE_DIR: join(stage.path, 'borg-home') };
    await stage.run(ofBorg, 'borg', 'init', '--encryption', 'none', 'borg');
    await stage.run(ofBorg, 'borg', 'create', 'borg::a', 'srv');
    await mkdir(join(stage.path, 'tars'));
    await stage.run({}, 'tar', '--sort=name', '-czf', 'tars/a.tar.gz', './srv');
  });
  afterAll(() => stage[Symbol.asyncDispose]());

  const SOURCES = [
    ['restic', { restic: 'restic' }, '/srv/photos'],
    ['borg', { borg: 'borg' }, '/srv/photos'],
    ['a folder', { directory: 'srv' }, '/photos'],
    ['an archive', { archives: 'tars' }, '/srv/photos'],
    ['a tar in a folder', { directory: 'tars' }, '/a.tar.gz/srv/photos'],
  ] as const;
  test.for(SOURCES.flatMap((one) => [true, false].map((byTool) => [...one, byTool] as const)))(
    '%s %j %s, by its tool: %s',
    async ([, source, path, byTool]) => {
      const { inParts, isSlow } = await pick(source, path);
      const latin = [...(inParts?.files ?? [])]
        .filter((one) => one.path.startsWith('odd/latin'))
        .map((one) => one.path);
      const { volume, differences, files } = await restore(
        inParts?.take(new Set([...WANTED, ...latin])) as StoredItem,
        byTool,
      );
      expect(differences).toEqual([]);
      // A tar has the contents under the first name.
      expect(files).toEqual(
        [...WANTED, 'odd/latin-\uFFFD', ...(isSlow ? ['2024/first-name.jpg'] : [])].sort(),
      );
      expect(await readFile(join(volume, '2026/second-name.jpg'), 'utf8')).toBe(
        'srv/photos/2024/first-name.jpg',
      );
    },
  );

  test.for([true, false])('a bucket is asked only for the part, by its tool: %s', async (byTool) => {
    for (const path of ['a/1.jpg', 'a/2.jpg', 'b/3 +.jpg']) await write(`s3/backup/photos/${path}`);
    await using server = await serveBuckets(join(stage.path, 's3'));
    const whole = await pick({ directory: `s3:${server.url}/backup` }, '/photos');
    const part = await restore(whole.inParts?.take(new Set(['a/2.jpg', 'b/3 +.jpg'])) as StoredItem, byTool);
    expect(part).toMatchObject({ differences: [], files: ['a/2.jpg', 'b/3 +.jpg'] });
    expect(server.requests.filter((one) => /1\.jpg|^(?!GET|HEAD)/.test(one))).toEqual([]);
    expect(await restore(whole, byTool)).toMatchObject({
      differences: [],
      files: ['a/1.jpg', 'a/2.jpg', 'b/3 +.jpg'],
    });
  });

  test('a pack of restic that is lost fails the part that needs it, and no other', async () => {
    await initRestic(join(stage.path, 'packs'), 'a');
    await write('two/old.jpg', randomBytes(9000));
    await restic('packs', 'backup', 'two');
    const index = await restic('packs', 'cat', 'index', await restic('packs', 'list', '--quiet', 'index'));
    const { packs } = JSON.parse(index) as { packs: { id: string; blobs: { type: string }[] }[] };
    await write('two/new.jpg', randomBytes(9000));
    await restic('packs', 'backup', 'two');
    for (const { id, blobs } of packs)
      if (blobs[0]?.type === 'data') await rm(join(stage.path, 'packs/data', id.slice(0, 2), id));
    const { inParts } = await pick({ restic: 'packs' }, '/two');
    const take = (path: string) => restore(inParts?.take(new Set([path])) as StoredItem, true);
    expect(await take('new.jpg')).toMatchObject({ differences: [], files: ['new.jpg'] });
    await expect(take('old.jpg')).rejects.toMatchObject({ blame: 'finding' });
  });

  const find = async (folder: string, always: string[] = []) =>
    findPart(
      { name: 'data', part: { size: { bytes: 20 }, always } } as unknown as FilesTarget,
      await pick({ directory: '.' }, folder),
      { file: undefined, isKept: false },
    );

  test('SQLite and what `always` names are in each part, also an empty folder', async () => {
    for (const path of ['a.jpg', 'b.jpg', 'z/app.sqlite3', 'z/app.sqlite3-wal', 'z/Thumbs.db', 'y/.marker'])
      await write(`app/${path}`, 'x'.repeat(20));
    await mkdir(join(stage.path, 'app/tmp'));
    const { item } = (await find('/app', ['*/.marker', './tmp/'])) ?? {};
    expect([...(item?.entries ?? [])].map(({ path }) => path)).toEqual([
      'a.jpg',
      'tmp',
      'y',
      'y/.marker',
      'z',
      'z/app.sqlite3',
      'z/app.sqlite3-wal',
    ]);
    await expect(find('/app', ['config'])).rejects.toThrow(
      'the backup does not contain the path "config", which is listed in `always`',
    );
  });

  test('the files of a database server are refused, and so is a tar without its slash', async () => {
    await write('server/pg/PG_VERSION');
    await expect(find('/server')).rejects.toThrow('contains the data files of a database server');
    await expect(find('/tars/a.tar.gz')).rejects.toThrow('is one file');
  });
});
