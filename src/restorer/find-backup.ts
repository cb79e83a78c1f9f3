// Finds the newest backup, the other files and values that the restore needs, and the data that no target restores.
import { toDrillFile } from '../drill/file-name.ts';
import type { StoredBackup } from '../drill/stored-plan.ts';
import { readExternalValues, type ReadValue } from '../pipeline/deploy/externals.ts';
import { findCopies } from '../pipeline/locate/copies/find-copies.ts';
import { listNeededFiles } from '../pipeline/locate/copies/needed-files.ts';
import { type FindOptions, findStored, storesOf } from '../pipeline/locate/find-stored.ts';
import { canProve, findOrigins, type Origins } from '../pipeline/locate/origins/find-origins.ts';
import { requireEntries } from '../pipeline/locate/origins/missing-entries.ts';
import { requireContainedLinks } from '../pipeline/locate/restored-links.ts';
import { findUnused } from '../pipeline/locate/unused.ts';
import type { ReadDrill } from '../pipeline/plan/read-drill.ts';
import { intoFolder } from '../pipeline/restore/runbook/runbook-targets.ts';
import { findSwarmFile, type SwarmFile } from '../pipeline/restore/swarm/file.ts';
import { requireHeaders } from '../pipeline/verify/expect/header-values.ts';
import { partsFile } from '../pipeline/verify/trends/parts/memory.ts';
import type { FoundBackup } from './found-backup.ts';
import type { Restorer } from './restorer.ts';

/** Returns the options for searching the drill's backup sources. By default, the sources are opened again. */
export const findOptionsOf = (
  { base, drill, targets, stacks }: ReadDrill,
  open = storesOf(base),
): FindOptions => ({
  base,
  rpo: drill.rpo,
  restored: targets.filter((target) => target.kind === 'files'),
  bindMounts: stacks
    .flatMap(({ services }) => services.flatMap(({ mounts }) => mounts))
    .flatMap(({ kind, source }) => (kind === 'bind' ? source : [])),
  open,
});

/** Reads the values of external secrets and configs that neither the swarm state nor the runbook provides. */
export const readExternals = (
  { drill, base }: ReadDrill,
  restorer: Restorer,
  swarm: SwarmFile | undefined,
): Promise<ReadValue[]> => readExternalValues(restorer.needingValues(swarm), { ...drill, base });

interface Wanted {
  readonly at: string | undefined;
  readonly reports?: string | undefined;
  /** Names of the targets to look for. Default: all. */
  readonly only?: ReadonlySet<string> | undefined;
  /** Set if a baseline shows what is missing: the backup is then not searched for gaps. */
  readonly origins?: Origins;
}

/** @throws DrillError also if the drill could not prove anything with what was found */
export async function findBackup(
  read: ReadDrill,
  restorer: Restorer,
  { at, reports, only, origins: known }: Wanted,
): Promise<FoundBackup> {
  const { drill, targets } = read;
  const options = { ...findOptionsOf(read), ...(at !== undefined && { at, rpo: undefined }) };
  const parts = {
    file: reports && partsFile(reports, toDrillFile(read.file).name),
    isKept: at === undefined,
  };
  const [stored, swarm] = await Promise.all([
    findStored(
      targets.filter(({ name }) => only?.has(name) ?? true),
      { ...options, parts },
    ),
    findSwarmFile(drill, options),
  ]);
  await requireContainedLinks(read.stacks, stored);
  const externals = await readExternals(read, restorer, swarm);
  // A missing header value must fail the drill before the recovery time starts to count.
  await requireHeaders(drill.expect, read.base);
  // This comes after the search, so that a missing backup is reported rather than a missing restore target.
  const origins = known ?? (await findOrigins({ ...read, options, withFetched: true }));
  if (origins.missingEntries.length > 0 && !canProve(origins.missingEntries, targets))
    requireEntries(origins.missingEntries);
  const broughtAlong = await restorer.readBroughtAlong();
  const unused = known ? [] : await findUnused(stored, read);
  // A drill whose compose files are in the backup may need no file of this machine.
  const needed = (drill.runbook ?? known) ? [] : await listNeededFiles(read);
  return {
    stored: stored.map(intoFolder),
    swarm,
    externals,
    at,
    broughtAlong,
    unused,
    findCopies: needed.length === 0 ? undefined : () => findCopies(needed, { ...read, stored, options }),
    ...origins,
  };
}

/** If the newest backup lacks a restore target, lists the last backup that has it. */
export async function listBackups(read: ReadDrill, at = new Date().toISOString()): Promise<StoredBackup[]> {
  const stored = await findStored(read.targets, { ...findOptionsOf(read), at });
  return stored.map(({ target, item }) => ({
    of: target.name,
    takenAt: item.changedAt.toISOString(),
    name: item.pointName,
  }));
}
