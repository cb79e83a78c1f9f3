// Projects with databases of `makers.ts`, each with its backup and its restore target.
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { type Files, type Project, writeProject } from '../../compose/support/projects.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { writeImageArchive } from '../../support/image-archive.ts';
import { OF_MAKERS } from './makers.ts';

export interface OneService {
  /** It gets the name of its case, and may mount a volume `data` of its own. */
  readonly db: { readonly volumes?: readonly string[] } & Readonly<Record<string, unknown>>;
  readonly others?: object;
  /** Beside the compose file. */
  readonly files?: Files;
  readonly backup: Files;
  /** The target `db` is renamed with its service. */
  readonly restore: BackupDrillInput['restore'];
  /** They query that service. */
  readonly expect: readonly object[];
  /** Whether the drill of this case is a stack. */
  readonly isStack?: true;
}

type Cases = Readonly<Record<string, OneService>>;

/** The cases share the directory of the project, and that of the backup. */
function joinCases(project: string, cases: Cases): Project {
  const [services, volumes, files, backup, restore] = [{}, {}, {}, {}, {}];
  const expect: object[] = [];
  for (const [name, one] of Object.entries(cases)) {
    const volume = `${name}-data`;
    const mounts = one.db.volumes?.map((mount) => mount.replace(/^data:/, `${volume}:`));
    if (mounts?.some((mount) => mount.startsWith(`${volume}:`))) Object.assign(volumes, { [volume]: {} });
    const { db: target, ...targets } = one.restore ?? {};
    Object.assign(services, { [name]: { ...one.db, volumes: mounts } }, one.others);
    Object.assign(restore, { [name]: { ...target } }, targets);
    Object.assign(files, one.files);
    Object.assign(backup, one.backup);
    expect.push(...one.expect.map((expectation) => ({ ...expectation, in: name })));
  }
  const isStack = Object.values(cases).some((one) => one.isStack);
  return {
    files: { 'compose.yml': { services, volumes }, ...files },
    backup,
    drill: {
      restore,
      expect: expect as BackupDrillInput['expect'],
      images: '../images.tar',
      ...(isStack && { stack: { [project]: `../${project}/compose.yml` } }),
    },
  };
}

/** Runs one drill for each group of cases. */
export async function drillEach<N extends string>(
  groups: Readonly<Record<N, Cases>>,
): Promise<Readonly<Record<N, Report>>> {
  await using shop = await Shop.open();
  const archive = await cached(`test-images/makers@${keyOf(OF_MAKERS)}`, (path) =>
    writeImageArchive(OF_MAKERS, path),
  );
  await symlink(archive, join(shop.path, 'images.tar'));
  const drills = {} as Record<N, string>;
  for (const [name, cases] of Object.entries<Cases>(groups))
    drills[name as N] = await writeProject(shop, name, joinCases(name, cases));
  return await runDrills(drills);
}
