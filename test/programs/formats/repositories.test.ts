// What the reader of formats says about git repositories.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test, type TestContext } from 'vitest';
import { asZeros, brokenPaths, createFolder, firstHalf } from './folder.ts';

const BARE = 'git/a.git';

/** A work tree with loose objects, and a bare repository with a pack. */
async function withRepositories(context: TestContext, ...init: string[]) {
  const folder = await createFolder(context);
  const git = async (...args: string[]): Promise<string> =>
    (
      await execa('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
        cwd: folder.path,
      })
    ).stdout;
  await folder.write({ 'tree/noise': randomBytes(20_000).toString('hex') });
  await git('init', '--initial-branch=main', ...init, 'tree');
  await git('-C', 'tree', 'add', '.');
  await git('-C', 'tree', 'commit', '--message', 'first');
  await git('clone', '--bare', '--no-local', 'tree', BARE);
  await execa('chmod', ['-R', 'u+w', folder.path]);
  const packs = await readdir(join(folder.path, BARE, 'objects/pack'));
  const blob = await git('-C', 'tree', 'rev-parse', 'HEAD:noise');
  return {
    ...folder,
    git,
    pack: `${BARE}/objects/pack/${packs.find((name) => name.endsWith('.pack'))}`,
    blob: `tree/.git/objects/${blob.slice(0, 2)}/${blob.slice(2)}`,
    remove: (name: string) => rm(join(folder.path, name), { recursive: true }),
  };
}

type Repositories = Awaited<ReturnType<typeof withRepositories>>;

test.for(['sha1', 'sha256'])('counts a git folder with %s as one repository', async (hash, context) => {
  const { read, git } = await withRepositories(context, `--object-format=${hash}`);
  await git('init', '--bare', 'empty');
  expect((await read()).kinds).toEqual({
    repositories: { all: 3, read: 3, broken: 0, zeros: 0, folders: {} },
    'other files': { all: 1, read: 1, broken: 0, zeros: 0, folders: {} },
  });
});

const DAMAGES: Record<string, [(of: Repositories) => Promise<void>, string, RegExp]> = {
  'a cut pack': [({ change, pack }) => change(pack, firstHalf), BARE, /is cut/],
  'a hole in a pack': [({ change, pack }) => change(pack, (all) => all.fill(0, 999, 2000)), BARE, /git fsck/],
  'no pack': [({ remove, pack }) => remove(pack), BARE, /git fsck/],
  'no refs/': [({ remove }) => remove(`${BARE}/refs`), BARE, /has no refs/],
  'no objects/': [({ remove }) => remove(`${BARE}/objects`), BARE, /has no objects/],
  'no HEAD': [({ remove }) => remove(`${BARE}/HEAD`), BARE, /has no HEAD/],
  'a cut object': [({ change, blob }) => change(blob, firstHalf), 'tree/.git', /git fsck/],
  'a missing object': [({ remove, blob }) => remove(blob), 'tree/.git', /broken link/],
  'a branch of zeros': [({ change }) => change('tree/.git/refs/heads/main', asZeros), 'tree/.git', /fsck/],
};

test.for(Object.entries(DAMAGES))('finds a repository with %s', async ([, [damage, path, why]], context) => {
  const repositories = await withRepositories(context);
  await damage(repositories);
  const { examples } = await repositories.read();
  expect(examples).toMatchObject([{ kind: 'repositories', path }]);
  expect(examples[0]?.reason).toMatch(why);
});

test('finds a repository whose files are zeros', async (context) => {
  const { read, change, path } = await withRepositories(context);
  const { stdout } = await execa('find', [BARE, '-type', 'f'], { cwd: path });
  for (const name of stdout.split('\n')) await change(name, asZeros);
  const { repositories } = (await read()).kinds;
  expect(repositories).toEqual({ all: 2, read: 2, broken: 1, zeros: 1, folders: { git: 1 } });
});

test('accepts what production has, too: forks, shallow and partial clones, odd commits', async (context) => {
  const { read, git, write, path } = await withRepositories(context);
  await git('-C', 'tree', 'commit', '--allow-empty', '--message', 'second');
  await git('-C', 'tree', 'config', 'uploadpack.allowFilter', 'true');
  await git('clone', '--bare', '--no-local', '--depth=1', 'tree', 'shallow.git');
  await git('clone', '--bare', '--no-local', '--filter=blob:none', 'tree', 'partial.git');
  await git('clone', '--bare', '--shared', 'tree', 'fork.git');
  const tree = await git('-C', 'tree', 'rev-parse', 'HEAD^{tree}');
  await write({
    'fork.git/objects/info/alternates': '/where/the/application/has/it\n',
    'tree/.git/refs/remotes/origin/HEAD': 'ref: refs/remotes/origin/gone\n',
    odd: `tree ${tree}\nauthor nobody 1 +0000\ncommitter nobody 1 +0000\n\nold\n`,
  });
  const odd = await git('-C', 'tree', 'hash-object', '--literally', '-wt', 'commit', join(path, 'odd'));
  await write({ 'tree/.git/refs/heads/odd': `${odd}\n` });
  expect((await read()).kinds.repositories).toMatchObject({ all: 5, read: 5, broken: 0 });
});

test("does not read a repository's config, nor one with a pipe among its refs", async (context) => {
  const { read, git, write, path } = await withRepositories(context);
  await write({ monitor: `#!/bin/sh\ntouch ${path}/ran\n` });
  await chmod(join(path, 'monitor'), 0o755);
  await git('-C', 'tree', 'config', 'core.fsmonitor', join(path, 'monitor'));
  await git('-C', 'tree', 'config', 'fsck.unknownSetting', 'ends git');
  await execa('mkfifo', [join(path, BARE, 'refs/heads/pipe')]);
  expect((await read()).kinds.repositories).toMatchObject({ all: 2, read: 1, broken: 0 });
  expect(existsSync(join(path, 'ran'))).toBe(false);
});

test('sees a cut pack although git is too slow, and leaves the other repository unread', async (context) => {
  const { read, change, pack, write, path } = await withRepositories(context);
  await change(pack, firstHalf);
  await write({ 'tools/git': '#!/bin/sh\nwhile :; do :; done\n' });
  await chmod(join(path, 'tools/git'), 0o755);
  const found = await read({ seconds: 1 }, { PATH: `${path}/tools:${process.env['PATH']}` });
  expect(brokenPaths(found)).toEqual([BARE]);
  expect(found.kinds).toMatchObject({ repositories: { all: 2, read: 1 }, 'other files': { read: 2 } });
});
