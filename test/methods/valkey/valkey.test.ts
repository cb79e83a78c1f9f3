// Backups of a real Valkey server: what they bring back after its volume is gone, and what is reported when they fail.
import { readFile, truncate, writeFile } from 'node:fs/promises';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, beforeEach, expect, inject, test } from 'vitest';
import { sessions, type Sessions } from '../../../fixtures/sessions/sessions.ts';
import { fillDirectory } from '../../../src/lab/containers/data-directory.ts';
import { restoreIntoEmptyVolume } from '../../../src/lab/containers/empty-volume.ts';
import type { Volume } from '../../../src/lab/containers/volume.ts';
import { valkeyAof } from '../../../src/pipeline/backup/methods/valkey/aof.ts';
import { valkeyRdb } from '../../../src/pipeline/backup/methods/valkey/rdb.ts';
import type { KeyValueMetadata } from '../../../src/databases/valkey/server.ts';
import type { ArtifactReader, ArtifactWriter } from '../../../src/model/method.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { Scope } from '../../../src/support/scope.ts';
import { Site } from '../../../src/lab/swarm/site.ts';
import { Swarm } from '../../../src/lab/swarm/swarm.ts';
import { failureOf, filesIn, finding, interruptedBy, runInVolume } from '../../support/method-lab.ts';
import { openArtifactStore, type ArtifactStore } from '../../support/artifact-store.ts';

const METHODS = { rdb: valkeyRdb(), aof: valkeyAof() };
type MethodName = keyof typeof METHODS;
const BOTH = Object.keys(METHODS) as MethodName[];

const scope = new Scope();
let swarm: Swarm;
let store: Sessions;
let contents: Awaited<ReturnType<Sessions['contents']>>;
let place: ArtifactStore;

beforeAll(async () => {
  const site = await Site.open({ lab: inject('lab'), run: `kv-${process.pid}`, drill: 'methods', scope });
  swarm = await Swarm.start(site, { managers: 1, workers: 0 });
  store = await sessions.deploy(swarm, { seed: 'valkey', size: 'small' });
  contents = await store.contents();
});
beforeEach(async () => {
  place = await openArtifactStore();
});
afterEach(() => place[Symbol.asyncDispose]());
afterAll(() => scope[Symbol.asyncDispose]());

const volume = (name: string): Volume => ({ swarm, node: swarm.node('manager-1'), name });
const storeVolume = (): Volume => volume('sessions_store');

const backUp = async (name: MethodName, writer: ArtifactWriter = place.writer): Promise<ArtifactReader> =>
  place.reader(await METHODS[name].backup(store, writer));

/** Keeps the server away from its node and removes its volume. */
async function loseVolume(): Promise<void> {
  const manager = await swarm.manager();
  await swarm.label('manager-1', { sessions: 'nowhere' });
  const remove = `docker ps -aq --filter volume=sessions_store | xargs -r docker rm -f; docker volume rm -f sessions_store`;
  await waitUntil('the volume to be gone', async () => {
    await manager.exec(['sh', '-euc', remove]);
    return { done: true };
  });
}

async function startAgain(): Promise<void> {
  await swarm.label('manager-1', { sessions: 'store' });
  await swarm.converged();
}

async function killServer(): Promise<void> {
  const { node, id } = await swarm.taskContainer(store.service);
  await node.engine.containers.kill(id);
}

/** Returns what differs from the seeded contents, by the name of the check. */
async function differences(): Promise<Record<string, readonly string[]>> {
  const found: Record<string, readonly string[]> = {};
  for (const check of store.checks(contents)) {
    const observed = await check.observe();
    if (!('compared' in observed)) throw new Error(observed.unproven);
    expect(observed.compared, check.name).toBeGreaterThan(0);
    if (observed.differences.length > 0) found[check.name] = observed.differences;
  }
  return found;
}

/** Restores into a volume of no service. @returns the result or the error */
async function attempt(name: MethodName, artifact: ArtifactReader): Promise<unknown> {
  const result = await METHODS[name].restore(artifact, volume('try')).catch((error: unknown) => error);
  if (result instanceof Error) expect(await filesIn(volume('try'))).toBe('');
  await swarm.nodes[0]?.exec(['docker', 'volume', 'rm', '--force', 'try']);
  return result;
}

