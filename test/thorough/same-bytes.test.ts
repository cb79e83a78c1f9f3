// One tree through every route of `fill`, with real tools and without an engine: it arrives as it was, or the restore names what differs.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { type StoredTarget, withRecord } from '../../src/pipeline/locate/find-stored.ts';
import { toolCommand } from '../../src/pipeline/restore/unpack.ts';
import { cacheOf, endStoreCache } from '../../src/sources/cache.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { openStore } from '../../src/sources/open.ts';
import { pickItem } from '../../src/sources/pick.ts';
import type { StoredItem } from '../../src/sources/store.ts';
import { createStage, restoreItem } from '../programs/store/tools.ts';
import { folderOf } from '../support/conda-forge.ts';
import { needs } from '../support/needs.ts';

const stage = await createStage();
const home = stage.path;
const data = join(home, 'data');
afterAll(() => stage[Symbol.asyncDispose]());
afterEach(() => {
  vi.unstubAllEnvs();
  endStoreCache();
});

const run = (script: string): Promise<string> =>
  stage.run({ PATH: `${process.env['PATH']}:/usr/sbin` }, 'bash', '-ec', script);

// `wide` has a tree of several pieces, and `outside` is another name of a file that has only one in `data`.
const SEED = String.raw`
printf 'RESTIC_PASSWORD=made-up\nBORG_PASSPHRASE=made-up\n' >test.env
long=$(printf 'long%.0s' {1..40})
mkdir -p data/{a,b,empty,wide,$long/$long} plain; cd data
head -c 300000 /dev/urandom >a/film; cp a/film a/copy; ln a/film b/film; ln a/film $long/$long/film
touch a/nothing; ln a/nothing b/nothing; echo alone >alone; ln alone ../outside
echo 1 >$'a/\xfe'; echo 2 >$'a/\xff'; ln $'a/\xfe' $'b/"ü\\\n\xc2\xad😀'; ln $'a/\xff' $'b/\xff'
(cd wide; for name in {1..2000}; do echo $name >$name; done; setfattr -n user.note -v 1 *); ln wide/1 wide/last
echo end | dd of=disk.img bs=1M seek=16 status=none
ln -s /etc/hostname link; mkfifo pipe b/pipe; mknod null c 1 3; mknod b/disk b 259 70000
chown -hR 3000000:34 .; chmod 2750 .; chmod 4711 a/film
setfattr -n user.note -v 0xff000a . a/film; setcap cap_net_bind_service+ep alone
setfacl -m u:1234:rw,g:77:r . a a/copy b/pipe; setfacl -m d:u:1234:rx . a
find . -exec touch -h -d @1700000000 {} +
echo text >../plain/file; head -c 1M /dev/urandom >../plain/large`;

const DESCRIBE = String.raw`
import hashlib, json, os, stat, sys
os.chdir(sys.argv[1])
paths = sorted([b'.'] + [os.path.join(top, name) for top, a, b in os.walk(b'.') for name in a + b])
first, tree = {}, {'files': {}, 'attributes': {}, 'holes': []}
for path in paths:
    found, name = os.lstat(path), repr(path)
    content = hashlib.sha256(open(path, 'rb').read()).hexdigest() if stat.S_ISREG(found.st_mode) else found.st_rdev
    tree['files'][name] = [found.st_mode, found.st_uid, found.st_gid, found.st_mtime, content, first.setdefault(found.st_ino, name)]
    for key in os.listxattr(path, follow_symlinks=False):
        if key != 'security.selinux': tree['attributes'][f'{name} {key}'] = os.getxattr(path, key).hex()
    if found.st_blocks * 512 + 2**23 < found.st_size: tree['holes'].append(name)
print(json.dumps(tree))`;

type Tree = Readonly<Record<'files' | 'attributes' | 'holes', object>>;
const describeTree = async (directory: string): Promise<Tree> =>
  JSON.parse(await stage.run({}, 'python3', '-c', DESCRIBE, directory)) as Tree;

const ROUTES = {
  local: (item, volume) => restoreItem(item, volume, { byTool: true }),
  tar: (item, volume) => restoreItem(item, volume),
  /** The container's command, with the paths of this machine. */
  async container(item, volume) {
    const isRestored = await item.restoreBy?.(async ({ argv, store, secret }) => {
      const here = argv.map((word) =>
        word.replace('=/tmp/', `=${volume}-`).replace(/=\/store$/, `=${store}`),
      );
      const [program = '', ...args] = toolCommand(volume, await item.packed(), here);
      const running = execa(program, args, { stdout: 'ignore', stderr: 'ignore' });
      running.stdin.write(`${secret}\0`);
      await running;
      return true;
    });
    expect(isRestored).toBe(true);
  },
} satisfies Record<string, (item: StoredItem, volume: string) => Promise<void>>;
type Route = keyof typeof ROUTES;

