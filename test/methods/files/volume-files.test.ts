// What all methods of volumes share, on awkward files and with a real vault: everything but the declared limits is restored, and a restore
// that differs from what was backed up is a finding. The file of each other method tests what that one loses.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { inspectVolume, type Volume, type VolumeMethod } from '../../../src/lab/containers/volume.ts';
import * as methods from '../../../src/pipeline/backup/methods/methods.ts';
import type { ArtifactReader } from '../../../src/model/method.ts';
import type { DrillError } from '../../../src/support/errors.ts';
import { Scope } from '../../../src/support/scope.ts';
import { Vault } from '../../../src/lab/vault/vault.ts';
import {
  createTinyVolume,
  entryOf,
  expectedLosses,
  findingOf,
  inVolume,
  lostAspects,
  openTestSite,
  readManifest,
  seed,
  type FileManifest,
  type TestSite,
} from '../../support/volumes.ts';

const archive = methods.volumeArchive();

const scope = new Scope();
let site: TestSite;
let vault: Vault;
let files: Volume;
let before: FileManifest;

beforeAll(async () => {
  site = await openTestSite('volume-files');
  files = site.volume('files');
  [vault, before] = await Promise.all([Vault.open(site.swarm.site, scope, () => {}), seed(files)]);
});
afterAll(async () => {
  await scope[Symbol.asyncDispose]();
  await site[Symbol.asyncDispose]();
});

let restores = 0;
const nextVolume = (): Volume => site.volume(`restored-${++restores}`);

test('a volume archive loses exactly what it declares', async () => {
  const volume = nextVolume();
  await (await vault.keep(archive, files)).restoreInto(volume);
  expect(await lostAspects(before, await readManifest(volume))).toEqual(
    await expectedLosses(archive, before),
  );
});

type ListEdit = (list: string) => string;

const withList = (artifact: ArtifactReader, edit: ListEdit): ArtifactReader => ({
  ...artifact,
  open(file) {
    if (file !== 'contents.list') return artifact.open(file);
    async function* edited(): AsyncGenerator<Buffer> {
      yield Buffer.from(edit((await buffer(artifact.open(file))).toString('latin1')), 'latin1');
    }
    return Readable.from(edited(), { objectMode: false });
  },
});

/** Restores a backup whose list of entries is edited, and expects that nothing is left. Returns the finding. */
async function restoreWithList(edit: ListEdit): Promise<DrillError> {
  const method: VolumeMethod = {
    ...archive,
    restore: (artifact, volume) => archive.restore(withList(artifact, edit), volume),
  };
  const kept = await vault.keep(method, files);
  const volume = nextVolume();
  const found = await findingOf(kept.restoreInto(volume));
  expect(await inVolume(volume, ['ls', '-A', '/data'])).toBe('');
  return found;
}

const SHORTFALL = /restored (\d+) entries with (\d+) bytes \(expected (\d+) entries with (\d+) bytes\)/;

test('finds that less was restored than the artifact says, and leaves nothing', async () => {
  // The entry is sorted after all others.
  const found = await restoreWithList((list) => `${list}./\xff//f 100 0:0,0644\0`);
  expect(found.code).toBe('restore-incomplete');
  const [, entries, bytes, listed, total] = SHORTFALL.exec(found.message) ?? [];
  expect([Number(listed) - Number(entries), Number(total) - Number(bytes)]).toEqual([1, 100]);
});

test('finds that a file has another owner than the artifact says, and leaves nothing', async () => {
  const found = await restoreWithList((list) => list.replace(/(?<=\.\/large\/\/f \d+ )1000:/, '1001:'));
  expect(found).toMatchObject({
    code: 'owners-lost',
    message: expect.stringContaining('"large" changed from 1001:1000,0640 to 1000:1000,0640 (uid:gid,mode)'),
  });
});

const DEVICE = '/srv/device';

