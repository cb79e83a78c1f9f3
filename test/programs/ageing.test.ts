// age.py on directories of this machine. The drills in test/failures/ age repositories and buckets.
import { lstat, mkdir, mkdtemp, readdir, readFile, readlink, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { age, type Tree } from '../../src/pipeline/backup/storage/ageing/age.ts';

const now = Math.floor(Date.now() / 1000);
const spell = async (form: string, daysAgo = 0): Promise<string> =>
  (await execa('date', ['-u', '-d', `@${now - daysAgo * 86_400}`, `+${form}`], { env: { LC_ALL: 'C' } }))
    .stdout;

async function storage(files: Readonly<Record<string, string>>) {
  const root = await mkdtemp(join(tmpdir(), 'swarm-drill-age-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const write = async (path: string, text: string): Promise<void> => {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  };
  for (const [path, text] of Object.entries(files)) await write(path, text);
  return {
    root,
    write,
    age: (days: number, tree: Partial<Tree> = {}, aged = [0]) =>
      age(
        async (script, { input, read } = {}) => {
          const { stdout } = await execa('sh', ['-ec', script], { cwd: root, input: input ?? '' });
          await read?.(Readable.from([stdout]));
        },
        { days, since: now, aged },
        { trees: [{ root: '.', ...tree }] },
      ),
    list: async () =>
      (await readdir(root, { recursive: true, withFileTypes: true }))
        .filter((one) => one.isFile())
        .map(({ parentPath, name }) => relative(root, join(parentPath, name)))
        .sort(),
  };
}

test.each([
  'shop-%F.sql',
  '%Y%m%d%H%M%S.tar',
  '%Y/%m/%d/shop.sql',
  '%F/shop_%d.%m.%Y_%H-%M.sql',
  '%m-%d-%Y.sql',
  '%y%m%d.sql',
  '%d%b%Y.sql',
  'daily/shop_%F.%A.sql',
  '%a.tar',
  'shop-%m%d.sql',
  '%s.dump',
])('%s gets the name and the time of an earlier night', async (form) => {
  const { root, age: pass, list } = await storage({ [await spell(form)]: 'x' });
  await pass(372);
  const name = await spell(form, 372);
  expect(await list()).toEqual([name]);
  expect(now - (await lstat(join(root, name))).mtimeMs / 1000).toBeCloseTo(372 * 86_400, -2);
});

test("today's backup takes the name that yesterday's gives up, and links follow", async () => {
  const [today = '', yesterday = '', before = ''] = await Promise.all(
    [0, 1, 2].map((days) => spell('%F', days)),
  );
  const { root, age: pass } = await storage({ [`${yesterday}/a`]: 'first', [`${today}/a`]: 'second' });
  await symlink(`/mnt/nas/${today}`, join(root, 'latest'));
  await pass(1, {}, [0, 1]);
  expect(await readFile(join(root, before, 'a'), 'utf8')).toBe('first');
  expect(await readFile(join(root, yesterday, 'a'), 'utf8')).toBe('second');
  expect(await readlink(join(root, 'latest'))).toBe(`/mnt/nas/${yesterday}`);
});

test("the application's files, other dates and a tool's catalogue keep their names", async () => {
  const today = await spell('%F');
  const names = [
    `marked/${today}.jpg`,
    'marked/.swarm-drill-marker-manager-1',
    `restored/2027/${today}.jpg`,
    'shop-2019-03-04.sql',
    `pgbackrest/${await spell('%Y%m%d-%H%M%SF')}/manifest`,
    `excluded/${today}`,
  ];
  const { age: pass, list } = await storage(Object.fromEntries(names.map((name) => [name, ''])));
  await pass(1, { data: ['rest*'], excluded: ['excluded'], has_catalogue: true });
  expect(await list()).toEqual(names.toSorted());
});

test('a name that stays moves with its directory', async () => {
  const name = await spell('shop-%F_%H%M.sql');
  const { age: pass, list } = await storage({ [`${await spell('%F')}/${name}`]: '' });
  await pass(1, { has_catalogue: true });
  expect(await list()).toEqual([`${await spell('%F', 1)}/${name}`]);
});

test('the number of a weekday changes, and that of a rotation stays', async () => {
  const day = await spell('%u');
  const { age: pass, list } = await storage({ [`a-${day}.sql`]: '', [`b-${day}.sql`]: '', 'b-9.sql': '' });
  await pass(1, { patterns: ['a-*.sql', 'b-*.sql'] });
  expect(await list()).toEqual([`a-${await spell('%u', 1)}.sql`, `b-${day}.sql`, 'b-9.sql']);
});

test('a file that records the date is named, and a log is not', async () => {
  const today = await spell('%F');
  const { age: pass } = await storage({ 'last-run': today, 'job.log': today, other: '2019-03-04' });
  expect((await pass(1)).stamps).toEqual([[0, 'last-run']]);
});
