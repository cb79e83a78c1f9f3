// zip and 7z files as archives, written by Info-ZIP, 7-Zip and Python.
import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openPackedDump } from '../../../src/databases/common/dump-in-tar.ts';
import { initDrill } from '../../../src/operations/init/init.ts';
import { unpackCommand } from '../../../src/pipeline/restore/unpack.ts';
import { openDecrypted } from '../../../src/sources/archives/decrypt.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { needs, skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const PASSWORD = 'tulip and lily';
const SEVEN = '$(command -v 7zz || command -v 7z) a -snl';
const DUMP = dumpOfShop();

describe('zip and 7z', needs('7-Zip', 'zip', 'python3'), () => {
  let home: string;
  const sh = async (script: string) =>
    (await execa('sh', ['-ec', script], { cwd: home, env: { PASSWORD, LC_ALL: 'C.UTF-8' } })).stdout;
  const pick = async (path: string, from: StoreSource = { directory: 'bk', env: 'env' }) =>
    pickItem(await openStore(from, { base: home }), path, { now: new Date() });
  const python = (lines: string) =>
    execa('python3', ['-c', `from zipfile import *\nwith ZipFile('bk/a.zip', 'w') as z:\n ${lines}`], {
      cwd: home,
    });

  async function expectUploads(path: string, from?: StoreSource): Promise<void> {
    const item = await pick(path, from);
    const [program = '', ...words] = unpackCommand(join(home, 'out'), await item.packed());
    await execa(program, words, { input: await item.open() });
    const list = (folder: string) =>
      sh(`cd ${folder}; find . -printf '%p %y %m %l\\n' -type f -exec md5sum {} + | sort`);
    expect(await list('out')).toBe(await list('uploads'));
  }

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'swarm-drill-zips-'));
    await sh(`mkdir -p bk out uploads/empty 'uploads/a = b'; echo "ZIP_PASSWORD='$PASSWORD'" >env; cd uploads
      : >nothing; echo 1 >'a = b/Größe *.txt'; echo 2 >run; chmod 750 run; ln -s run link; echo 3 >${'long'.repeat(50)}`);
    await writeFile(join(home, 'uploads/large.bin'), randomBytes(300_000));
    await writeFile(join(home, 'dump.sql'), DUMP);
  });
  afterEach(() => rm(home, { recursive: true }));

  const WITH_PASSWORD = [
    ['zip -ry -P "$PASSWORD"', 'zip'],
    [`${SEVEN} -mem=AES256 -p"$PASSWORD"`, 'zip'],
    [`${SEVEN} -mhe -p"$PASSWORD"`, '7z'],
  ] as const;
  const PLAIN = [
    ['zip -ry', 'zip'],
    [SEVEN, '7z'],
  ] as const;

  test.for([...PLAIN, ...WITH_PASSWORD])(
    'what `%s` writes as %s comes back as it was',
    async ([pack, ending]) => {
      await sh(`${pack} bk/shop-2026-01-02.${ending} uploads dump.sql`);
      await expectUploads(`/shop-*.${ending}/uploads`);
      expect(await text(await (await pick('/dump.sql', { archives: 'bk', env: 'env' })).open())).toBe(DUMP);
    },
  );

  test.for(WITH_PASSWORD)(
    'with `%s`, no password is a mistake, and a wrong one a finding',
    async ([pack, ending]) => {
      await sh(`${pack} bk/a.${ending} uploads; echo ZIP_PASSWORD=rose >env`);
      await expect(pick('/uploads', { archives: 'bk' })).rejects.toMatchObject({
        blame: 'usage',
        message: expect.stringContaining('is password-protected'),
      });
      await expect(pick(`/a.${ending}/uploads`)).rejects.toMatchObject({
        blame: 'finding',
        message: expect.stringContaining('the password is wrong'),
      });
    },
  );

  test.for(PLAIN)('with `%s`, a flipped bit and a missing end are findings', async ([pack, ending]) => {
    await sh(`${pack} bk/a.${ending} dump.sql uploads`);
    const whole = await readFile(join(home, `bk/a.${ending}`));
    for (const damaged of [
      whole.map((byte, at) => (at === 150_000 ? byte ^ 1 : byte)),
      whole.subarray(0, 150_000),
      whole.subarray(0, -30),
    ]) {
      await writeFile(join(home, `bk/a.${ending}`), damaged);
      await expect(pick(`/a.${ending}/dump.sql`)).rejects.toMatchObject({
        blame: 'finding',
        message: expect.stringContaining('is damaged or truncated'),
      });
    }
  });

  test('a zip with one dump is that dump, whatever it is called', async () => {
    await sh('zip - dump.sql | cat >bk/shop.bak');
    expect(
      await text((await openPackedDump(await openDecrypted(await pick('/shop.bak')), 'shop')).stream),
    ).toBe(DUMP);
  });

  test('one that is no file of this machine leaves no copy', async () => {
    await mkdir(join(home, 'cache'));
    vi.stubEnv('SWARM_DRILL_CACHE', join(home, 'cache'));
    await sh('zip -ry a.zip uploads; tar cf bk/all.tar a.zip');
    await expectUploads('/a.zip/uploads', { archives: 'bk' });
    await expect.poll(() => readdir(join(home, 'cache')), { timeout: 10_000 }).toEqual([]);
    vi.unstubAllEnvs();
  });

  test('one of Windows has its folders, and a comment is no entry', async () => {
    await python(
      String.raw`i = ZipInfo('uploads\\2026\\a.txt'); i.create_system = 0; i.comment = b'a\nPath = b'; z.writestr(i, 'x')`,
    );
    expect([...(await pick('/a.zip/uploads')).entries]).toContainEqual(
      expect.objectContaining({ path: '2026/a.txt', bytes: 1 }),
    );
  });

  test.for([
    "z.writestr('uploads/../../../dump.sql', 'x')",
    "i = ZipInfo('uploads/up'); i.external_attr = 0o120777 << 16; z.writestr(i, '../..'); z.writestr('uploads/up/dump.sql', 'x')",
  ])('a name that leads out is refused: %s', async (lines) => {
    await python(lines);
    await expect(pick('/a.zip/uploads')).rejects.toThrow(
      'has a path that could escape the extraction directory',
    );
    expect(await readFile(join(home, 'dump.sql'), 'utf8')).toBe(DUMP);
  });

  test('a newer zip beside the tars of a job is not its backup', async () => {
    await sh('tar cf bk/shop-2026-01-01.tar uploads; zip bk/shop-2026-01-02.zip dump.sql');
    expect((await pick('/uploads', { archives: 'bk' })).pointName).toBe('archive shop-2026-01-01.tar');
  });

  test('`init` finds the dump and the folder in a zip with a password', async () => {
    await sh(`${SEVEN} -p"$PASSWORD" bk/backup.20260102.zip uploads dump.sql`);
    const services = { db: { image: 'postgres:17' }, web: { image: 'web:1', volumes: ['uploads:/srv'] } };
    await writeFile(join(home, 'shop.yml'), JSON.stringify({ services, volumes: { uploads: {} } }));
    const { file } = await initDrill([join(home, 'shop.yml')], {
      project: home,
      from: join(home, 'bk'),
      env: join(home, 'env'),
    });
    expect(await readFile(file, 'utf8')).toMatch(
      /postgres: \/backup\.\*\.zip\/dump\.sql[^]*files: \/backup\.\*\.zip\/uploads/,
    );
  });
});
