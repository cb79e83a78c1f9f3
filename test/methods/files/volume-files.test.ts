// Every method of volumes on the same awkward files, with a real vault: what comes back is everything but the declared limits, and a
// restore that is short of what was backed up is a finding.
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { installSnapshotPlugin, SNAPSHOT_DRIVER } from '../../../fixtures/volume-plugin/install.ts';
import { inspectVolume, type Volume, type VolumeMethod } from '../../../src/lab/containers/volume.ts';
import { ensureImage } from '../../../src/lab/image/images.ts';
import * as methods from '../../../src/pipeline/backup/methods/methods.ts';
import type { ArtifactReader } from '../../../src/model/method.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import type { DrillError } from '../../../src/support/errors.ts';
import { Scope } from '../../../src/support/scope.ts';
import { Vault, type Kept } from '../../../src/lab/vault/vault.ts';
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

const METHODS = [
  methods.volumeArchive(),
  methods.dockerCp(),
  methods.rsync(),
  methods.rsync({ preserve: 'all' }),
  methods.restic(),
  methods.borg(),
  methods.volumeCompanion(),
  methods.volumePlugin(),
];

const scope = new Scope();
let site: TestSite;
let vault: Vault;
let files: Volume;
let snapshots: Volume;
let before: FileManifest;

beforeAll(async () => {
  site = await openTestSite('volume-files');
  [files, snapshots] = [site.volume('files'), site.volume('snapshots')];
  const { node } = files;
  await Promise.all([
    Vault.open(site.swarm.site, scope, () => {}).then((opened) => (vault = opened)),
    installSnapshotPlugin(node)
      .then(() => node.engine.volumes.create({ Name: 'snapshots', Driver: SNAPSHOT_DRIVER }))
      .then(() => seed(snapshots)),
    seed(files).then((manifest) => (before = manifest)),
  ]);
});
afterAll(async () => {
  await scope[Symbol.asyncDispose]();
  await site[Symbol.asyncDispose]();
});

const sourceOf = ({ name }: VolumeMethod): Volume => (name.startsWith('volume plugin') ? snapshots : files);

/** A backup of each method, made when a test first asks for it. */
const backups = new Map<VolumeMethod, Promise<Kept<Volume, void>>>();
/** An entry that a restore adds to the list of its artifact, after all others. */
const ONE_MORE = Buffer.from('./\xff//f 100 0:0,0644\0', 'latin1');
let claimsMore = false;
function backupOf(method: VolumeMethod): Promise<Kept<Volume, void>> {
  const claiming: VolumeMethod = {
    ...method,
    restore: (artifact, volume) => method.restore(claimsMore ? withOneMore(artifact) : artifact, volume),
  };
  const kept = backups.get(method) ?? vault.keep(claiming, sourceOf(method));
  backups.set(method, kept);
  return kept;
}

const withOneMore = (artifact: ArtifactReader): ArtifactReader => ({
  ...artifact,
  open(file) {
    async function* list(): AsyncGenerator<Buffer> {
      yield* artifact.open(file) as AsyncIterable<Buffer>;
      if (file === 'contents.list') yield ONE_MORE;
    }
    return Readable.from(list(), { objectMode: false });
  },
});

let restores = 0;
const nextVolume = (): Volume => site.volume(`restored-${++restores}`);

describe.for(METHODS)('$name', (method) => {
  test('loses exactly what it declares', async () => {
    const kept = await backupOf(method);
    const volume = nextVolume();
    await kept.restoreInto(volume);
    expect(await lostAspects(before, await readManifest(volume))).toEqual(
      await expectedLosses(method, before),
    );
  });

  test('finds that less came back than the artifact says, and leaves nothing', async () => {
    const kept = await backupOf(method);
    const volume = nextVolume();
    claimsMore = true;
    const found = await findingOf(kept.restoreInto(volume)).finally(() => (claimsMore = false));
    expect(found.code).toBe('restore-incomplete');
    const [, entries, bytes, listed, total] = SHORTFALL.exec(found.message) ?? [];
    expect([Number(listed) - Number(entries), Number(total) - Number(bytes)]).toEqual([1, 100]);
    expect(await inVolume(volume, ['ls', '-A', '/data'])).toBe('');
  });
});

const SHORTFALL = /restored (\d+) entries with (\d+) bytes \(expected (\d+) entries with (\d+) bytes\)/;

const DEVICE = '/srv/device';

