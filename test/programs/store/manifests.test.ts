// Finding production's manifest in real backups of each kind.
import { mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { execa } from 'execa';
import { beforeEach, describe, expect, test } from 'vitest';
import type { Header } from '../../../src/pipeline/verify/production/manifest/format.ts';
import { findManifests } from '../../../src/pipeline/locate/find-manifests.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import { manifestBytes } from '../../support/manifest-bytes.ts';
import { needs, skipWithout } from '../../support/needs.ts';
import { initRestic } from '../../support/restic.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const NOW = Math.floor(Date.now() / 1000) * 1000;
const ago = (hours: number): Date => new Date(NOW - hours * 3_600_000);
const stamp = (hours: number): string =>
  ago(hours)
    .toISOString()
    .replaceAll(/[-:]|\.000/g, '');
const MANIFEST = 'dumps/manifest.json.gz';
const DIRECTORY = { directory: 'live' };

let base: string;
const live = (path = ''): string => join(base, 'live', path);
beforeEach(async () => {
  base = await mkdtemp(join(tmpdir(), 'find-'));
  await writeFile(join(base, 'env'), 'RESTIC_PASSWORD=secret\n');
  return () => rm(base, { recursive: true });
});

async function put(path: string, hours: number, bytes: string | Uint8Array = 'data'): Promise<void> {
  await mkdir(dirname(live(path)), { recursive: true });
  await writeFile(live(path), bytes);
  await utimes(live(path), ago(hours), ago(hours));
}
const record = async (path: string, hours: number, header?: Partial<Header>) =>
  put(path, hours, await manifestBytes(ago(hours), header));
const run = (program: string, ...args: string[]) =>
  execa(program, args, { cwd: base, env: { TZ: 'UTC', RESTIC_PASSWORD: 'secret', BORG_BASE_DIR: base } });

async function find(from: StoreSource, path: string, options: Parameters<typeof findManifests>[1] = {}) {
  const store = await openStore(from, { base });
  const item = await pickItem(store, path, { now: new Date(), at: options.at });
  const history = { drillFile: join(base, 'shop.drill.yml'), reports: join(base, 'reports') };
  const { usable, problems, advice } = await findManifests(
    [{ target: { name: 'data', kind: 'files', path, from }, item, store }],
    { history, ...options },
  );
  const ages = usable.map(({ manifest }) => (NOW - Date.parse(manifest.endedAt)) / 3_600_000);
  return {
    item,
    ages,
    problems: problems.map(({ code, params }) => `${code} ${JSON.stringify(params)}`).join('\n'),
    advice,
  };
}

interface Kind {
  readonly name: string;
  readonly tool?: 'restic' | 'borg';
  readonly from: StoreSource;
  /** Default: as in production. */
  readonly path?: string;
  readonly init?: () => Promise<unknown>;
  readonly backUp: (hours: number) => Promise<unknown>;
}

const restic = (hours: number, ...paths: string[]) =>
  run(
    'restic',
    '--no-cache',
    '-r',
    'store',
    'backup',
    '--time',
    ago(hours).toISOString().slice(0, 19).replace('T', ' '),
    ...paths,
  );
const RESTIC = { restic: 'store', env: 'env' };
const tar = (hours: number) => run('tar', '-czf', `store/all-${stamp(hours)}.tar.gz`, '-C', 'live', '.');
const KINDS: readonly Kind[] = [
  {
    name: 'restic',
    tool: 'restic',
    from: RESTIC,
    init: () => initRestic(join(base, 'store'), 'secret'),
    backUp: (hours) => restic(hours, live()),
  },
  {
    name: 'borg',
    tool: 'borg',
    from: { borg: 'store' },
    init: () => run('borg', 'init', '-e', 'none', 'store'),
    backUp: (hours) =>
      run(
        'borg',
        'create',
        '--timestamp',
        ago(hours).toISOString().slice(0, 19),
        `store::${stamp(hours)}`,
        live(),
      ),
  },
  {
    name: 'dated directories',
    from: { directory: 'store' },
    path: '/backup-*/uploads',
    backUp: (hours) => run('cp', '-a', 'live', `store/backup-${stamp(hours)}`),
  },
  { name: 'archives', from: { archives: 'store' }, path: '/uploads', backUp: tar },
  { name: 'a directory in a tar', from: { directory: 'store' }, path: '/all-*.tar.gz/uploads', backUp: tar },
  { name: 'a whole tar', from: { directory: 'store' }, path: '/all-*.tar.gz', backUp: tar },
];

for (const { name, tool, from, path, init, backUp } of KINDS)
  test(
    `${name}: finds the manifest of each backup, and notices when it is absent or left over`,
    { ...needs(tool ?? {}), timeout: 300_000 },
    async () => {
      const drill = (options = {}) => find(from, path ?? live('uploads'), options);
      await (init?.() ?? mkdir(join(base, 'store')));
      await put('uploads/manifest.json.gz', 99, gzipSync('{"name":"an application"}'));
      await put('uploads/1.jpg', 99);
      await record(MANIFEST, 50);
      await backUp(49);
      await rm(live(MANIFEST));
      await backUp(25);
      expect((await drill()).problems).toContain('node-manifest-missing {"nodes":["web-1"]}');
      await record(MANIFEST, 25);
      await backUp(1);
      expect((await drill()).problems).toMatch(/^manifest-too-old .*"secondsBeforeBackup":86[34]\d\d\b/);
      expect(await drill({ at: ago(48).toISOString() })).toMatchObject({ ages: [50], problems: '' });
    },
  );

test(
  'proposes a path inside the snapshot; a pattern also reaches another snapshot',
  needs('restic'),
  async () => {
    await initRestic(join(base, 'store'), 'secret');
    await put('sql/shop.sql', 1);
    await put('uploads/1.jpg', 1);
    await record('other/state.gz', 2);
    await restic(2, live('other'));
    await restic(1, live('sql'), live('uploads'));
    expect((await find(RESTIC, live('sql/*.sql'))).advice?.command).toBe(
      `swarm-drill manifest --output ${live('sql/manifest.json.gz')} || true`,
    );
    expect((await find(RESTIC, live('uploads'))).advice?.note).toBe('Add /srv/dumps to the backup.');
    expect((await find(RESTIC, live('uploads'), { setting: live('other/*.gz') })).ages).toEqual([2]);
    expect((await find(RESTIC, live('uploads'), { setting: '/typo' })).problems).toContain(
      'manifest-not-found {"pattern":"/typo"}',
    );
  },
);

test(
  'finds the manifests of the other nodes of the swarm, and of no other machine',
  needs('restic'),
  async () => {
    await initRestic(join(base, 'store'), 'secret');
    await put('uploads/1.jpg', 1);
    const hosts = [
      ['staging', 4, { swarmNodes: ['staging'] }],
      ['manager', 3, { swarmNodes: ['manager', 'worker'] }],
      ['worker', 2, {}],
    ] as const;
    for (const [node, hours, header] of hosts) {
      await record(MANIFEST, hours, { node, ...header });
      await restic(1, '--host', node, live('dumps'), ...(node === 'worker' ? [live('uploads')] : []));
    }
    const from = { ...RESTIC, host: 'worker' };
    expect((await find(from, live('uploads'))).ages).toEqual([2]);
    expect(await find(from, live('uploads'), { isSwarm: true })).toMatchObject({
      ages: [2, 3],
      problems: '',
    });
  },
);

describe('beside dated dumps', () => {
  const drill = (options = {}) => find(DIRECTORY, '/dumps/*.gz', options);
  beforeEach(async () => {
    for (const hours of [26, 2]) await put(`dumps/shop-${stamp(hours)}.sql.gz`, hours);
  });

  test('takes the dated manifest of the same night, and never takes it for the dump', async () => {
    for (const hours of [27, 1]) await record(`dumps/manifest-${stamp(hours)}.json.gz`, hours);
    expect(await drill()).toMatchObject({ ages: [1], problems: '', item: { changedAt: ago(2) } });
    expect((await drill({ at: ago(20).toISOString() })).ages).toEqual([27]);
  });

  test('does not compare an older backup with the manifest that replaced its own', async () => {
    await put(`dumps/shop-${stamp(3)}.sql.gz`, 3);
    await record(MANIFEST, 2);
    expect(await drill({ at: ago(2.5).toISOString() })).toMatchObject({ ages: [], problems: '' });
  });

  test('decrypts it with the key of the backup', async () => {
    const [identity, encrypter] = [await generateIdentity(), new Encrypter()];
    encrypter.addRecipient(await identityToRecipient(identity));
    await writeFile(join(base, 'key'), identity);
    await put(`${MANIFEST}.age`, 2, await encrypter.encrypt(await manifestBytes(ago(2))));
    expect((await find({ ...DIRECTORY, key: 'key' }, '/dumps/*.gz')).ages).toEqual([2]);
    expect((await drill()).problems).toContain('encrypted');
  });

  test('reports a truncated manifest once', async () => {
    await record(MANIFEST, 2);
    await drill();
    await put(MANIFEST, 2, (await manifestBytes(ago(2))).subarray(0, 80));
    expect((await drill()).problems).toMatch(
      /^manifest-unreadable .* is truncated or damaged.*log of the backup job.*$/,
    );
  });

  test('a manifest stays absent until it is turned off', async () => {
    await record(MANIFEST, 2);
    await drill();
    await rm(live(MANIFEST));
    for (const night of [await drill(), await drill()])
      expect(night.problems).toContain('node-manifest-missing {"nodes":["web-1"]}');
    expect(await drill({ setting: false })).toMatchObject({ problems: '', advice: undefined });
    expect((await drill()).problems).toBe('');
  });

  test('a node is absent until it leaves the swarm', async () => {
    await record('dumps/manifest-web-1.json.gz', 2, { swarmNodes: ['web-1', 'web-2'] });
    await record('dumps/manifest-web-2.json.gz', 3, { node: 'web-2' });
    expect((await drill()).ages).toEqual([2, 3]);
    await rm(live('dumps/manifest-web-2.json.gz'));
    expect((await drill()).problems).toContain('node-manifest-missing {"nodes":["web-2"]}');
    await record('dumps/manifest-web-2.json.gz', 27, { node: 'web-2' });
    await record('dumps/manifest-web-1.json.gz', 2, { swarmNodes: ['web-1'] });
    expect(await drill()).toMatchObject({ ages: [2], problems: '' });
  });

  test('the only host may change its name', async () => {
    await record(MANIFEST, 2);
    await drill();
    await record(MANIFEST, 2, { node: 'new' });
    expect((await drill()).problems).toBe('');
  });
});

test('a new manifest does not make a stale directory look fresh', async () => {
  await put('uploads/1.jpg', 500);
  await record('uploads/manifest.json.gz', 1);
  expect(await find(DIRECTORY, '/uploads')).toMatchObject({ ages: [1], item: { changedAt: ago(500) } });
});

test('finds the manifest beside the archive of a volume, and proposes that directory', async () => {
  const drill = (options = {}) => find({ archives: 'store/all-*' }, '/', options);
  await mkdir(join(base, 'store'));
  await put('1.jpg', 99);
  for (const hours of [25, 1]) await tar(hours);
  expect((await drill()).advice?.note).toContain('the directory in production that contains archive all-');
  await record(`../store/manifest-${stamp(26)}.json.gz`, 26);
  expect((await drill()).problems).toContain('manifest-too-old');
  await record(`../store/manifest-${stamp(2)}.json.gz`, 2);
  expect(await drill()).toMatchObject({ ages: [2], problems: '' });
  expect(await drill({ at: ago(24).toISOString() })).toMatchObject({ ages: [26], problems: '' });
});