async function find(from: StoreSource, path: string): Promise<StoredTarget> {
  const store = await openStore({ ...from, env: 'test.env' }, { base: home });
  const item = await pickItem(store, path, { now: new Date() });
  return { store, item, target: { kind: 'files', name: 'data' } } as StoredTarget;
}

async function restore(
  found: StoredTarget,
  route: Route,
): Promise<{ tree: Tree; warnings: readonly string[] }> {
  const volume = await mkdtemp(join(home, 'volume-'));
  const warnings: string[] = [];
  const { item } = withRecord(found, (artifact) => void warnings.push(...(artifact.warnings ?? [])));
  await ROUTES[route](item, volume);
  return { tree: await describeTree(volume), warnings: warnings.filter((one) => !item.doubts.includes(one)) };
}

/** @param lost by route: what differs, and has to be named */
async function expectRoutes(found: StoredTarget, lost: Partial<Record<Route, Partial<Tree>>>): Promise<void> {
  const original = await describeTree(data);
  expect(original.holes).toHaveLength(1);
  for (const [route, differences] of Object.entries(lost)) {
    const { tree, warnings } = await restore(found, route as Route);
    expect(tree, route).toEqual({ ...original, ...differences });
    expect(warnings.length > 0, route).toBe(Object.keys(differences).length > 0);
    if (differences.holes) expect(warnings, route).toEqual([expect.stringContaining('sparse files')]);
    if (differences.attributes) expect(warnings[0], route).toContain('ACLs, extended attributes');
  }
}

const restic = (repository: string, ...options: string[]): Promise<string> =>
  run(`set -a; . ./test.env; restic="restic --no-cache -r ${repository}"
    $restic init ${options.join(' ')}; $restic backup ${data} ${home}/plain`);

describe('one tree', needs('GNU tar', 'root', 'attributes', 'bash', 'python3', 'restic', 'borg'), () => {
  beforeAll(async () => {
    await run(SEED);
    await restic('restic');
  });

  test('from restic loses only holes, in a tar and before restic 0.15', async () => {
    const hasSparse = (await run('restic restore --help')).includes('--sparse');
    const local = hasSparse ? {} : { holes: [] };
    await expectRoutes(await find({ restic: 'restic' }, data), { local, tar: { holes: [] } });
  });

  test('from restic 0.18, without compression, loses only holes in a tar', async (context) => {
    vi.stubEnv('PATH', `${await folderOf(context, 'restic', '0.18')}${delimiter}${process.env['PATH']}`);
    await restic('restic-1', '--repository-version=1');
    await expectRoutes(await find({ restic: 'restic-1' }, data), {
      local: {},
      container: {},
      tar: { holes: [] },
    });
  });

  test('from borg loses holes and attributes, but only in a tar', async () => {
    await run(`set -a; . ./test.env; BORG_BASE_DIR=$PWD/borg-home
      borg init -e repokey borg; borg create borg::one ${data}`);
    const tar = { holes: [], attributes: {} };
    const found = await find({ borg: 'borg' }, data);
    await expectRoutes(found, { local: {}, container: {}, tar });
  });

  test('from a tar loses nothing', async () => {
    await run(`mkdir archives; tar -cSf archives/data.tar --xattrs --acls --numeric-owner data`);
    await expectRoutes(await find({ archives: 'archives' }, '/data'), { local: {}, tar: {} });
  });

  test('from a directory loses nothing', async () => {
    await expectRoutes(await find({ directory: '.' }, '/data'), { local: {}, tar: {} });
  });

  test('restic names no loss for a backup that has nothing to lose', async () => {
    const found = await find({ restic: 'restic' }, join(home, 'plain'));
    for (const route of ['local', 'tar'] as const) expect((await restore(found, route)).warnings).toEqual([]);
  });

  test('restic still restores the files if its cache lacks the trees, and says what may be missing', async () => {
    const found = await find({ restic: 'restic' }, join(home, 'plain'));
    // restic goes on without a cache if it can't create one.
    const cache = await cacheOf(join(home, 'restic'));
    await rm(cache, { recursive: true });
    await writeFile(cache, '');
    const { tree, warnings } = await restore(found, 'tar');
    expect(Object.keys(tree.files)).toHaveLength(3);
    expect(warnings).toEqual([expect.stringContaining('if the backup has hard links')]);
  });

  test('restic names the attributes that tar does not set', async () => {
    await run(`set -a; . ./test.env; mkdir trusted; touch trusted/file; setfattr -n trusted.note -v 1 trusted/file
      restic --no-cache -r restic-2 init; restic --no-cache -r restic-2 backup $PWD/trusted`);
    const { warnings } = await restore(await find({ restic: 'restic-2' }, join(home, 'trusted')), 'tar');
    expect(warnings).toEqual([expect.stringContaining('extended attributes other than')]);
  });
});