test('the workload has keys of every type, binary names and expiry times', () => {
  const types = Object.values(contents.values).map((value) => String(value).split(' ')[0]);
  expect([...new Set(types)].sort()).toEqual(['hash', 'list', 'set', 'stream', 'string', 'zset']);
  expect(Object.keys(contents.values).filter((name) => name.startsWith('0x')).length).toBeGreaterThan(100);
  expect(Object.keys(contents.expiryTimes).length).toBeGreaterThan(500);
});

test('a snapshot restores keys, values and expiry times, and the server uses and keeps them', async () => {
  const server = await store.server();
  const [keysBefore] = await server.send(['DBSIZE']);
  const artifact = await backUp('rdb');
  const [, password] = /requirepass (\S+)/.exec(await secretSettings()) ?? [];
  expect(password).toMatch(/.{20}/);
  expect(JSON.stringify(artifact.metadata)).not.toContain(password);
  await server.send(['SET', 'write:late', 'x']);
  await loseVolume();
  const { keys } = await METHODS.rdb.restore(artifact, storeVolume());
  expect(keys).toBe(keysBefore);
  await startAgain();
  expect(await differences()).toEqual({});
  expect(await (await store.server()).settings('appendonly')).toEqual({ appendonly: 'yes' });
  expect(await store.present(['late'])).toEqual([]);
  const killed = await swarm.taskContainer(store.service);
  await killServer();
  // Until the swarm has noticed, it counts the killed task as running.
  await waitUntil('a new task', async () => {
    const { id } = await swarm.taskContainer(store.service).catch(() => killed);
    return id === killed.id ? { notYet: 'none runs' } : { done: true };
  });
  await swarm.converged();
  expect(await differences()).toEqual({});
});

const secretSettings = async (): Promise<string> => {
  const { node, id } = await swarm.taskContainer(store.service);
  return node.exec(['docker', 'exec', id, 'cat', '/run/secrets/store.conf']);
};

test('the checks see that a server with an AOF ignores a snapshot in its directory, and that the AOF is off', async () => {
  const artifact = await backUp('rdb');
  const metadata = artifact.metadata as unknown as KeyValueMetadata;
  await loseVolume();
  await restoreIntoEmptyVolume(storeVolume(), metadata, () =>
    fillDirectory(storeVolume(), metadata, artifact.open('dump.rdb'), ['dd', 'of=dump.rdb']),
  );
  await startAgain();
  expect((await (await store.server()).send(['PING']))[0]).toBe('PONG');
  expect(Object.keys(await differences())).toEqual(['keys and values match', 'key expiry matches']);
  await (await store.server()).send(['CONFIG', 'SET', 'appendonly', 'no']);
  expect(await differences()).toHaveProperty(['sessions accept writes']);
  await loseVolume();
  await METHODS.rdb.restore(artifact, storeVolume());
  await startAgain();
});

test('refuses a snapshot with a changed byte, with the log of the server', async () => {
  const artifact = await backUp('rdb');
  const snapshot = await readFile(place.path('dump.rdb'));
  const at = snapshot.indexOf('large:hash:1') + 30;
  snapshot.writeUInt8(snapshot.readUInt8(at) ^ 1, at);
  await writeFile(place.path('dump.rdb'), snapshot);
  expect(await attempt('rdb', artifact)).toMatchObject({
    ...finding('not-loaded'),
    output: expect.stringMatching(/Wrong RDB checksum|Internal error in RDB|Unexpected EOF/),
  });
});

test('refuses an empty snapshot', async () => {
  const artifact = await backUp('rdb');
  await truncate(place.path('dump.rdb'), 0);
  expect(await attempt('rdb', artifact)).toMatchObject(finding('not-loaded'));
});

test('refuses an AOF set with a missing file, with the log of the server', async () => {
  const artifact = await backUp('aof');
  const names = (await execa('tar', ['-tf', place.path('aof.tar')])).stdout.split('\n');
  expect(names.map((name) => name.split('.').slice(-2).join('.')).sort()).toEqual([
    'aof.manifest',
    'base.rdb',
    'incr.aof',
  ]);
  const base = names.find((name) => name.endsWith('base.rdb')) ?? '';
  await execa('tar', ['--delete', '--file', place.path('aof.tar'), base]);
  expect(await attempt('aof', artifact)).toMatchObject({
    ...finding('not-loaded'),
    output: expect.stringMatching(/[Ff]ail.*base\.rdb|base\.rdb.*No such file|exist/),
  });
});

