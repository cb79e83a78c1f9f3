// Two backups at the same time into a repository that does not exist yet: both are complete, and each restores its own volume.
import { expect, test } from 'vitest';
import { borg } from '../../../src/pipeline/backup/methods/volume/borg.ts';
import { restic } from '../../../src/pipeline/backup/methods/volume/restic.ts';
import { rsync } from '../../../src/pipeline/backup/methods/volume/rsync.ts';
import { Scope } from '../../../src/support/scope.ts';
import { Vault } from '../../../src/lab/vault/vault.ts';
import { useMethodLab } from '../../support/method-lab.ts';
import { expectedLosses, lostAspects, readManifest, seed } from '../../support/volumes.ts';

const place = useMethodLab('side-by-side', async () => undefined);

test.for([restic(), borg(), rsync()])('$name', async (method) => {
  await using scope = new Scope();
  const vault = await Vault.open(place.swarm.site, scope, () => undefined);
  const volumes = ['first', 'second'].map((name) => place.volume(`${method.name}-${name}`));
  const before = await Promise.all(
    volumes.map((volume, index) => seed(volume, { files: 10 + index, largeMiB: 1 })),
  );
  const kept = await Promise.all(volumes.map((volume) => vault.keep(method, volume)));
  for (const [index, point] of kept.entries()) {
    const target = place.volume(`${method.name}-restored-${index}`);
    await point.restoreInto(target);
    const seeded = before[index] as (typeof before)[number];
    expect(await lostAspects(seeded, await readManifest(target))).toEqual(
      await expectedLosses(method, seeded),
    );
  }
});
