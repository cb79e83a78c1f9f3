// The volume plugin: a driver with snapshots on a real engine, used by a service, backed up, and restored.
import { readFile, writeFile } from 'node:fs/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { ArtifactWriter } from '../../../src/model/method.ts';
import type { Volume } from '../../../src/lab/containers/volume.ts';
import { volumeArchive } from '../../../src/pipeline/backup/methods/volume/volume-archive.ts';
import { volumePlugin } from '../../../src/pipeline/backup/methods/volume/volume-plugin.ts';
import {
  installSnapshotPlugin,
  SNAPSHOT_DRIVER,
  SNAPSHOT_STATE,
} from '../../../fixtures/volume-plugin/install.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { followAdvice } from '../../support/advice.ts';
import { useMethodLab } from '../../support/method-lab.ts';
import {
  expectedLosses,
  findingOf,
  inVolume,
  lostAspects,
  readManifest,
  seed,
  startUser,
  stateOf,
} from '../../support/volumes.ts';

const plugin = volumePlugin({ driver: SNAPSHOT_DRIVER });
const FILE = 'volume.tar.zst';

const createVolume = ({ node, name }: Volume) =>
  node.engine.volumes.create({ Name: name, Driver: SNAPSHOT_DRIVER });

const site = useMethodLab('volume-plugin', async ({ volume }) => {
  const files = volume('files');
  await installSnapshotPlugin(files.node);
  await createVolume(files);
  const before = await seed(files);
  await startUser(files, 'web', { driver: SNAPSHOT_DRIVER });
  return { before };
});

const here = () => site.volume('').node.engine;
const make = (name: string) => createVolume(site.volume(name));
const volumes = async () => (await here().volumes.list()).map(({ Name }) => Name);
/** Also while it is in use. */
const disable = () => site.volume('').node.exec(['docker', 'plugin', 'disable', '--force', SNAPSHOT_DRIVER]);
const lost = async (name: string) => lostAspects(site.prepared.before, await readManifest(site.volume(name)));

describe('backup', () => {
  test('removes the snapshot when the reader is killed', async () => {
    const service = await stateOf(site.swarm, 'web');
    await make('big');
    await seed(site.volume('big'), { files: 0, largeMiB: 96 });
    const killing: ArtifactWriter = {
      ...site.kept.writer,
      pipeFrom: async (file, end) => {
        const [snapshot = ''] = Object.keys(end.volumes);
        const killed = waitUntil('the reader to be killed', async () => {
          const [reader] = await here().containers.list({ filters: { volume: [snapshot] } });
          return reader ? { done: await here().containers.kill(reader.Id) } : { notYet: 'there is none' };
        });
        await Promise.all([site.kept.writer.pipeFrom(file, end), killed]);
      },
    };
    const killed = await findingOf(plugin.backup(site.volume('big'), killing));
    expect(killed).toMatchObject({ code: 'tar-failed', message: 'tar: exit code 137' });
    await removed('big');
    expect(await volumes()).toEqual(['files']);
    expect(await stateOf(site.swarm, 'web')).toEqual(service);
  });
});

describe('restore', () => {
  test('creates the volume with its driver, and loses exactly the declared aspects', async () => {
    const taken = await plugin.backup(site.volume('files'), site.kept.writer);
    await plugin.restore(site.kept.reader(taken), site.volume('again'));
    expect(await lost('again')).toEqual(await expectedLosses(plugin, site.prepared.before));
    expect((await here().volumes.inspect('again')).Driver).toBe(SNAPSHOT_DRIVER);
    expect(plugin.loses).toEqual(volumeArchive().loses);
    await removed('again');
  });

  test('refuses an artifact that is truncated, and leaves the volume empty', async () => {
    const taken = await plugin.backup(site.volume('files'), site.kept.writer);
    const whole = await readFile(site.kept.path(FILE));
    await writeFile(site.kept.path(FILE), whole.subarray(0, whole.length / 2));
    const damaged = site.volume('damaged');
    expect(await findingOf(plugin.restore(site.kept.reader(taken), damaged))).toMatchObject({
      code: 'tar-failed',
      output: expect.stringContaining('Unexpected EOF'),
    });
    expect(await inVolume(damaged, ['ls', '-A', '/data'])).toBe('');
    await removed('damaged');
  });
});

test('refuses a backup while the plugin is disabled', async () => {
  const { node } = site.volume('');
  onTestFinished(() => installSnapshotPlugin(node));
  await disable();
  const refused = await findingOf(plugin.backup(site.volume('files'), site.kept.writer));
  expect(refused).toMatchObject({ code: 'no-plugin', message: expect.stringContaining('disabled') });
  await followAdvice(refused, (command) => node.exec(['sh', '-euc', command]));
  await plugin.backup(site.volume('files'), site.kept.writer);
});

describe('reports a full disk', () => {
  /** Gives the driver a disk of 1 MiB for the rest of the test. */
  async function shrinkDisk(): Promise<void> {
    const { node } = site.volume('');
    const lostBefore = await lost('files');
    onTestFinished(async () => {
      await disable();
      await node.exec(['umount', SNAPSHOT_STATE]);
      await installSnapshotPlugin(node);
      expect(await lost('files')).toEqual(lostBefore);
    });
    await disable();
    await node.exec(['mount', '-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', SNAPSHOT_STATE]);
    await installSnapshotPlugin(node);
  }

  test('during a snapshot, and leaves none', async () => {
    await shrinkDisk();
    await make('tiny');
    await inVolume(site.volume('tiny'), ['dd', 'if=/dev/urandom', 'of=/data/file', 'bs=1k', 'count=600']);
    const noRoom = await findingOf(plugin.backup(site.volume('tiny'), site.kept.writer));
    expect(noRoom).toMatchObject({ code: 'snapshot-failed' });
    expect(String(noRoom.cause)).toContain('No space left on device');
    expect(await volumes()).toEqual(['tiny']);
    await removed('tiny');
  });
});

/** Retries: the engine removes the container that used the volume a moment later. */
const removed = (name: string) =>
  waitUntil(`${name} to be free`, async () => {
    await here().volumes.remove(name);
    return { done: true };
  });
