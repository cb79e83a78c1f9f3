// Plans where a backup job writes inside the lab. Jobs prune, so the code that reads backups only ever gets a copy's address.
import { join } from 'node:path';
import type { MachineNeeds } from '../../../drill/conditions.ts';
import type { Aspect } from '../../../model/aspect.ts';
import { asCollected, type Collected, type Ownership } from '../../../sources/collected.ts';
import { usage } from '../../../support/errors.ts';
import { readStacks } from '../../deploy/session.ts';
import type { BackupDrill, Source } from '../../../project/drill-file/definition.ts';
import { withOneVolume } from '../../../project/mounts/data.ts';
import type { ProjectPath } from '../../../project/mounts/project.ts';
import { requireOwnValues } from './credentials.ts';
import { type LocatedSource, locateSources, nodePathsOf, storageMountsOf } from './locations.ts';
import { readPassword } from './password.ts';
import { listSources, mapSources } from './sources.ts';
import { withoutPaths } from './without-storage.ts';

/** One repository or directory. Several `from` may name it. */
export interface PlannedStore extends LocatedSource, Collected {
  /** The name of its copy's directory. */
  readonly copy: string;
  /** `collect` fills these three. */
  readonly owners: Map<number, Ownership>;
  readonly dropped: Set<Aspect>;
  readonly rewrittenLinks: string[];
}

export interface StoragePlan {
  readonly stores: readonly PlannedStore[];
  /** Whether the job initialises its repositories itself. */
  readonly createsRepository: boolean;
  readonly hasScript: boolean;
  /** The hosts to which the job reports. */
  readonly pings: readonly string[];
  /** The volumes and bind mounts that hold the backup, as in `MountFacts.source`. */
  readonly paths: readonly string[];
  /** Returns the drill with every `from` below `directory`, which `collect` fills. */
  localDrill(directory: string): BackupDrill;
  /** Replaces the copies below `directory` by their addresses in the drill file. */
  reword(message: string, directory: string): string;
  /** Removes this machine's files at the storage paths from what the lab gets. */
  withoutStorage(ofProject: readonly ProjectPath[]): ProjectPath[];
  /** Removes the copies from the needs of `localDrill`. */
  machineNeeds(needs: MachineNeeds): MachineNeeds;
}

/** Reads only the project's files. @param base directory of the drill file @throws DrillError `usage` */
export async function planStorage(written: BackupDrill, base: string): Promise<StoragePlan> {
  requireInLab(written);
  const { env, ...read } = await readStacks({ ...written, from: undefined }, base);
  const stacks = read.stacks.map(withOneVolume);
  await requireOwnValues(written, stacks, base);
  const sources = locateSources({ drill: written, stacks, base });
  const stores = new Map<string, PlannedStore>();
  const copies = new Map<string, (directory: string) => Source>();
  for (const one of sources) {
    const { source, where, field, pattern, location } = one;
    const key = JSON.stringify([field, location]);
    const password = await readPassword(one, { drill: written, stacks, env, base });
    const store: PlannedStore = stores.get(key) ?? {
      ...one,
      ...password,
      copy: `${stores.size + 1}-${field}`,
      nodePath: nodePathsOf([one])[0],
      owners: new Map(),
      dropped: new Set(),
      rewrittenLinks: [],
    };
    stores.set(key, store);
    copies.set(where, (directory) =>
      asCollected({ ...source, [field]: join(directory, store.copy, pattern) }, { ...store, ...password }),
    );
  }
  const steps = [written.backup ?? []].flat();
  return {
    stores: [...stores.values()],
    createsRepository: steps.some((step) => step['creates-repository']),
    hasScript: steps.some((step) => 'run' in step),
    pings: written.pings ?? [],
    paths: [...new Set(sources.flatMap(({ location }) => storageMountsOf(location, stacks)))],
    localDrill: (directory) => mapSources(written, (_, where) => copies.get(where)?.(directory) as Source),
    reword: (message, directory) =>
      [...stores.values()].reduce(
        (text, { copy, address }) => text.replaceAll(join(directory, copy), () => address),
        message,
      ),
    withoutStorage: (ofProject) => withoutPaths(ofProject, nodePathsOf(sources)),
    machineNeeds: (needs) => ({ ...needs, directories: [] }),
  };
}

function requireInLab(drill: BackupDrill): void {
  const sources = listSources(drill);
  if (sources.length === 0)
    throw usage(
      'the drill runs a backup job, but has no `from` field',
      'Add `from` to the drill file, and set it to the address that the backup job writes to. The supported addresses are listed in docs/reference/backup-jobs.md.',
    );
  const fetched = sources.find(({ source }) => 'fetch' in source);
  if (fetched)
    throw usage(
      `${fetched.where}.fetch: not allowed in a drill that runs a backup job`,
      'Remove `fetch`, and set `from` to the address that the job writes to. This drill restores only the backup that the job writes in the lab.',
    );
}