test('refuses a restore with fewer keys or functions than the backup recorded', async () => {
  const artifact = await backUp('aof');
  const { contents } = artifact.metadata as unknown as KeyValueMetadata;
  const { 0: first = { keys: 0, expires: 0, volatile: 0 } } = contents.databases;
  expect(first.expires).toBeGreaterThan(500);
  const databases = {
    0: { ...first, keys: first.keys + 3, expires: first.expires + 1 },
    7: { keys: 1, expires: 0, volatile: 0 },
  };
  const claimed = { ...artifact.metadata, contents: { databases, libraries: ['billing'] } };
  expect(await attempt('aof', { ...artifact, metadata: claimed })).toMatchObject({
    ...finding('restore-incomplete'),
    message: [
      'the restored data differs from the backup: ',
      `database 0: expected ${first.keys + 2 - first.expires} keys that never expire, got ${first.keys - first.expires}; `,
      'database 7: expected 1 keys that never expire, got 0; ',
      '1 keys with a TTL are missing, but only 0 had expired; ',
      'functions: the library billing is missing',
    ].join(''),
  });
});

test('counts keys that expire between the backup and the restore as expired', async () => {
  const server = await store.server();
  await server.send(['SET', 'soon', 'x', 'PX', '30000']);
  const [keys] = (await server.send(['DBSIZE'])) as [number];
  const artifacts = [await backUp('rdb'), await backUp('aof')] as const;
  expect((await server.send(['EXISTS', 'soon']))[0]).toBe(1);
  await waitUntil('the key to expire', async () => {
    const [there] = await server.send(['EXISTS', 'soon']);
    return there === 0 ? { done: true } : { notYet: 'it is there' };
  });
  expect(await attempt('rdb', artifacts[0])).toEqual({ keys: keys - 1 });
  expect(await attempt('aof', artifacts[1])).toSatisfy(
    (loaded: { keys: number }) => loaded.keys === keys || loaded.keys === keys - 1,
  );
});

/** More than fits between a server and the reader of its files. */
const MANY = "for i = 1, 30 do redis.call('SET', 'big:' .. i, string.rep('x', 1048576)) end";
const BIG_KEYS = Array.from({ length: 31 }, (_, index) => `big:${index + 1}`);

/** Runs a test with 30 MB of data, which are removed then. */
async function withBigKeys(body: (server: Awaited<ReturnType<Sessions['server']>>) => Promise<void>) {
  const server = await store.server();
  await server.send(['EVAL', MANY, '0']);
  try {
    await body(server);
  } finally {
    await server.send(['DEL', ...BIG_KEYS]);
  }
}

test('copies an AOF that grows during the copy as far as it had been written, and changes no setting', () =>
  withBigKeys(async (server) => {
    const settings = await server.send(['CONFIG', 'GET', '*']);
    const grow = interruptedBy(place, async () => {
      expect(await server.send(['CONFIG', 'GET', '*'])).toEqual(settings);
      await server.send(['SET', 'big:31', 'later'], ['EVAL', MANY, '0']);
    });
    const artifact = await backUp('aof', grow);
    const [keys] = (await server.send(['DBSIZE'])) as [number];
    expect(await attempt('aof', artifact)).toEqual({ keys: keys - 1 });
  }));

test.for([1, 3])('copies an AOF again that was rewritten during the copy, up to two times (%i)', (times) =>
  withBigKeys(async (server) => {
    let left = times;
    const rewrite = interruptedBy(place, async () => {
      if (left-- <= 0) return;
      await server.send(['BGREWRITEAOF']);
      await waitUntil('the rewrite', async () =>
        (await server.info('persistence'))['aof_rewrite_in_progress'] === '0'
          ? { done: true }
          : { notYet: 'it is running' },
      );
    });
    const backup = backUp('aof', rewrite);
    if (times === 3) return expect(await failureOf(backup)).toMatchObject(finding('aof-moved'));
    const [keys] = await server.send(['DBSIZE']);
    expect(await attempt('aof', await backup)).toEqual({ keys });
  }),
);

/** Makes the server pause after each key that it writes into a file. */
const pauseAfterKeys = async (microseconds: number): Promise<void> => {
  await (await store.server()).send(['CONFIG', 'SET', 'rdb-key-save-delay', String(microseconds)]);
};

