// Databases that are a file, put into a volume before its service starts.
import { execFileSync } from 'node:child_process';
import { gzipSync } from 'node:zlib';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { loadSqlite } from '../../../src/databases/sqlite/load.ts';
import { execInTask, findTask } from '../../../src/lab/containers/task.ts';
import { loadRdb } from '../../../src/databases/valkey/load-rdb.ts';
import { failureOf, finding, runInVolume, useMethodLab } from '../../support/method-lab.ts';

const lab = useMethodLab('dump-files', async () => {});

const SHOP = `CREATE TABLE notes (id INTEGER PRIMARY KEY, body TEXT); INSERT INTO notes VALUES (1, 'a;
b'), (2, 'Jane');`;
const sqlite = (...commands: string[]): Buffer => execFileSync('sqlite3', [':memory:', SHOP, ...commands]);
const stream = (bytes: Buffer): Readable => Readable.from([bytes], { objectMode: false });

test('puts an SQLite database and its dump into a volume, and names all that is wrong with a dump', async () => {
  const volume = { ...lab.volume('app'), image: lab.swarm.imageOf('valkey'), mountedAt: '/data' };
  const target = { ...volume, path: 'db/app.sqlite' };
  const dump = sqlite('.dump');
  expect(await loadSqlite(target, stream(gzipSync(dump)))).toMatchObject({
    tables: 1,
    rows: 2,
    counted: { amounts: { tables: { notes: 2 } } },
  });
  const file = Buffer.from(await runInVolume(volume, 'base64 db/app.sqlite'), 'base64');
  await runInVolume(volume, 'rm db/app.sqlite');
  expect(await loadSqlite(target, stream(file))).toMatchObject({
    tables: 1,
    rows: 2,
    counted: { amounts: { tables: { notes: 2 } } },
  });
  expect(await runInVolume(volume, 'stat -c %u:%g db db/app.sqlite')).toBe('999:999\n999:999\n');

  const half = await failureOf(loadSqlite(target, stream(dump.subarray(0, dump.length - 20))));
  expect(half).toMatchObject({
    ...finding('dump-failed'),
    message: 'db/app.sqlite: the dump ends too early: it has no COMMIT',
  });
  expect(await failureOf(loadSqlite(target, stream(file.subarray(0, 5000))))).toMatchObject(
    finding('dump-failed'),
  );
  const wrong = `${String(dump).replace('COMMIT;', '')}CREATE VIRTUAL TABLE map USING atlas(at);
INSERT INTO notes VALUES (1, 'Ann');
INSERT "Ann" INTO notes;
COMMIT;
`;
  expect(await failureOf(loadSqlite(target, stream(Buffer.from(wrong))))).toMatchObject({
    ...finding('dump-failed'),
    message: 'db/app.sqlite: no such module: atlas',
    output: 'near "…": syntax error\nUNIQUE constraint failed: notes.id\nno such module: atlas',
  });
  expect(await runInVolume(volume, 'ls db')).toBe('app.sqlite\n');
});

test.for(['no', 'yes'])('a server with appendonly %s finds the keys of a snapshot', async (appendonly) => {
  const image = lab.swarm.imageOf('valkey');
  const stack = (volume: string): string => `
version: '3.8'
services:
  cache:
    image: ${image}
    command: [valkey-server, --appendonly, '${appendonly}']
    volumes: ['${volume}:/data']
    deploy: { endpoint_mode: dnsrr }
volumes: { ${volume}: {} }
`;
  const name = `kv-${appendonly}`;
  await lab.swarm.deploy(`${name}-old`, stack('data'));
  await lab.swarm.converged();
  const old = await findTask({ swarm: lab.swarm, service: `${name}-old_cache` });
  // A task runs before its server listens.
  const ready = 'until valkey-cli ping >/dev/null 2>&1; do sleep 0.1; done';
  const write = `${ready}; valkey-cli set order 17 >/dev/null && valkey-cli save >/dev/null && cat /data/dump.rdb`;
  const { output } = await execInTask(old, ['sh', '-c', write], { code: 'test', read: buffer });

  const volume = { ...lab.volume(`${name}-new_data`), image, mountedAt: '/data' };
  expect(await loadRdb(volume, stream(output))).toEqual({
    keys: 1,
    counted: { amounts: { objects: { 'keys in db0': 1 } }, flaws: {} },
  });
  await lab.swarm.deploy(`${name}-new`, stack('data'));
  await lab.swarm.converged();
  expect(
    await lab.swarm.execInTask(`${name}-new_cache`, ['sh', '-c', `${ready}; valkey-cli get order`]),
  ).toBe('17\n');

  const broken = { ...lab.volume(`${name}-broken`), image, mountedAt: '/data' };
  const error = await failureOf(loadRdb(broken, stream(output.subarray(0, output.length - 20))));
  expect(error).toMatchObject({ ...finding('not-loaded'), message: expect.stringMatching(/Unexpected EOF/) });
  expect(JSON.stringify(error)).not.toContain('order');
});
