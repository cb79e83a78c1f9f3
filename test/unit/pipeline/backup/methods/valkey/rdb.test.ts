// What an operator has to type for a service with an append-only file: it ignores a snapshot, and starts empty.
import { expect, test, vi } from 'vitest';
import { valkeyRdb } from '../../../../../../src/pipeline/backup/methods/valkey/rdb.ts';
import { createInMemorySwarm, InMemoryArtifact } from '../../../../../support/in-memory-swarm.ts';
import { runbookOf } from '../../../../../support/runbook.ts';

const METADATA = {
  image: 'server',
  volume: 'keys',
  labels: {},
  path: '',
  owner: '999:999',
  mode: '755',
  dir: '/data',
  dbfilename: 'dump.rdb',
  appenddirname: 'appendonlydir',
  appendfilename: 'appendonly.aof',
  databases: 16,
  modules: [],
  settingsFiles: [],
  contents: { databases: {}, libraries: [] },
};

/** The restore fails where it starts a server: after its last command. */
async function commands(): Promise<string[]> {
  const { volume, engine } = createInMemorySwarm({ sh: () => ({}) });
  vi.spyOn(engine.containers, 'start').mockRejectedValue(new Error('no server runs in memory'));
  const artifact = new InMemoryArtifact().reader({ ...METADATA, appendonly: 'yes', startsWith: 'yes' });
  return runbookOf(() =>
    Promise.resolve(valkeyRdb().restore(artifact, volume('keys'))).catch(() => undefined),
  );
}

test('prints how the snapshot becomes an AOF, too', async () => {
  const [write, load, ...others] = await commands();
  expect(write).toMatch(/^manager-1: docker run --rm -i -v keys:\/volume server sh -c '.*' <dump\.rdb$/);
  expect(load).toMatch(
    /--appendonly no .*config set appendonly yes; .*aof_rewrite_.*shutdown; wait; chown -R 999:999/,
  );
  expect(others).toEqual([]);
});
