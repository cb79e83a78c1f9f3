// What `from` means in a backup job drill, and how the copy of the job's output is read.
import { chmod, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { afterEach, expect, test, vi } from 'vitest';
import { serviceWithReach } from '../../src/pipeline/deploy/reach.ts';
import { BackupDrill } from '../../src/project/drill-file/definition.ts';
import { collectStore, requireReaders } from '../../src/pipeline/backup/storage/collect.ts';
import type { InDirectory } from '../../src/pipeline/backup/storage/directories.ts';
import {
  type PlannedStore,
  planStorage,
  type StoragePlan,
} from '../../src/pipeline/backup/storage/plan-storage.ts';
import { sourcesOf } from '../../src/pipeline/plan/machine-needs.ts';
import { readSourceEnvironment } from '../../src/sources/collected.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { openStore } from '../../src/sources/open.ts';
import type { RecoveryPoint, StoredFile } from '../../src/sources/store.ts';
import { variablesOf } from '../../src/sources/tool.ts';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';

const { home, write } = await createJobProject();
const base = join(home, 'drills');
await write('shop.yml', {
  services: {
    web: { image: 'web', volumes: ['data:/data'] },
    backup: { image: 'tools', volumes: ['dumps:/dumps', './out:/out', '/mnt/nas:/nas'] },
  },
  volumes: { data: {}, dumps: { driver_opts: { type: 'none', o: 'bind', device: '/srv/dumps' } } },
});
await write('test.env', 'RESTIC_PASSWORD=test-password\nRESTIC_CACERT=/etc/production.crt\n');
await write('inherits.env', 'RESTIC_PASSWORD=$REAL_PASSWORD\n');
await write('outside.env', 'RESTIC_PASSWORD_FILE=/etc/restic/password\n');
afterEach(() => void vi.unstubAllEnvs());

const plan = async (from: object, more: object = {}): Promise<StoragePlan> =>
  planStorage(
    BackupDrill.parse({
      stack: { shop: '../shop.yml' },
      backup: { in: 'backup', command: 'run' },
      from,
      ...more,
    }),
    base,
  );

test.for([
  ['dumps/daily', { volume: 'shop_dumps', path: '/daily' }, ['dumps']],
  ['/srv/dumps', { volume: 'shop_dumps', path: '/' }, ['dumps']],
  ['data/backups', { volume: 'shop_data' }, []],
  ['./out', { path: join(home, 'out') }, [join(home, 'out')]],
  ['../out', { path: join(home, 'out') }, [join(home, 'out')]],
  ['/mnt/nas/shop', { kind: 'path' }, ['/mnt/nas']],
  ['me@nas.example:shop', { kind: 'ssh', path: '/home/me/shop' }, []],
  ['s3://shop/daily', { kind: 'bucket', bucket: 'shop' }, []],
] as const)('locates %s, and the mounts that hold only backups', async ([directory, location, paths]) => {
  expect(await plan({ directory })).toMatchObject({ stores: [{ location }], paths });
});

test.for([
  [{ restic: 'b2:shop' }, "can't simulate backup storage"],
  [{ directory: 's3:http://web:9000/shop' }, 'points to the service web in the stack'],
  [{ directory: '/nas/shop' }, "inside the backup job's container"],
  [{ restic: '/mnt/nas' }, 'the drill found no RESTIC_PASSWORD for the backup repository'],
  [
    { restic: '/mnt/nas', env: '../outside.env' },
    'the drill found no RESTIC_PASSWORD for the backup repository',
  ],
  [{ restic: '/mnt/nas', env: '../inherits.env' }, "this machine's environment"],
] as const)('refuses %j', async ([from, reason]) => {
  vi.stubEnv('REAL_PASSWORD', 'production');
  vi.stubEnv('RESTIC_PASSWORD', 'production');
  await expect(plan(from)).rejects.toThrow(reason);
});

test('rewrites every source, and names the written address in messages', async () => {
  const storage = await plan(
    { directory: '/mnt/nas' },
    {
      restore: { data: { files: '/', from: { archives: 's3://shop/data-*.tar' } } },
      swarm: { state: '*.tar', from: { directory: '/mnt/nas/' } },
      copies: { '.env': { backup: '/.env', from: { borg: 'me@nas.example:shop' } } },
    },
  );
  expect(sourcesOf(storage.localDrill('/copy')).map((one) => Object.values(one).join())).toEqual([
    '/copy/1-directory',
    '/copy/1-directory',
    '/copy/2-archives/data-*.tar',
    '/copy/3-borg',
  ]);
  expect(storage.reword('nothing in /copy/2-archives', '/copy')).toBe('nothing in s3://shop');
});

test('reads the copy with its password and no other setting', async () => {
  vi.stubEnv('RESTIC_KEY_HINT', 'production');
  const { from } = (await plan({ restic: '/mnt/nas', env: '../test.env' })).localDrill('/copy');
  const variables = Object.entries(variablesOf(await readSourceEnvironment(from as StoreSource, base)));
  expect(variables.filter(([name, value]) => name.startsWith('RESTIC') && value)).toEqual([
    ['RESTIC_PASSWORD', 'test-password'],
  ]);
});

const inDirectory =
  (name: string): InDirectory =>
  async (script, { read } = {}) => {
    const { stdout } = await execa('sh', ['-ec', script], { cwd: join(home, name), encoding: 'buffer' });
    await read?.(Readable.from([Buffer.from(stdout)], { objectMode: false }));
  };

test(
  'keeps owners and modes without root, also behind an absolute symlink',
  needs('GNU tar', 'root'),
  async () => {
    const file = await write('node/monday/order', 'teapot');
    await execa('chown', ['33:34', file]);
    await chmod(file, 0o440);
    await symlink('/nas/monday', join(home, 'node/latest'));
    const storage = await plan({ directory: '/mnt/nas' });
    const copy = join(home, 'copy');

    await collectStore(storage.stores[0] as PlannedStore, copy, {
      from: [inDirectory('node')],
      seenAs: ['/nas'],
      isRoot: false,
    });

    const store = await openStore(storage.localDrill(copy).from as StoreSource, { base });
    const point = (await store.points())[0] as RecoveryPoint;
    const [directory, order] = await point.list(['/mnt/nas/latest']);
    expect(order).toMatchObject({ uid: 33, gid: 34, mode: 0o440 });
    const { stdout } = await execa('tar', ['-tv', '--numeric-owner'], {
      input: await point.open(directory as StoredFile),
    });
    expect(stdout).toMatch(/-r--r----- 33\/34 .* order/);
  },
);

test('drops a symlink that would lead borg to files of this machine', needs('GNU tar'), async () => {
  await write('linked/config', '');
  await symlink(base, join(home, 'linked/data'));
  const { stores } = await plan({ borg: '/mnt/nas' });
  await collectStore(stores[0] as PlannedStore, home, { from: [inDirectory('linked')], seenAs: [] });
  expect(await readdir(join(home, '1-borg'))).toEqual(['config']);
});

test.for([
  [{ directory: '/mnt/nas' }, 'bsdtar 3.5.3', 'GNU tar is required'],
  [{ borg: '/mnt/nas' }, 'GNU tar', 'from: borg is needed'],
  [{ restic: '/mnt/nas', env: '../test.env' }, 'GNU tar', 'from: restic is needed'],
] as const)('names what this machine lacks for %j before the job runs', async ([from, tar, reason]) => {
  const { stores } = await plan(from);
  await chmod(await write(`${tar}/tar`, `#!/bin/sh\necho ${tar}\n`), 0o755);
  vi.stubEnv('PATH', join(home, tar));
  await expect(requireReaders(stores)).rejects.toThrow(reason);
});

test('empty storage is a finding', needs('GNU tar'), async () => {
  const { stores } = await plan({ directory: '/mnt/nas' });
  await expect(
    collectStore(stores[0] as PlannedStore, home, { from: [inDirectory('drills')], seenAs: [] }),
  ).rejects.toMatchObject({ blame: 'finding', code: 'nothing-stored' });
});

test("replaces a service's own address for the backup server", () => {
  const reach = { hosts: { nas: '198.18.0.1' }, files: {}, env: {} };
  expect(serviceWithReach({ extra_hosts: ['nas=192.0.2.1', 'mail=192.0.2.2'] }, reach).extra_hosts).toEqual([
    'mail=192.0.2.2',
    'nas:198.18.0.1',
  ]);
  expect(serviceWithReach({ network_mode: 'service:vpn' }, reach)).not.toHaveProperty('extra_hosts');
});