describe('a volume with a device', () => {
  const options = { type: 'none', o: 'bind', device: DEVICE };
  test.for([methods.volumeArchive(), methods.dockerCp(), methods.borg()])(
    'is restored as one: $name',
    async (method) => {
      const volume = site.volume('bound');
      const { node } = volume;
      await node.exec(['mkdir', '-p', DEVICE]);
      await node.engine.volumes.create({ Name: 'bound', DriverOpts: options, Labels: { team: 'shop' } });
      await node.exec(['sh', '-c', 'echo kept >"$0/file"', DEVICE]);
      const kept = await vault.keep(method, volume);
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
    },
  );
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

  const onLocalVolumes = METHODS.filter(({ name }) => !name.startsWith('volume plugin'));
  test.for(onLocalVolumes)('come back without this protection, as declared: $name', async (method) => {
    const restored = nextVolume();
    // As it is, since the definition that was backed up has a device.
    await createTinyVolume(restored);
    await (await vault.keep(method, locked)).restoreInto(restored);
    expect(await lostAspects(manifest, await readManifest(restored))).toEqual(
      await expectedLosses(method, manifest),
    );
  });
});

/** Stands in for a share: a directory through bindfs, which does with owners what it is told. */
const SHARE = `mkdir -p /srv/shares/$1.real /srv/shares/$1
mountpoint -q /srv/shares || { mount --bind /srv/shares /srv/shares; mount --make-shared /srv/shares; }
docker run --detach --privileged --network none --volume /srv/shares:/srv/shares:rshared --entrypoint bindfs "$0" \
  -f "--$1" "/srv/shares/$1.real" "/srv/shares/$1"`;

describe('a share that does not keep owners', () => {
  const RULES = ['chown-ignore', 'chown-deny'] as const;
  beforeAll(async () => {
    const { node } = files;
    const recipe = { role: 'bindfs', registry: 'none', debian: { packages: ['bindfs'] } };
    const { reference } = await ensureImage(node.engine, recipe, 'debian');
    for (const rule of RULES) {
      const id = (await node.exec(['sh', '-euc', SHARE, reference, rule])).trim();
      await waitUntil('the share', async () => {
        const mounts = await node.exec(['cat', '/proc/mounts']);
        return mounts.includes(` /srv/shares/${rule} fuse`)
          ? { done: true }
          : { notYet: await node.engine.containers.logs(id) };
      });
    }
  });

  const restoreOnto = async (rule: (typeof RULES)[number], method: VolumeMethod): Promise<DrillError> => {
    const kept = await backupOf(method);
    const volume = nextVolume();
    const options = { type: 'none', o: 'bind', device: `/srv/shares/${rule}` };
    await volume.node.engine.volumes.create({ Name: volume.name, DriverOpts: options });
    const found = await findingOf(kept.restoreInto(volume));
    expect(await inVolume(volume, ['ls', '-A', '/data'])).toBe('');
    return found;
  };
  const LOST = {
    code: 'owners-lost',
    message: expect.stringMatching(/" changed from \d+:\d+,\d{4} to 0:\d+,\d{4} \(uid:gid,mode\)/),
  };

  test.for(METHODS.filter(({ name }) => !name.startsWith('volume plugin')))(
    'and says nothing: no restore succeeds with other owners: $name',
    async (method) => expect(await restoreOnto('chown-ignore', method)).toMatchObject(LOST),
  );

  test('and refuses to change them: borg goes on, and its restore fails', async () => {
    const borg = METHODS.find(({ name }) => name === 'borg');
    expect(await restoreOnto('chown-deny', borg as VolumeMethod)).toMatchObject(LOST);
  });
});

test('a hole of 20 GiB takes no room, neither at the vault nor in the restored volume', async () => {
  const volume = site.volume('holes');
  const size = 20 * 2 ** 30;
  await inVolume(volume, ['sh', '-euc', `cd /data; truncate -s ${size} hole; printf end >>hole`]);
  const method = methods.volumeArchive();
  const restored = nextVolume();
  await (await vault.keep(method, volume)).restoreInto(restored);
  const measured = await inVolume(restored, [
    'sh',
    '-c',
    'stat -c %s /data/hole; du -k /data/hole; tail -c 3 /data/hole',
  ]);
  const [bytes, used, end] = measured.split('\n');
  expect({ bytes, end }).toEqual({ bytes: String(size + 3), end: 'end' });
  expect(parseInt(used ?? '', 10)).toBeLessThan(1024);
});
