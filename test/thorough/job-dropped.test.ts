// From the job's storage to the volume, with real tools: whatever a good backup loses on the way is declared, and nothing else.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { findDropped } from '../../src/drill-kinds/backup-job/dropped.ts';
import { type Aspect, FILE_ATTRIBUTES } from '../../src/model/aspect.ts';
import { collectStore } from '../../src/pipeline/backup/storage/collect.ts';
import type { InDirectory } from '../../src/pipeline/backup/storage/directories.ts';
import { type PlannedStore, planStorage } from '../../src/pipeline/backup/storage/plan-storage.ts';
import { findStored, type StoredTarget, storesOf } from '../../src/pipeline/locate/find-stored.ts';
import { BackupDrill } from '../../src/project/drill-file/definition.ts';
import type { FilesTarget } from '../../src/project/drill-file/targets.ts';
import type { StoreSource } from '../../src/sources/kinds.ts';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';
import { restoreItem } from '../programs/store/tools.ts';

const { home, write } = await createJobProject();
const base = join(home, 'drills');
await write('shop.yml', { services: { backup: { image: 'tools', volumes: ['/mnt/nas:/nas'] } } });
await write('test.env', 'RESTIC_PASSWORD=made-up\nBORG_PASSPHRASE=made-up\n');

const env = {
  PATH: `${process.env['PATH']}:/usr/sbin`,
  RESTIC_PASSWORD: 'made-up',
  RESTIC_CACHE_DIR: join(home, 'cache'),
  BORG_PASSPHRASE: 'made-up',
  BORG_BASE_DIR: join(home, 'cache'),
};
const run = async (script: string, cwd: string): Promise<string> =>
  (await execa('sh', ['-ec', script], { cwd, env })).stdout;

const SEED = `mkdir data; cd data
for name in plain noted capable shared; do echo $name >$name; done
ln plain twin; ln -s /etc/hostname link; mkfifo pipe; mknod null c 1 3
chown -hR 33:34 .; chmod 750 .; chmod 640 plain
setfattr -n user.note -v 0xff00fe . noted; setcap cap_net_bind_service+ep capable; setfacl -m u:1234:rw . shared`;

/** Each prints one aspect of the seeded files, or of their root directory. */
const PROBES: readonly (readonly [path: string, Aspect, command: string])[] = [
  ['plain', 'owner', 'stat -c %u:%g'],
  ['plain', 'mode', 'stat -c %a'],
  ['plain', 'hard links', 'stat -c %h'],
  ['link', 'symbolic links', 'readlink'],
  ['pipe', 'FIFOs', 'stat -c %F'],
  ['null', 'devices', 'stat -c %F,%t,%T'],
  ['noted', 'extended attributes', 'getfattr -e hex -n user.note'],
  ['capable', 'file capabilities', 'getcap'],
  ['shared', 'ACLs', 'getfacl -n --omit-header'],
  ['.', 'owner', 'stat -c %u:%g'],
  ['.', 'mode', 'stat -c %a'],
  ['.', 'extended attributes', 'getfattr -e hex -n user.note'],
  ['.', 'ACLs', 'getfacl -n --omit-header'],
];

async function listLost(volume: string): Promise<string[]> {
  const lost: string[] = [];
  for (const [path, aspect, command] of PROBES) {
    const probe = (directory: string): Promise<string> => run(`${command} ${path} || true`, directory);
    if ((await probe(join(home, 'data'))) !== (await probe(volume))) lost.push(`${path}: ${aspect}`);
  }
  return lost;
}

const inDirectory =
  (cwd: string): InDirectory =>
  async (script, { read } = {}) => {
    const { stdout } = await execa('sh', ['-ec', script], { cwd, encoding: 'buffer' });
    await read?.(Readable.from([Buffer.from(stdout)], { objectMode: false }));
  };

const TAR = `tar -cf data.tar --xattrs --acls -C ${home} data`;
const STAGED = `mkdir ${home}/staged-$$; cd ${home}/staged-$$; ${TAR}`;
const RESTIC = 'export RESTIC_REPOSITORY=$PWD; restic init';
const BORG = 'export BORG_REPO=$PWD; borg init -e repokey';

