// What goes on during a backup is no failure of it: another backup, a log that grows, and sessions that come and go.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { borg, restic, rsync, volumeArchive } from '../../../src/pipeline/backup/methods/methods.ts';
import type { ArtifactFact } from '../../../src/model/artifact.ts';
import { Scope } from '../../../src/support/scope.ts';
import { Vault } from '../../../src/lab/vault/vault.ts';
import {
  expectedLosses,
  inVolume,
  lostAspects,
  openTestSite,
  readManifest,
  seed,
  type TestSite,
} from '../../support/volumes.ts';

const scope = new Scope();
const artifacts: ArtifactFact[] = [];
let site: TestSite;
let vault: Vault;

beforeAll(async () => {
  site = await openTestSite('busy');
  vault = await Vault.open(site.swarm.site, scope, (fact) => artifacts.push(fact));
  await seed(site.volume('busy'), { files: 500, largeMiB: 16 });
  await inVolume(site.volume('busy'), ['mkdir', '/data/active']);
});
afterAll(async () => {
  await scope[Symbol.asyncDispose]();
  await site[Symbol.asyncDispose]();
});

// The vault lets backups to one account take turns, whatever their method.
test('two backups at the same time into a repository that does not exist yet each restore their own volume', async () => {
  const method = restic();
  const seeded = await Promise.all(
    ['first', 'second'].map(async (name, index) => {
      const volume = site.volume(name);
      return { volume, before: await seed(volume, { files: 10 + index, largeMiB: 1 }) };
    }),
  );
  const backups = await Promise.all(
    seeded.map(async (one) => ({ ...one, kept: await vault.keep(method, one.volume) })),
  );
  for (const { volume, before, kept } of backups) {
    const target = site.volume(`restored-${volume.name}`);
    await kept.restoreInto(target);
    expect(await lostAspects(before, await readManifest(target))).toEqual(
      await expectedLosses(method, before),
    );
  }
});

/** For a minute at most. */
const WRITE = `cd "$0"; rm -f stop; end=$(($(date +%s) + 60)); turn=0
  while [ ! -e stop ] && [ "$(date +%s)" -lt $end ]; do
    turn=$((turn + 1)); echo $turn | tee -a large >active/$turn; rm -f active/$((turn - 50))
  done`;

test.for([volumeArchive(), borg(), restic(), rsync()])(
  '$name backs up a volume that changes meanwhile, names what did, and restores the rest',
  async (method) => {
    const busy = site.volume('busy');
    const { Mountpoint } = await busy.node.engine.volumes.inspect(busy.name);
    const writing = busy.node.exec(['sh', '-c', WRITE, Mountpoint]);
    const kept = await vault.keep(method, busy).finally(async () => {
      await inVolume(busy, ['touch', '/data/stop']);
      await writing;
    });
    expect(artifacts.at(-1)?.warnings).toEqual([
      expect.stringMatching(/during the backup, so not compared after a restore: \d+ entries \("active\//),
    ]);
    await kept.restoreInto(site.volume(`from ${method.name}`.replaceAll(/\W+/g, '-')));
  },
);
