// Reads a drill file with `backup:`, and everything that it names on this machine. Nothing here reaches a
// backup repository.
import { dirname } from 'node:path';
import { usage } from '../../support/errors.ts';
import { sha256 } from '../../support/sha256.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { isInParts, type Target } from '../../project/drill-file/targets.ts';
import { usersOf } from '../../project/mounts/lookup.ts';
import { isWithin, type ProjectPath } from '../../project/mounts/project.ts';
import { readDrill, type ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { listExternalValues } from '../../pipeline/deploy/externals.ts';
import { findMounted } from '../../pipeline/deploy/mounted.ts';
import { planJob, type PlannedJob } from '../../pipeline/backup/job/run-job.ts';
import { planSeed, type Seed } from '../../pipeline/seed/seed.ts';
import { planStorage, type StoragePlan } from '../../pipeline/backup/storage/plan-storage.ts';
import { type Declarations, listDataMounts } from '../../pipeline/verify/baseline/stack/data-mounts.ts';
import { findPlacement, type Placement } from '../../pipeline/verify/baseline/job/placement/movable.ts';
import { findLayout, type Layout } from './layout.ts';

export interface JobDrill {
  /** Its `from` fields point to `NOWHERE`. `TakenBackup.read` points to the job's backup. */
  readonly read: ReadDrill;
  readonly storage: StoragePlan;
  readonly job: PlannedJob;
  /** Undefined without fixtures. */
  readonly seed: Seed | undefined;
  /** Whether `seed` is the user's own code. */
  readonly hasSeedFunction?: boolean;
  /** The same in every process that has read the same fields. */
  readonly digest: string;
  /** The mounted files that the nodes get from the working tree. */
  readonly ofProject: readonly ProjectPath[];
  /** What `listDataMounts` needs to know of the drill. */
  readonly declarations: Declarations;
  readonly layout: Layout;
  readonly placement: Placement;
}

/** Replaces the address of the backup until the job has run. No file can exist below this path. */
export const NOWHERE = '/dev/null/backup';

/** @throws DrillError `usage` */
export async function readJobDrill(file: string, written: BackupDrill): Promise<JobDrill> {
  const base = dirname(file);
  const storage = await planStorage(written, base);
  const plain = await readDrill(file, storage.localDrill(NOWHERE));
  const stacks = plain.stacks.map((stack) => ({ ...stack, workTree: rootOf(stack, base) }));
  const read = { ...plain, stacks, knownStacks: stacks };
  const inParts = read.targets.find(isInParts);
  if (inParts)
    throw usage(
      `restore.${inParts.name}: \`part\` can't be used in a drill with \`backup\`, which restores and compares every file`,
      'Remove `part`.',
    );
  requireTestValues(stacks, written);
  const ofProject = await findProjectFiles(read, storage);
  const declarations = { targets: dataTargets(read), storagePaths: storagePathsOf(storage) };
  const mounts = listDataMounts({ ...read, ofProject }, declarations);
  const job = await planJob(written, stacks, base);
  const layout = findLayout(read, Object.keys(written.restore), mounts);
  return {
    read,
    storage,
    job,
    seed: written.seed && planSeed(written.seed, read, base),
    digest: sha256(JSON.stringify(written)),
    ofProject,
    declarations,
    layout,
    placement: findPlacement(
      read,
      layout.mounts,
      job.services.map(({ fullName }) => fullName),
    ),
  };
}

function requireTestValues(stacks: readonly StackFacts[], written: BackupDrill): void {
  const missing = listExternalValues(stacks).find(({ kind, name }) => !written[`${kind}s`]?.[name]);
  if (missing)
    throw usage(
      `the external ${missing.kind} ${missing.name} has no value in the lab`,
      `Give it a test value in the drill file: \`${missing.kind}s: { ${missing.name}: { value: made-up } }\`.`,
    );
}

/** Without git, the project is the directory that has both the compose file and `drills/`. */
function rootOf({ files: [first = ''] }: StackFacts, base: string): string {
  return [base, dirname(base)].find((one) => one !== '/' && isWithin(first, one)) ?? dirname(first);
}

async function findProjectFiles(read: ReadDrill, storage: StoragePlan): Promise<readonly ProjectPath[]> {
  const declared = Object.entries(read.drill.restore).filter(([, one]) => 'empty' in one || 'project' in one);
  const ofBackups = storage.paths
    .filter((path) => usersOf(path, read.stacks).length > 0)
    .map((path) => [path, { empty: 'the job writes here' }] as const);
  const found = await findMounted(read, Object.fromEntries([...declared, ...ofBackups]), 'restore');
  return storage.withoutStorage(found);
}

/** Returns the mounts and subdirectories that hold the backup, with the full names of volumes. */
const storagePathsOf = (storage: StoragePlan): string[] => [
  ...storage.paths.filter((path) => path.startsWith('/')),
  ...storage.stores.flatMap(({ location }) => {
    if (location.kind === 'volume') return location.volume + location.path.replace(/\/$/, '');
    return location.kind === 'path' ? location.path : [];
  }),
];

/**
 * A runbook's targets say where it finds the backup, not which mounts have data. Only `empty` and `project`
 * count then.
 */
function dataTargets({ drill, targets }: ReadDrill): readonly Target[] {
  if (!drill.runbook) return targets;
  return Object.entries(drill.restore)
    .filter(([, entry]) => 'empty' in entry || 'project' in entry)
    .map(([name]) => ({ kind: 'empty', name, reason: '', services: [] }));
}