/** The field of `from`, the job, and the path of the files in its backup. */
const JOBS = {
  'a directory': ['directory', `cp -a ${home}/data .`, '/data'],
  'the root of a directory': ['directory', `cp -a ${home}/data/. .`, '/'],
  'a tar': ['archives', TAR, '/data'],
  'a tar in a directory': ['directory', `tar -cf all.tar --xattrs --acls -C ${home}/data .`, '/all.tar'],
  restic: ['restic', `${RESTIC}; restic backup ${home}/data`, `${home}/data`],
  'a tar in restic': ['restic', `${RESTIC}; ${STAGED}; restic backup data.tar`, '/data.tar/data'],
  borg: ['borg', `${BORG}; borg create ::one ${home}/data`, `${home}/data`],
  'a tar in borg': ['borg', `${BORG}; ${STAGED}; borg create ::one data.tar`, '/data.tar/data'],
  'a zip': ['archives', `zip=$PWD/data.zip; cd ${home}; zip -qry $zip data -x data/pipe data/null`, '/data'],
} as const;
type Job = readonly [field: string, script: string, path: string];

let made = 0;
async function createDirectory(): Promise<string> {
  const path = join(home, `directory-${++made}`);
  await mkdir(path);
  return path;
}

/** Collects the storage of two nodes, of which the second has nothing, and restores it as a drill does. */
async function restore([field, , path]: Job, node: string, { isRoot = true, isLocal = true }) {
  const [copy, volume, emptyNode] = [
    await createDirectory(),
    await createDirectory(),
    await createDirectory(),
  ];
  const written = { stack: { shop: '../shop.yml' }, backup: { in: 'backup', command: 'run' } };
  const from = { [field]: '/mnt/nas', env: '../test.env' };
  const storage = await planStorage(BackupDrill.parse({ ...written, from }), base);
  const nodes = [node, emptyNode].map(inDirectory);
  await collectStore(storage.stores[0] as PlannedStore, copy, { from: nodes, seenAs: ['/nas'], isRoot });
  const local = storage.localDrill(copy).from as StoreSource;
  const target: FilesTarget = {
    kind: 'files',
    name: 'data',
    source: 'data',
    path,
    from: local,
    services: [],
  };
  const stored = await findStored([target], { base, rpo: undefined, open: storesOf(base) });
  const { item } = stored[0] as StoredTarget;
  await restoreItem((await item.asFolder?.()) ?? item, volume, { byTool: isLocal });
  return { volume, dropped: findDropped(stored, () => isLocal) };
}

describe('a good backup', needs('GNU tar', 'root', 'attributes', 'restic', 'borg', 'zip', '7-Zip'), () => {
  beforeAll(() => run(SEED, home));

  test.for(Object.entries(JOBS))('in %s loses only what is declared', async ([name, job]) => {
    const node = await createDirectory();
    await run(job[1], node);
    // What the format has no place for is the job's loss.
    const ofFormat: readonly Aspect[] =
      name === 'a zip' ? ['hard links', 'FIFOs', 'devices', ...FILE_ATTRIBUTES] : [];
    for (const mode of [{}, { isRoot: false, isLocal: false }]) {
      const { volume, dropped } = await restore(job, node, mode);
      const declared = PROBES.filter(([path, aspect]) =>
        [...dropped('data', path), ...ofFormat].includes(aspect),
      );
      expect(await listLost(volume), JSON.stringify(mode)).toEqual(
        declared.map(([path, aspect]) => `${path}: ${aspect}`),
      );
      expect(dropped('other', 'plain')).toEqual([]);
    }
  });

  test('declares symlinks only if the copy has changed one of the restored files', async () => {
    const node = await createDirectory();
    await run(`cp -a ${home}/data monday; ln -s /nas/monday latest`, node);
    const job = ['directory', '', '/latest'] as const;
    expect((await restore(job, node, {})).dropped('data', 'link')).toEqual([]);
    await run('ln -sf /nas/releases/1 monday/link', node);
    expect((await restore(job, node, {})).dropped('data', 'link')).toEqual(['symbolic links']);
  });
});

test('a dump says nothing about access to its mount, unless the other files are restored too', () => {
  const dump = { target: { kind: 'dump', file: { volume: 'data', path: 'app.db' } } } as StoredTarget;
  const files = {
    target: { kind: 'files', source: 'data', from: { archives: '/mnt/nas' } },
    item: { kind: 'directory' },
  } as StoredTarget;
  const alone = findDropped([dump], () => true);
  expect(alone('data', '.')).toContain('root directory');
  expect(alone('other', '.')).toEqual([]);
  const withFiles = findDropped([dump, files], () => true);
  expect(withFiles('data', 'app.db')).toContain('owner');
  expect(withFiles('data', '.')).toEqual([]);
  const amongFiles = { target: { ...dump.target, isAmongFiles: true } } as StoredTarget;
  expect(findDropped([amongFiles, files], () => true)('data', 'app.db')).toEqual([]);
});