test.for([
  ['rdb', 'BGSAVE', 'rdb_bgsave_in_progress'],
  ['aof', 'BGREWRITEAOF', 'aof_rewrite_in_progress'],
] as const)('%s has everything, though a %s was running', async ([name, command, state]) => {
  const server = await store.server();
  await pauseAfterKeys(3000);
  await server.send([command]);
  await pauseAfterKeys(0);
  expect(await server.info('persistence')).toMatchObject({ [state]: '1' });
  await server.send(['SET', 'big:1', 'written while it ran']);
  const artifact = await backUp(name);
  const [keys] = await server.send(['DBSIZE']);
  expect(await attempt(name, artifact)).toEqual({ keys });
  await server.send(['DEL', ...BIG_KEYS]);
});

test.for(BOTH)(
  '%s reports a server that is killed during the backup, and the server runs again',
  async (name) => {
    await (await store.server()).send(['CONFIG', 'SET', 'rdbcompression', 'no'], ['EVAL', MANY, '0']);
    expect(await failureOf(backUp(name, interruptedBy(place, killServer)))).toMatchObject(
      finding('interrupted'),
    );
    await swarm.converged();
    await (await store.server()).send(['DEL', ...BIG_KEYS]);
    expect(await differences()).toEqual({});
  },
);

test('reports a snapshot that the server can not write, with its log', async () => {
  await runInVolume(storeVolume(), 'chown 0:0 . && chmod 755 .');
  try {
    expect(await failureOf(backUp('rdb'))).toMatchObject({
      ...finding('save-failed'),
      output: expect.stringContaining('Permission denied'),
    });
  } finally {
    await runInVolume(storeVolume(), 'chown 999:999 . && chmod 1777 .');
  }
  await backUp('rdb');
  expect(await differences()).toEqual({});
});

test('reports a wrong password with the message of the server', async () => {
  const wrongPassword = { swarm, service: store.service, passwordFile: '/run/secrets/store.conf' };
  expect(await failureOf(METHODS.rdb.backup(wrongPassword, place.writer))).toMatchObject({
    ...finding('refused'),
    message: expect.stringContaining('WRONGPASS'),
  });
});

// The tests below empty the server.

test.for(BOTH)('%s refuses a server without keys', async (name) => {
  await (await store.server()).send(['FLUSHALL']);
  expect(await failureOf(backUp(name))).toMatchObject(finding('empty-server'));
});

/** Restarts the server, with other options after its configuration. */
async function startWith(...options: readonly string[]): Promise<void> {
  const manager = await swarm.manager();
  const args = ['valkey-server', '/run/secrets/store.conf', ...options].join(' ');
  await manager.exec(['docker', 'service', 'update', '--detach=false', '--args', args, store.service]);
}

test.for([
  ['aof', 'no', 'yes'],
  ['rdb', 'yes', 'no'],
] as const)(
  '%s brings the keys back into a service that starts with appendonly %s, and was changed to %s while it ran',
  async ([name, start, running]) => {
    await startWith('--appendonly', start);
    const server = await store.server();
    await server.send(['FLUSHALL'], ['SET', 'one', '1'], ['CONFIG', 'SET', 'appendonly', running]);
    const artifact = await backUp(name);
    expect(artifact.metadata.warnings).toEqual([
      expect.stringContaining(`runs with appendonly ${running}, but its command starts it with ${start}`),
    ]);
    await loseVolume();
    expect(await METHODS[name].restore(artifact, storeVolume())).toEqual({ keys: 1 });
    await startAgain();
    expect(await (await store.server()).send(['DBSIZE'])).toEqual([1]);
  },
);

test('restores a snapshot for a server without an AOF, and refuses to copy its AOF', async () => {
  await startWith('--appendonly', 'no');
  await (await store.server()).send(['FLUSHALL'], ['SET', 'one', '1']);
  expect(await failureOf(backUp('aof'))).toMatchObject(finding('aof-off'));
  const artifact = await backUp('rdb');
  expect(artifact.metadata).toMatchObject({
    appendonly: 'no',
    contents: { databases: { 0: { keys: 1, expires: 0 } } },
    warnings: [],
  });
  await loseVolume();
  expect(await METHODS.rdb.restore(artifact, storeVolume())).toEqual({ keys: 1 });
  expect(await runInVolume(storeVolume(), 'ls')).toContain('dump.rdb\n');
});
