// Projects around one database of `makers.ts`, each with its backup and its drill.
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { type Files, writeProject } from '../../compose/support/projects.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { OF_MAKERS } from './makers.ts';

export interface OneService {
  /** It is called `db`, and may mount the volume `data`. */
  readonly db: object;
  readonly others?: object;
  /** Beside the compose file. */
  readonly files?: Files;
  readonly backup: Files;
  readonly restore: BackupDrillInput['restore'];
  readonly expect: BackupDrillInput['expect'];
  readonly isStack?: true;
}

/** `ONLY=name,name` leaves out the others. */
export async function drillEach<N extends string>(
  all: Readonly<Record<N, OneService>>,
): Promise<Readonly<Record<N, Report>>> {
  await using shop = await Shop.open();
  const archive = await cached(`test-images/makers@${keyOf(OF_MAKERS)}`, (path) =>
    writeImageArchive(OF_MAKERS, path),
  );
  await symlink(archive, join(shop.path, 'images.tar'));
  const drills = {} as Record<N, string>;
  for (const [name, one] of Object.entries<OneService>(all)) {
    if (process.env['ONLY']?.split(',').includes(name) === false) continue;
    const { db, others, files, backup, isStack, ...fields } = one;
    const services = { db, ...others };
    const volumes = JSON.stringify(services).includes('"data:') ? { data: {} } : {};
    drills[name as N] = await writeProject(shop, name, {
      files: { 'compose.yml': { services, volumes }, ...files },
      backup,
      drill: {
        ...fields,
        images: '../images.tar',
        ...(isStack && { stack: { [name]: `../${name}/compose.yml` } }),
      },
    });
  }
  return await runDrills(drills);
}
