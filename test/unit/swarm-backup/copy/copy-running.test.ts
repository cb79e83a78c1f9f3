// Copying a swarm directory that an engine writes to: here, the test changes the directory in its place.
import { generateKeyPairSync } from 'node:crypto';
import { appendFile, mkdir, mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { localDataRoot } from '../../../../src/swarm-backup/engine/local-data-root.ts';
import type { ReadableRoot, RunningManager } from '../../../../src/swarm-backup/engine/manager.ts';
import { copyRunning } from '../../../../src/swarm-backup/copy/copy-running.ts';
import { RaftLog } from '../../../../src/swarm-backup/raft/log.ts';
import { seconds } from '../../../../src/support/clock.ts';
import { releasedDirectory } from '../../../support/released.ts';

const LOG = 'swarm/raft/wal-v3-encrypted';
const CERTIFICATE = 'swarm/certificates/swarm-node.crt';
const KEY = 'swarm/certificates/swarm-node.key';
const SETTINGS = 'swarm/docker-state.json';
const ROOT = 'swarm/certificates/swarm-root-ca.crt';

let sample: ReadonlyMap<string, Buffer>;
/** The log of the sample, and where its records end. */
let log: { readonly path: string; readonly end: number; readonly committed: number };
beforeAll(async () => {
  sample = await releasedDirectory('f6ad09a');
  const [path = '', bytes = Buffer.alloc(0)] = [...sample].find(([name]) => name.endsWith('.wal')) ?? [];
  const read = new RaftLog();
  log = { path, end: read.read(path, bytes), committed: read.committed };
}, 60_000);

let home: string;
const at = (path: string): string => join(home, path);
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-copy-'));
  await mkdir(at('swarm/raft/snap-v3-encrypted'), { recursive: true });
  for (const [path, bytes] of sample) {
    await mkdir(dirname(at(path)), { recursive: true });
    // The reserved space is left out, for speed.
    await writeFile(at(path), path === log.path ? bytes.subarray(0, log.end + 4096) : bytes);
  }
});
afterEach(() => rm(home, { recursive: true }));

interface Scene {
  /** Root certificates of the swarm, as they are asked for; the last one stays. */
  readonly roots?: string[];
  /** Called before each part of the directory is read. */
  readonly onRead?: (path: string) => Promise<void>;
  /** Called when the manager's own entry is written. */
  readonly onWrite?: () => Promise<void>;
  /** The raft index of the last change that the swarm has acknowledged. */
  readonly acknowledged?: number;
  readonly limit?: number;
}

/** @returns a manager, its own entry, and what was written there */
function managerWith({ roots = ['root'], onRead, onWrite, acknowledged = log.committed, limit = 30 }: Scene) {
  const Version = { Index: acknowledged - 1 };
  const entry = { Role: 'manager', Availability: 'drain', Labels: { place: 'cellar' } };
  const written: unknown[] = [];
  const swarm = {
    inspect: async () => ({
      Spec: { Name: 'default', Raft: { SnapshotInterval: 10_000 } },
      Version,
      TLSInfo: { TrustRoot: roots.length > 1 ? roots.shift() : roots[0] },
    }),
  };
  const info = async () => ({ Swarm: { NodeID: 'own' } });
  const nodes = {
    inspect: async () => ({ Spec: entry, Version }),
    async update(id: string, _version: unknown, spec: unknown) {
      written.push([id, spec]);
      await onWrite?.();
    },
  };
  const root = localDataRoot(home);
  const watched: ReadableRoot = {
    ...root,
    async readFiles(path) {
      await onRead?.(path);
      return root.readFiles(path);
    },
  };
  const manager = { name: 'm1', engine: { info, nodes, swarm }, root: watched, limit: seconds(limit) };
  return { manager: manager as unknown as RunningManager, written, entry };
}

test("has what a restore needs, and writes only the manager's own entry, as it was", async () => {
  await writeFile(at(`${LOG}/0.tmp`), 'reserved');
  const { manager, written, entry } = managerWith({});
  const { files, raftIndex } = await copyRunning(manager);
  expect(files.map(({ path }) => path)).toEqual([
    ...['swarm', 'swarm/docker-state.json', 'swarm/state.json'],
    ...['swarm/certificates', CERTIFICATE, KEY, 'swarm/certificates/swarm-root-ca.crt'],
    ...['swarm/raft', 'swarm/raft/snap-v3-encrypted', LOG, log.path],
  ]);
  expect(raftIndex).toBe(log.committed);
  expect(written).toEqual(written.length > 0 && written.map(() => ['own', entry]));
});

test('ends the log at its last whole record', async () => {
  await writeFile(at(log.path), (sample.get(log.path) ?? Buffer.alloc(0)).subarray(0, log.end));
  await appendFile(at(log.path), Buffer.from([200, 0, 0, 0, 0, 0, 0, 0, 8, 2]));
  const { files } = await copyRunning(managerWith({}).manager);
  expect(files.find(({ path }) => path === log.path)?.bytes.length).toBe(log.end);
});

