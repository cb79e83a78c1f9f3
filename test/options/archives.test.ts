// What a drill restores is what tar, borg and restic restore by hand: for archives made with options of their manuals, which a seed draws.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { compareListing, LIST } from '../../src/pipeline/restore/files.ts';
import { openStore } from '../../src/sources/open.ts';
import { pickItem } from '../../src/sources/pick.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { createStage, read, restoreItem, type Stage } from '../programs/store/tools.ts';
import { needs } from '../support/needs.ts';

const SEED = Number(process.env['SWARM_DRILL_SEED'] ?? 31);

/** Returns the same numbers for the same seed (mulberry32). */
function numbersOf(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Draws one of each list; an empty text is no option. */
const draw = (next: () => number, lists: readonly (readonly string[])[]): string[] =>
  lists.flatMap((list) => (list[Math.floor(next() * list.length)] ?? '').split(' ').filter(Boolean));

/** Everything that is in volumes now and then. The names that are no text are in the script as bytes. */
const TREE = `
mkdir -p 'srv/data/sub dir/empty' srv/other srv/dumps
printf 'one' >srv/data/one
printf 'quoted' >"srv/data/a 'b' \\"c\\" \\\\d
e"
printf 'bytes' >"srv/data/M$(printf '\\374')ller"
printf 'more bytes' >"srv/data/M$(printf '\\344')ller"
printf 'umlaut' >'srv/data/sub dir/ü -> x'
truncate -s 3M srv/data/sparse
printf 'in the middle' | dd of=srv/data/sparse bs=1M seek=1 conv=notrunc status=none
truncate -s 70K srv/data/hole
ln srv/data/one 'srv/data/sub dir/same'
printf 'elsewhere' >srv/other/file
ln srv/other/file srv/data/also-elsewhere
ln -s '../one' 'srv/data/sub dir/link'
ln -s nowhere srv/data/dangling
mkfifo srv/data/fifo
python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind("srv/data/socket")'
mkdir -p "srv/data/$(printf 'long-%.0s' $(seq 30))/$(printf 'name-%.0s' $(seq 30))"
printf 'long' >"srv/data/$(printf 'long-%.0s' $(seq 30))/$(printf 'name-%.0s' $(seq 30))/file"
printf -- '-- dump' >srv/dumps/shop.sql
ln srv/dumps/shop.sql srv/dumps/latest.sql
chown -Rh 999:998 srv/data
chown 3000000:70000 srv/data/one
chmod 2750 srv/data
chmod 0 srv/data/one
chmod 4711 srv/data/sparse
chmod 1777 'srv/data/sub dir/empty'`;

let stage: Stage;
const sh = (script: string, env: Readonly<Record<string, string>> = {}, cwd = stage.path) =>
  execa('bash', ['-euc', script], { cwd, env });

beforeAll(async () => {
  stage = await createStage();
  vi.stubEnv('SWARM_DRILL_CACHE', join(stage.path, 'cache'));
  await sh(TREE);
}, 60_000);
afterAll(() => stage[Symbol.asyncDispose]());

/** Names, types, owners, modes, links and contents. */
const describeTree = async (directory: string): Promise<string> => {
  const { stdout } = await sh(
    `find . -printf '%y %U:%G %m %P -> %l\\0' | sort -z; find . -type f -print0 | sort -z | xargs -0r sha256sum -z`,
    { LC_ALL: 'C' },
    directory,
  );
  return stdout.replaceAll('\0', '\n');
};

/** @param byHand the directory as the tool restored it @param root where the store has what is in `srv` */
async function compare(source: StoreSource, byHand: string, root: string): Promise<void> {
  const store = await openStore(source, { base: stage.path });
  const item = await pickItem(store, `${root}/data`, { now: new Date() });
  for (const byTool of item.restoreTo ? [true, false] : [false]) {
    const volume = join(stage.path, 'volume');
    await rm(volume, { recursive: true, force: true });
    await mkdir(volume);
    await restoreItem(item, volume, { byTool });
    const listed = await execa('find', [volume, ...LIST]);
    // As a tar, restic gives a pipe as an empty file.
    const isComparable = (line: string): boolean => !('restic' in source && !byTool && line.includes('fifo'));
    const linesOf = (text: string): string[] => text.split('\n').filter(isComparable);
    const { differences } = await compareListing(Readable.from([listed.stdout]), item.entries);
    expect(differences.filter(({ listed: { path } }) => isComparable(path))).toEqual([]);
    expect(linesOf(await describeTree(volume))).toEqual(linesOf(await describeTree(join(byHand, 'data'))));
  }
  for (const dump of ['shop.sql', 'latest.sql'])
    expect(String(await read(await pickItem(store, `${root}/dumps/${dump}`, { now: new Date() })))).toBe(
      '-- dump',
    );
}

const SEALS = { '': 'cat', '.gz': 'gzip', '.zst': 'zstd --long=31', '.xz': 'xz -0', '.bz2': 'bzip2' };

describe('tar', needs('zstd', 'xz', 'bzip2'), () => {
  const next = numbersOf(SEED);
  const cases = Array.from({ length: 16 }, (_, index) => {
    const [seal = ''] = draw(next, [Object.keys(SEALS).map((one) => one || 'none')]);
    const options = draw(next, [
      ['--format=gnu', '--format=oldgnu', '--format=posix', '--format=gnu', '--format=posix'],
      ['', '--sparse', '--sparse --hole-detection=raw'],
      ['', '--sort=name', '--sort=inode'],
      ['', '--numeric-owner'],
      ['', '--xattrs --acls'],
      ['', '--listed-incremental=$(mktemp -u)', '--label=nightly'],
      ['', '--blocking-factor=1', '--blocking-factor=128'],
      ['', '--hard-dereference', '--seek', '--check-links'],
    ]);
    const [what = ''] = draw(next, [['srv', './srv', '.', '/']]);
    const [again = ''] = draw(next, [['no', 'append', 'update']]);
    return {
      name: `${options.join(' ')} ${what} ${again} ${seal}`,
      index,
      seal: seal.replace('none', ''),
      options,
      what,
      again,
    };
  });
  test.for(cases)('$name', async ({ index, seal, options, what, again }) => {
    const directory = `tar-${index}`;
    const paths = { '/': `--absolute-names "$PWD/srv"`, '.': '-C srv .' }[what] ?? what;
    const archive = `${directory}/shop-2026-12-20.tar`;
    const more =
      again === 'no'
        ? ''
        : `printf old >srv/data/later; tar --${again} ${options[0]} -f ${archive} ${paths}; rm srv/data/later`;
    await sh(`mkdir ${directory} hand-${index}
      tar --create -f ${archive} ${options.join(' ')} ${paths}
      ${again === 'no' ? '' : more.replace('--label=nightly', '')}
      tar --extract -f ${archive} -C hand-${index} --same-permissions --numeric-owner
      ${seal && `${SEALS[seal as keyof typeof SEALS]} <${archive} >${archive}${seal}; rm ${archive}`}`);
    const root = { '/': `${stage.path}/srv`, '.': '' }[what] ?? '/srv';
    await compare({ archives: directory }, join(stage.path, `hand-${index}`, root), root);
  });
});

describe('borg', { ...needs('borg'), timeout: 240_000 }, () => {
  const next = numbersOf(SEED + 1);
  const cases = Array.from({ length: 3 }, (_, index) => ({
    index,
    options: draw(next, [
      ['', '--compression none', '--compression zstd,3', '--compression auto,lzma'],
      ['', '--chunker-params fixed,65536 --sparse', '--chunker-params 10,23,16,4095'],
      ['', '--numeric-ids', '--noctime', '--atime'],
      ['', '--noacls --noxattrs', '--noflags'],
    ]).join(' '),
    what: draw(next, [['srv', '.', '/']])[0] ?? '',
  }));
  test.for(cases)('create $options $what', async ({ index, options, what }) => {
    const env = {
      BORG_BASE_DIR: join(stage.path, 'borg-home'),
      BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes',
    };
    const path = { '/': '"$PWD/srv"', '.': '.' }[what] ?? what;
    await sh(
      `repo=$PWD/borg-${index}; mkdir borg-hand-${index}; borg init -e none "$repo"
      (${what === '.' ? 'cd srv; ' : ''}borg create ${options} "$repo::night" ${path})
      cd borg-hand-${index}; borg extract --numeric-ids "$repo::night"`,
      env,
    );
    const root = { '/': `${stage.path}/srv`, '.': '' }[what] ?? '/srv';
    await compare({ borg: `borg-${index}` }, join(stage.path, `borg-hand-${index}`, root), root);
  });
});

describe('restic', { ...needs('restic'), timeout: 240_000 }, () => {
  const next = numbersOf(SEED + 2);
  const cases = Array.from({ length: 3 }, (_, index) => ({
    index,
    version: draw(next, [['1', '2']])[0] ?? '',
    options: draw(next, [
      ['', '--one-file-system', '--exclude-caches'],
      ['', '--ignore-inode', '--ignore-ctime'],
      ['', '--with-atime', '--force'],
    ]).join(' '),
  }));
  test.for(cases)('backup $options, format $version', async ({ index, version, options }) => {
    const env = { RESTIC_PASSWORD: 'example', RESTIC_REPOSITORY: join(stage.path, `restic-${index}`) };
    await writeFile(join(stage.path, 'restic.env'), 'RESTIC_PASSWORD=example\n');
    await sh(
      `restic --no-cache init --repository-version ${version}
      restic --no-cache backup ${options} "$PWD/srv"
      restic --no-cache restore latest --target restic-hand-${index}`,
      env,
    );
    const root = join(stage.path, 'srv');
    await compare(
      { restic: `restic-${index}`, env: 'restic.env' },
      join(stage.path, `restic-hand-${index}`, root),
      root,
    );
  });
});
