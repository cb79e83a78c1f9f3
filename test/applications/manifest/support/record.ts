// Runs an application with Compose on a machine of its own, and keeps the backups that its job writes there.
import { join } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../../src/lab/image/cache.mjs';
import { Hoster, TOOLS } from '../../../restore/support/machines.ts';
import { initRestic } from '../../../support/restic.ts';
import { imageArchive } from '../../support/drill.ts';
import { textOf } from '../../support/recipes.ts';
import { type Fault, RESTIC_PASSWORD, type Scenario } from './scenario.ts';

export const repositoryOf = ({ job }: Fault): string => job.join('-').replaceAll(/\W+/g, '-');

/**
 * Returns a directory with the project (`clone`), the repository after each night (`night-1`, …), and one for each fault.
 * It is reused until midnight UTC, which is within the drills' RPO. Remove it from the cache after a change to `swarm-drill manifest`.
 */
export function record(scenario: Scenario): Promise<string> {
  const { name, images, compose = 'compose.yml' } = scenario;
  const files = { 'record.sh': scriptOf(scenario), 'compose.yml': textOf(`${name}/${compose}`) };
  const today = new Date().toISOString().slice(0, 10);
  return cached(`test-backups/manifest-${name}@${keyOf(images, files, today)}`, async (out) => {
    await using hoster = await Hoster.open();
    await hoster.write(files);
    await hoster.link(join(import.meta.dirname, '../..'), 'applications');
    await hoster.link(await imageArchive(scenario), 'images.tar');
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

function scriptOf({ name, tool, overrides = '', nights = 1, faults }: Scenario): string {
  const commandOf = (fault: Fault): string => {
    const [job, ...args] = fault.job;
    return [job, `$out/${repositoryOf(fault)}`, ...args.map((arg) => `'${arg}'`)].join(' ');
  };
  const all = Object.values(faults);
  const changesProduction = ({ job }: Fault): boolean => job[0] === 'undeclared_volume';
  return [
    `export tool=${tool} RESTIC_PASSWORD=${RESTIC_PASSWORD}`,
    textOf('manifest/production/common.sh'),
    textOf(`manifest/production/${name}.sh`),
    overrides,
    'make_history',
    'night 1',
    ...all.filter((fault) => !changesProduction(fault)).map(commandOf),
    ...Array.from({ length: nights - 1 }, (_, index) => `night ${index + 2}`),
    ...all.filter(changesProduction).map(commandOf),
  ].join('\n');
}