const SECOND_LOG = `${LOG}/${'1'.padStart(16, '0')}-${'9'.padStart(16, '0')}.wal`;

test.for<[string, () => Promise<void>, () => Promise<void>]>([
  ['replaces its certificate', () => appendFile(at(CERTIFICATE), '\n'), async () => {}],
  ['begins a new log file', () => writeFile(at(SECOND_LOG), ''), () => rm(at(SECOND_LOG))],
  [
    'removes a log file',
    () => rename(at(log.path), at('elsewhere')),
    () => rename(at('elsewhere'), at(log.path)),
  ],
])('copies again when the engine %s meanwhile', async ([, change, end]) => {
  let copies = 0;
  const { manager } = managerWith({
    // Each copy begins with it.
    onWrite: () => (copies === 1 ? end() : Promise.resolve()),
    onRead: async (path) => {
      if (path === log.path && ++copies === 1) await change();
    },
  });
  const { files } = await copyRunning(manager);
  expect(copies).toBe(2);
  expect(files.some(({ path }) => path === log.path)).toBe(true);
});

test('copies again when the root certificate is replaced meanwhile, and has the new one', async () => {
  const roots = ['old', 'new'];
  const { cluster } = await copyRunning(managerWith({ roots }).manager);
  expect(cluster.TLSInfo.TrustRoot).toBe('new');
});

test('only looks, without the last change, if it is a trial', async () => {
  const quiet = managerWith({ acknowledged: log.committed + 1 });
  expect((await copyRunning(quiet.manager, true)).files.length).toBeGreaterThan(0);
  expect(quiet.written).toEqual([]);
  const damaged = managerWith({ acknowledged: log.committed + 5, limit: 0.2 });
  await expect(copyRunning(damaged.manager, true)).rejects.toMatchObject({ code: 'not-copied' });
});

test('gives up with the reason when the manager never receives a change', async () => {
  const { manager } = managerWith({ acknowledged: log.committed + 5, limit: 0.2 });
  await expect(copyRunning(manager)).rejects.toMatchObject({
    code: 'not-copied',
    message: expect.stringContaining(
      `the raft log on disk lacks the latest changes to the swarm (it reaches entry ${log.committed} of ${log.committed + 5})`,
    ),
  });
});

test('never uses a log that its own key does not open', async () => {
  const other = await releasedDirectory('31c85e4');
  await writeFile(at(KEY), other.get(KEY) ?? '');
  await expect(copyRunning(managerWith({ limit: 0.2 }).manager)).rejects.toMatchObject({
    message: expect.stringContaining('the raft key in the copy does not decrypt the raft log'),
  });
});

test.for<[string, string, (other: Buffer) => Buffer | string, string]>([
  ['damaged settings', SETTINGS, () => '', 'is damaged'],
  ['an empty root certificate', ROOT, () => '', 'is damaged'],
  ['half of one', ROOT, (other) => other.subarray(0, 300), 'is damaged'],
  ['that of another swarm', ROOT, (other) => other, 'belongs to a different swarm than'],
  ['the node certificate of another', CERTIFICATE, (other) => other, 'belongs to a different swarm than'],
])('never has %s, which the engine reads only when it starts', async ([, path, change, reason]) => {
  const other = await releasedDirectory('31c85e4');
  await writeFile(at(path), change(other.get(path) ?? Buffer.alloc(0)));
  await expect(copyRunning(managerWith({ limit: 0.2 }).manager)).rejects.toMatchObject({
    code: 'not-copied',
    message: expect.stringContaining(reason) as string,
  });
});

test('never has a certificate of another key', async () => {
  const text = String(sample.get(KEY));
  const headers = text
    .slice(0, text.indexOf('\n\n') + 2)
    .split('\n')
    .slice(1);
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const own = privateKey.export({ type: 'pkcs8', format: 'pem' });
  await writeFile(at(KEY), own.replace('\n', `\n${headers.join('\n')}`));
  await expect(copyRunning(managerWith({ limit: 0.2 }).manager)).rejects.toMatchObject({
    message: expect.stringContaining('does not belong to') as string,
  });
});

test('refuses at once what can not be copied', async () => {
  await symlink('/etc/hostname', at('swarm/certificates/link'));
  await expect(copyRunning(managerWith({}).manager)).rejects.toMatchObject({
    code: 'odd-entry',
    message: expect.stringContaining('swarm/certificates/link'),
  });
});

test.for(['swarm/certificates', 'swarm/docker-state.json', LOG])(
  'ends at once with the reason when the disk fails at %s',
  async (part) => {
    const onRead = async (path: string): Promise<void> => {
      if (path.startsWith(part)) throw Object.assign(new Error('EIO: i/o error, read'), { code: 'EIO' });
    };
    const began = Date.now();
    await expect(copyRunning(managerWith({ onRead }).manager)).rejects.toThrow('EIO: i/o error, read');
    expect(Date.now() - began).toBeLessThan(10_000);
  },
);