test('a volume with a device is restored as one', async () => {
  const options = { type: 'none', o: 'bind', device: DEVICE };
  const volume = site.volume('bound');
  const { node } = volume;
  await node.exec(['mkdir', '-p', DEVICE]);
  await node.engine.volumes.create({ Name: 'bound', DriverOpts: options, Labels: { team: 'shop' } });
  await node.exec(['sh', '-c', 'echo kept >"$0/file"', DEVICE]);
  const kept = await vault.keep(archive, volume);
  await node.engine.volumes.remove('bound');

  const refused = await findingOf(kept.restoreInto(volume));
  expect(refused.code).toBe('volume-not-empty');
  expect(await inspectVolume(volume)).toBeUndefined();
  await node.exec(['rm', '-r', DEVICE]);
  const unmountable = await findingOf(kept.restoreInto(volume));
  expect(unmountable).toMatchObject({
    code: 'volume-not-mounted',
    hint: expect.stringContaining(DEVICE),
  });
  expect(await inspectVolume(volume)).toBeUndefined();
  await node.engine.volumes.create({ Name: 'bound' });
  const plain = await findingOf(kept.restoreInto(volume));
  expect(plain.code).toBe('other-volume');
  const removal = ['docker', 'volume', 'rm', 'bound'];
  expect(plain.hint).toContain(`swarm.node('${node.name}').exec(['${removal.join("', '")}'])`);
  await node.exec(removal);

  await node.exec(['mkdir', DEVICE]);
  await kept.restoreInto(volume);
  expect(await inspectVolume(volume)).toMatchObject({ Options: options, Labels: { team: 'shop' } });
  expect(await node.exec(['cat', `${DEVICE}/file`])).toBe('kept\n');
  await node.engine.volumes.remove('bound');
  await node.exec(['rm', '-r', DEVICE]);
});

/** A file that is immutable and one that is append-only, on a file system in memory, which goes with the node. */
const PROTECT = `import fcntl, os, struct
for name, flag in (('immutable', 0x10), ('append-only', 0x20)):
    file = os.open(f'/data/{name}', os.O_CREAT | os.O_RDWR, 0o644)
    os.write(file, name.encode())
    fcntl.ioctl(file, 0x40086602, struct.pack('q', flag))`;

describe('immutable and append-only files', () => {
  let locked: Volume;
  let manifest: FileManifest;
  beforeAll(async () => {
    locked = site.volume('locked');
    const { node, swarm } = locked;
    await createTinyVolume(locked);
    const protect = ['python3', '-c', PROTECT];
    const run = ['docker', 'run', '--rm', '--privileged', '--network', 'none', '--volume', 'locked:/data'];
    await node.exec([...run, swarm.imageOf('tools'), ...protect]);
    manifest = await readManifest(locked);
    expect(await entryOf(manifest, 'immutable')).toMatchObject({ flags: 'i' });
  });

  // borg alone keeps other flags.
  test.for([archive, methods.borg()])(
    'come back without this protection, as declared: $name',
    async (method) => {
      const restored = nextVolume();
      // As it is, since the definition that was backed up has a device.
      await createTinyVolume(restored);
      await (await vault.keep(method, locked)).restoreInto(restored);
      expect(await lostAspects(manifest, await readManifest(restored))).toEqual(
        await expectedLosses(method, manifest),
      );
    },
  );
});

test('a hole of 20 GiB takes no room, neither at the vault nor in the restored volume', async () => {
  const volume = site.volume('holes');
  const size = 20 * 2 ** 30;
  await inVolume(volume, ['sh', '-euc', `cd /data; truncate -s ${size} hole; printf end >>hole`]);
  const restored = nextVolume();
  await (await vault.keep(archive, volume)).restoreInto(restored);
  const measured = await inVolume(restored, [
    'sh',
    '-c',
    'stat -c %s /data/hole; du -k /data/hole; tail -c 3 /data/hole',
  ]);
  const [bytes, used, end] = measured.split('\n');
  expect({ bytes, end }).toEqual({ bytes: String(size + 3), end: 'end' });
  expect(parseInt(used ?? '', 10)).toBeLessThan(1024);
});
