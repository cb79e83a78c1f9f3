// Runs Synapse with Compose on a machine of its own, and keeps the backups that its job writes there.
import { join } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../../src/lab/image/cache.mjs';
import { Hoster, TOOLS } from '../../../restore/support/machines.ts';
import { initRestic } from '../../../support/restic.ts';
import { POSTGRES_IMAGE } from '../../gitea/image.ts';
import { imageArchive } from '../../support/drill.ts';
import { textOf } from '../../support/recipes.ts';
import { SYNAPSE_IMAGE } from '../../synapse/image.ts';

export const RESTIC_PASSWORD = 'backup-secret';
export const SYNAPSE = { name: 'synapse', images: [SYNAPSE_IMAGE, POSTGRES_IMAGE] };

const SCRIPT = [
  `export RESTIC_PASSWORD=${RESTIC_PASSWORD}`,
  textOf('manifest/production/common.sh'),
  textOf('manifest/production/synapse.sh'),
  'make_history',
  'night 1',
  'faulty_job $out/faulty',
  ...[2, 3, 4, 5].map((night) => `night ${night}`),
].join('\n');

/**
 * Returns a directory with the project (`clone`), the repository after each night (`night-1` to `night-5`), and that of a faulty job (`faulty`).
 * It is reused until midnight UTC, which is within the drills' RPO. Remove it from the cache after a change to `swarm-drill manifest`.
 */
export function record(): Promise<string> {
  const { name, images } = SYNAPSE;
  const files = { 'record.sh': SCRIPT, 'compose.yml': textOf(`${name}/compose.yml`) };
  const today = new Date().toISOString().slice(0, 10);
  return cached(`test-backups/manifest-${name}@${keyOf(images, files, today)}`, async (out) => {
    await using hoster = await Hoster.open();
    await hoster.write(files);
    await hoster.link(join(import.meta.dirname, '../..'), 'applications');
    await hoster.link(await imageArchive(SYNAPSE), 'images.tar');
    await initRestic(join(hoster.shared, 'empty-repository'), RESTIC_PASSWORD);
    const { root } = await hoster.rent('production', 10);
    await root.ok(`docker load --input /mnt/tools.tar
docker run --rm --interactive --volume /uploads:/uploads --entrypoint python3 ${TOOLS.names.join()} - /uploads 24 </mnt/applications/support/uploads.py
docker rmi ${TOOLS.names.join()}
docker load --input /mnt/images.tar
mkdir /srv/${name}; cd /srv/${name}; cp /mnt/compose.yml .
bash /mnt/record.sh`);
    await execa('cp', ['--archive', join(hoster.shared, 'recorded'), out]);
  });
}
