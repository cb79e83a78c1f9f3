// Which mounted paths come with the project, as git and the backup show, and which are a question: live data of this machine never gets
// into the lab by a guess.
import { chmod, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { findOrigins } from '../../src/pipeline/locate/origins/find-origins.ts';
import { readCommitted } from '../../src/project/mounts/clone.ts';
import { readStack } from '../../src/project/compose/read-stack.ts';
import type { BackupDrillInput } from '../../src/project/drill-file/definition.ts';
import { listFiles } from '../../src/pipeline/deploy/host-files.ts';
import { findTargets, withFullPaths } from '../../src/project/drill-file/targets.ts';
import { storesOf } from '../../src/pipeline/locate/find-stored.ts';
import { MEND, WHY } from '../../src/pipeline/locate/origins/wording.ts';

let home = '';
/** The project; its name is no problem either. */
let project = '';
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-places-'));
  project = join(home, 'Müller & Söhne');
  await mkdir(project);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(home, { recursive: true });
});

async function write(files: Readonly<Record<string, string>>, folder = project): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), text);
  }
}

const git = (...args: string[]) =>
  execa('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], { cwd: project });

/** Commits all that is there, without what `ignored` names. */
async function commit(ignored = ''): Promise<void> {
  await write({ '.gitignore': ignored, 'shop.yml': '' });
  await git('init', '--quiet');
  await git('add', '--all');
  await git('commit', '--quiet', '--message', 'all');
}

/** @param mounts as in a compose file; `a: ` names another service than `web` */
async function look(
  mounts: readonly string[],
  {
    restore = {},
    folder = '.',
    from,
  }: Partial<Pick<BackupDrillInput, 'restore'>> & { folder?: string; from?: string } = {},
) {
  const services = Map.groupBy(mounts, (mount) => /^(\w+): /.exec(mount)?.[1] ?? 'web');
  const file = join(project, folder, 'shop.yml');
  const compose = [...services].map(([name, own]) => [
    name,
    { image: name, volumes: own.map((mount) => mount.replace(/^\w+: /, '')) },
  ]);
  await write({ [join(folder, 'shop.yml')]: JSON.stringify({ services: Object.fromEntries(compose) }) });
  const stacks = [await readStack('shop', [file], {})];
  const drill = withFullPaths(
    { restore, expect: [], ...(from !== undefined && { from: { directory: from } }) } as never,
    stacks,
  );
  const targets = findTargets(drill, stacks);
  const { missingEntries, ofProject, remarks } = await findOrigins({
    drill,
    stacks,
    leftOut: new Set<string>(),
    targets,
    withFetched: false,
    options: { base: project, rpo: undefined, open: storesOf(project) },
  });
  const files = (await Promise.all(ofProject.map(listFiles))).flat();
  return {
    /** Each question, with its most likely answer. */
    open: Object.fromEntries(
      missingEntries.map(({ target: { name, services, why }, line, mend }) => [
        name,
        { services, why, answer: line?.replace(/^.*?: (?=\{)/, '') ?? mend },
      ]),
    ),
    files: files.map(({ path }) => path.slice(project.length + 1)).sort(),
    all: files,
    remarks,
  };
}

/** A question about a path that only the service `web` mounts. */
const ofWeb = (answer: unknown, why?: string) => ({ services: ['web'], why, answer });

test('without git, what services only read comes along, and what one may write to is a question', async () => {
  await write({ 'web.conf': 'x', 'conf/a.conf': 'x', 'etc/keys.json': 'live', 'users.db': 'live' });
  const mounts = [
    './web.conf:/etc/web.conf:ro',
    './conf:/etc/web:ro',
    './etc:/etc/app',
    './users.db:/users.db',
  ];
  expect(await look(mounts)).toMatchObject({
    open: {
      './etc': ofWeb('{ files: TODO-path }'),
      './users.db': ofWeb('{ files: TODO-path }'),
    },
    files: ['conf/a.conf', 'web.conf'],
  });
  // Another service may write to the same folder, or to one that has it.
  expect(await look(['./conf:/etc/web:ro', 'admin: ./conf:/conf'])).toMatchObject({ files: [] });
  expect(await look(['./conf/a.conf:/a.conf:ro', 'admin: ./conf:/conf'])).toMatchObject({ files: [] });
});

test('a file that git has and that is unchanged comes along; a folder is a question even if git has all of it', async () => {
  await write({ 'web.conf': 'x', 'app.db': 'seed', 'conf/a.conf': 'x', 'uploads/.gitkeep': '' });
  await commit('uploads/*\n!.gitkeep\n');
  await write({ 'app.db': 'live', 'uploads/photo.jpg': 'live' });
  const mounts = ['./web.conf:/web.conf', './app.db:/app.db', './conf:/conf', './uploads:/uploads'];
  expect(await look(mounts)).toMatchObject({
    open: {
      './app.db': ofWeb('{ files: TODO-path }', WHY.changed),
      './conf': ofWeb('{ project: TODO-why }'),
      './uploads': ofWeb('{ files: TODO-path }', WHY.partlyInGit),
    },
    files: ['web.conf'],
  });
  // A fresh clone has only the placeholder: there is nothing to read.
  await rm(join(project, 'uploads/photo.jpg'));
  expect(await look(['./uploads:/uploads:ro'])).toMatchObject({
    open: { './uploads': ofWeb(expect.anything()) },
  });
  // Git was told not to look.
  await git('update-index', '--assume-unchanged', 'web.conf');
  expect(await look(['./web.conf:/web.conf'])).toMatchObject({ files: [] });
});

test('with the project, the lab gets what a fresh clone has, and an ignored file is a question of its own', async () => {
  await write({
    'conf/app.rb': 'committed',
    'conf/run.sh': 'x',
    'conf/gone': 'x',
    'conf/secrets.json': 'live',
  });
  await chmod(join(project, 'conf/run.sh'), 0o755);
  await symlink('/run/secrets/key', join(project, 'conf/key'));
  await commit('secrets.json\n');
  await write({ 'conf/app.rb': 'changed', 'conf/draft': 'x' });
  await rm(join(project, 'conf/gone'));
  const restore = { './conf': { project: 'settings' } };
  const { open, files, all } = await look(['./conf:/etc/app'], { restore });
  expect(open).toEqual({
    './conf/draft': ofWeb('{ files: TODO-path }', WHY.notInClone),
    './conf/secrets.json': ofWeb('{ files: TODO-path }', WHY.notInClone),
  });
  expect(files).toEqual(['conf/app.rb', 'conf/gone', 'conf/key', 'conf/run.sh']);
  const [app, , key, run] = all.toSorted((a, b) => (a.path < b.path ? -1 : 1));
  expect(String(await readCommitted(app?.otherIn ?? '', app?.from ?? ''))).toBe('committed');
  expect([key?.isLink, run?.mode]).toEqual([true, 0o755]);

  const answers = {
    './conf/draft': { empty: 'a draft' },
    './conf/secrets.json': { project: 'Ansible writes it' },
  };
  expect(await look(['./conf:/etc/app'], { restore: { ...restore, ...answers } })).toMatchObject({
    open: {},
    files: ['conf/app.rb', 'conf/gone', 'conf/key', 'conf/run.sh', 'conf/secrets.json'],
  });
});

test('what services only read is a question, too, if git ignores it', async () => {
  await write({ htpasswd: 'live', 'certs/key.pem': 'live', 'conf/a.conf': 'x', 'conf/htpasswd': 'live' });
  await commit('htpasswd\ncerts\n');
  const mounts = [
    './htpasswd:/htpasswd:ro',
    './certs:/certs:ro',
    './conf:/conf:ro',
    './missing.yml:/missing.yml:ro',
  ];
  expect(await look(mounts)).toMatchObject({
    open: {
      './htpasswd': ofWeb('{ files: TODO-path }', WHY.notInGit),
      './certs': ofWeb('{ files: TODO-path }', WHY.notInGit),
      './missing.yml': ofWeb('{ files: TODO-path }', WHY.absent),
      './conf/htpasswd': ofWeb('{ files: TODO-path }', WHY.notInClone),
    },
    files: ['conf/a.conf'],
  });
});

test('what the backup has is data, and its path is the most likely answer', async () => {
  await write({ 'users.db': 'seed', 'conf/a.conf': 'x', 'data/1': 'x' });
  await commit();
  const backup = join(home, 'backup');
  await write(
    { 'srv/shop/users.db': 'live', 'srv/shop/data/1': 'live', 'srv/shop/conf/a.conf': 'x' },
    backup,
  );
  const restore = { './data': { files: '/srv/shop/data' } };
  const mounts = ['./users.db:/users.db', './data:/data', './conf:/conf'];
  expect(await look(mounts, { restore, from: backup })).toMatchObject({
    open: {
      './users.db': ofWeb('{ files: /srv/shop/users.db }'),
      './conf': ofWeb('{ files: /srv/shop/conf }'),
    },
    files: [],
  });
  // No service changes it, and git has it: both are the same.
  expect(await look(['./data:/data', './conf:/conf:ro'], { restore, from: backup })).toMatchObject({
    open: {},
  });
});

test('a compose file in a subfolder mounts other folders of its repository', async () => {
  await write({ 'deploy/x': 'x', 'my conf/ä.conf': 'x', 'other/x': 'x' });
  await write({ 'deploy/shop.yml': '' });
  await commit();
  expect(await look(['../my conf:/conf:ro', '../other:/other'], { folder: 'deploy' })).toMatchObject({
    open: { '../other': ofWeb('{ project: TODO-why }') },
    files: ['my conf/ä.conf'],
  });
  const restore = { '../other': { project: 'settings' } };
  expect(await look(['../other:/other'], { folder: 'deploy', restore })).toMatchObject({
    files: ['other/x'],
  });
});

test('a link that leads out of the project brings nothing from there', async () => {
  await write({ 'media/film': 'live' }, home);
  await write({ 'conf/a.conf': 'x' });
  await symlink(join(home, 'media'), join(project, 'media'));
  await symlink('conf', join(project, 'current'));
  await commit();
  expect(await look(['./media:/media:ro', './current:/etc/web:ro'])).toMatchObject({
    open: { './media': ofWeb(expect.anything()) },
    files: ['current/a.conf'],
  });
});

test('says where git can’t tell what a fresh clone has', async () => {
  await write({ 'web.conf': 'x', 'app.conf': 'x' });
  await commit();
  const mounts = ['./web.conf:/web.conf:ro', './app.conf:/app.conf'];
  const unsure = (reason: RegExp) => ({
    open: { './app.conf': ofWeb('{ files: TODO-path }') },
    files: ['web.conf'],
    remarks: [expect.stringMatching(reason) as string],
  });
  vi.stubEnv('GIT_TEST_ASSUME_DIFFERENT_OWNER', '1');
  expect(await look(mounts)).toMatchObject(unsure(/belongs to another user/));
  vi.stubEnv('GIT_TEST_ASSUME_DIFFERENT_OWNER', '0');
  vi.stubEnv('PATH', '/nowhere');
  expect(await look(mounts)).toMatchObject(unsure(/no program "git"\)$/));
});

test('a submodule that is empty, and files that are locked, say how to get them', async () => {
  const theme = join(home, 'theme');
  await write({ 'theme.css': 'x' }, theme);
  for (const args of [
    ['init', '-q'],
    ['add', '.'],
    ['-c', 'user.name=a', '-c', 'user.email=a@b', 'commit', '-qm', 'x'],
  ])
    await execa('git', args, { cwd: theme });
  await write({
    'conf/key.pem': '\0GITCRYPT\0x',
    'conf/map.bin': 'version https://git-lfs.github.com/spec/v1\n',
  });
  await git('init', '--quiet');
  await git('-c', 'protocol.file.allow=always', 'submodule', '--quiet', 'add', theme, 'conf/theme');
  await commit();
  expect((await look(['./conf:/conf:ro'])).files).toContain('conf/theme/theme.css');
  await git('submodule', '--quiet', 'deinit', '--force', 'conf/theme');
  const { open, files } = await look(['./conf:/conf:ro']);
  expect(open).toEqual({
    './conf/theme': ofWeb(MEND.submodule, WHY.submodule),
    './conf/key.pem': ofWeb(
      'Run `git-crypt unlock` before the drill.',
      'the file is encrypted with git-crypt',
    ),
    './conf/map.bin': ofWeb(
      'Run `git lfs pull` before the drill, or check out with LFS.',
      'the file is only a Git LFS pointer',
    ),
  });
  expect(files).not.toContain('conf/theme/theme.css');
});

test('a project that nobody has committed is as without git', async () => {
  await write({ 'web.conf': 'x' });
  await git('init', '--quiet');
  expect(await look(['./web.conf:/web.conf:ro'])).toMatchObject({
    open: {},
    files: ['web.conf'],
    remarks: [],
  });
  expect(await readFile(join(project, 'web.conf'), 'utf8')).toBe('x');
});
