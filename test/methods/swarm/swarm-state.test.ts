// Swarm state as a method: what a backup leaves alone, and copies that no cluster can be made of.
import { json } from 'node:stream/consumers';
import { createReadStream } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, inject, test } from 'vitest';
import { connect } from '../../../src/lab/engine/connect.ts';
import { swarmState } from '../../../src/pipeline/backup/methods/swarm/swarm-state.ts';
import type { ArtifactMetadata } from '../../../src/model/method.ts';
import { Scope } from '../../../src/support/scope.ts';
import { Site } from '../../../src/lab/swarm/site.ts';
import { Swarm } from '../../../src/lab/swarm/swarm.ts';
import { type ArtifactStore, openArtifactStore } from '../../support/artifact-store.ts';
import { autolock, forge } from '../../support/swarm-backup-stage.ts';
import { findingOf, startUser, stateOf } from '../../support/volumes.ts';

const FILE = 'swarm.age';
const lab = inject('lab');
const state = swarmState();

interface Place extends AsyncDisposable {
  readonly site: Site;
  readonly kept: ArtifactStore;
}

async function openPlace(drill: string): Promise<Place> {
  const scope = new Scope();
  const site = await Site.open({ lab, run: `test-${process.pid}`, drill, scope });
  const kept = await openArtifactStore();
  return {
    site,
    kept,
    async [Symbol.asyncDispose]() {
      await kept[Symbol.asyncDispose]();
      await scope[Symbol.asyncDispose]();
    },
  };
}

const web = (swarm: Swarm) => startUser({ swarm, node: swarm.node('manager-1'), name: 'files' }, 'web');

describe('a single manager is lost', () => {
  let place: Place;
  let metadata: ArtifactMetadata;
  let identity: string;
  let snapshots: string;
  /** Of a later backup, made when the swarm was autolocked. */
  let locked: { readonly key: string; readonly metadata: ArtifactMetadata };

  beforeAll(async () => {
    place = await openPlace('swarm-state-lost');
    const swarm = await Swarm.start(place.site, { managers: 1, workers: 0 });
    await web(swarm);
    const before = await stateOf(swarm, 'web');
    metadata = await state.backup(swarm, place.kept.writer);
    expect(await stateOf(swarm, 'web')).toEqual(before);
    ({ identity } = (await json(createReadStream(place.kept.path('keys.json')))) as { identity: string });
    await forge({ path, identity }, FILE, 'good', {});
    const node = swarm.node('manager-1');
    snapshots = await node.exec(['ls', '/var/lib/docker/swarm/raft/snap-v3-encrypted']);
    await using later = await openArtifactStore();
    locked = { key: await autolock(node), metadata: await state.backup(swarm, later.writer) };
    await node.destroy();
  });
  afterAll(() => place[Symbol.asyncDispose]());

  const path = (file: string): string => place.kept.path(file);
  const restore = (of: ArtifactMetadata) => state.restore(place.kept.reader(of), place.site);

  /** Removes what a restore left, which has the address of the next one. */
  async function removeNodes(): Promise<void> {
    const engine = connect(lab.host);
    for (const id of await place.site.nodeContainers()) await engine.containers.remove(id);
  }
  afterEach(removeNodes);

  test('takes no raft snapshot of a single manager, which would then have no leader for 10 s', () => {
    expect(snapshots).toBe('');
  });

  test('records the raft index of the copy, and no unlock key', () => {
    expect(locked.metadata['raftIndex']).toBeGreaterThan(0);
    expect(JSON.stringify(locked.metadata)).not.toContain(locked.key);
  });

  test('reports what the engine says of a raft log with flipped bits', async () => {
    await forge({ path, identity }, 'good', FILE, { content: flipBitsOfLog });
    const { code, message, cause } = await findingOf(restore(metadata));
    expect(code, message).toBe('state-refused');
    expect(String(cause)).not.toBe('');
  });

  test('names what the backup recorded and the restored swarm does not have', async () => {
    await forge({ path, identity }, 'good', FILE, {
      manifest: (manifest) => ({
        ...manifest,
        raftIndex: 1_000_000,
        objects: {
          ...manifest.objects,
          nodes: [...manifest.objects.nodes, { id: 'n1', name: 'worker-9' }],
          secrets: [...manifest.objects.secrets, { id: 's1', name: 'token' }],
          configs: [...manifest.objects.configs, { id: 'c1', name: 'settings' }],
          networks: [...manifest.objects.networks, { id: 'w1', name: 'backbone' }],
        },
      }),
    });
    const { code, message } = await findingOf(restore(metadata));
    await forge({ path, identity }, 'good', FILE, {});
    expect(code, message).toBe('not-the-same');
    for (const expected of [
      'nodes: worker-9 (n1) is missing',
      'secrets: token (s1) is missing',
      'configs: settings (c1) is missing',
      'networks: backbone (w1) is missing',
      /expected every raft entry up to 1000000, but the swarm has only reached entry \d+/,
    ])
      expect(message).toMatch(expected);
  });

  test('refuses a backup of another address before it creates a node', async () => {
    expect(await findingOf(restore({ ...metadata, address: '192.0.2.1' }))).toMatchObject({
      code: 'moved-address',
    });
    expect(await place.site.nodeContainers()).toEqual([]);
  });
});

const LOG = /wal-v3-encrypted\/.*\.wal$/;

/** Flips two, since one may be in the padding between two entries, which is up to 7 bytes long. */
function flipBitsOfLog(name: string, bytes: Buffer): Buffer {
  // The file is as long as it may get. The engine creates the next log in advance, and it is empty.
  const end = LOG.test(name) ? bytes.findLastIndex((byte) => byte !== 0) : -1;
  return end < 0 ? bytes : flipped(flipped(bytes, end >> 1), (end >> 1) + 8);
}

function flipped(bytes: Buffer, at: number): Buffer {
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  return bytes;
}
