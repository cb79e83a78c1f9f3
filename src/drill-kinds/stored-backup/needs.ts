// Checks what a drill of a stored backup needs, before anything starts: compose files, secret values, the
// backup and disk space.
import { openPackedDump } from '../../databases/common/dump-in-tar.ts';
import type { CheckedNeed, Room } from '../../drill/conditions.ts';
import type { NamedImage } from '../../lab/lab.ts';
import { describeExternalValues } from '../../pipeline/deploy/externals.ts';
import { hasNoApplication, type Stacks } from '../../pipeline/deploy/session.ts';
import { FETCHED, isFetched, observe } from '../../pipeline/locate/check-store.ts';
import { findCopies, isLost } from '../../pipeline/locate/copies/find-copies.ts';
import { listNeededFiles } from '../../pipeline/locate/copies/needed-files.ts';
import { adviseOnCopies, describeCopy } from '../../pipeline/locate/copies/wording.ts';
import { findManifests } from '../../pipeline/locate/find-manifests.ts';
import { type FindOptions, findTarget, type StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { findEmptyParts } from '../../pipeline/locate/origins/came-back-empty.ts';
import { findOrigins } from '../../pipeline/locate/origins/find-origins.ts';
import { describeEntry, describeMissing } from '../../pipeline/locate/origins/missing-entries.ts';
import { adviseOnEmpty } from '../../pipeline/locate/origins/wording.ts';
import { requireContainedLinks } from '../../pipeline/locate/restored-links.ts';
import { findTableDumps } from '../../pipeline/locate/table-dumps.ts';
import { type Tops, topsOf } from '../../pipeline/locate/top-folders.ts';
import { findUnused, type Unused } from '../../pipeline/locate/unused.ts';
import { adviseOnUnused, describeUnused } from '../../pipeline/locate/wording/unused.ts';
import { checkStacks } from '../../pipeline/plan/check-stacks.ts';
import { sourcesOf } from '../../pipeline/plan/machine-needs.ts';
import { findSwarmFile, namedIn, type SwarmFile } from '../../pipeline/restore/swarm/file.ts';
import { checkCounts } from '../../pipeline/verify/checks/production-counts.ts';
import { checkManifests } from '../../pipeline/verify/production/check-manifests.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { isFromBackup, type Target } from '../../project/drill-file/targets.ts';
import type { FoundBackup } from '../../restorer/found-backup.ts';
import { openDecrypted } from '../../sources/archives/decrypt.ts';
import { gnuTar } from '../../sources/gnu-tar.ts';
import type { StoredItem } from '../../sources/store.ts';
import { NEWEST_FILE } from '../../sources/wording.ts';
import { formatAge } from '../../support/clock.ts';
import { finding } from '../../support/errors.ts';
import { formatRoughly } from '../../support/size.ts';
import { checkRoom } from './room.ts';

export interface Needs extends Pick<Stacks, 'stacks' | 'env' | 'leftOut'> {
  readonly drill: BackupDrill;
  readonly images: readonly NamedImage[];
  readonly targets: readonly Target[];
  readonly options: FindOptions;
  /** Reads the values of external secrets and configs that the swarm file does not have. */
  readonly readExternals: (swarm: SwarmFile | undefined) => Promise<readonly unknown[]>;
  /** Receives the restore targets that were found without running `fetch`. It gets no secret values. */
  readonly onFound?: ((found: FoundBackup) => void) | undefined;
  readonly room?: Room | undefined;
}

/** @throws DrillError `usage` as `checkStacks`: the run must not start then */
export async function checkNeeds(request: Needs): Promise<CheckedNeed[]> {
  const { drill, stacks, leftOut, targets, options } = request;
  const ofStacks = await checkStacks(request, options.base);
  const found: StoredTarget[] = [];
  const stored = targets.filter(isFromBackup).map((target) =>
    observe(`restore.${target.name}`, async () => {
      if (isFetched(target.from)) return FETCHED;
      const one = await findTarget(target, { ...options, parts: { file: undefined, isKept: false } });
      const { item } = one;
      found.push(one);
      await requireDump(one);
      // A plain directory is listed without tar, but restored with it.
      if (target.kind === 'files' && item.kind === 'directory' && 'directory' in target.from) gnuTar();
      return [describeItem(item, options), ...describePartOf(one)].join('; ');
    }),
  );
  const needs = await Promise.all([...stored, checkObjects(request)]);
  // To find the symlinks, a tar is read in full, and may turn out to be damaged.
  const links = await observe('restore', () => requireContainedLinks(stacks, found).then(() => ''));
  const origins = await findOrigins({ drill, stacks, leftOut, targets, options, withFetched: false });
  const unused = await findUnused(found, { ...request, base: options.base });
  const broughtAlong = { files: [], values: {}, secrets: [] };
  // Only for `validate` and `init`: a run searches later, while its nodes start.
  const manifests =
    request.onFound &&
    (await findManifests(found, {
      setting: drill.manifest,
      isSwarm: stacks.some(({ project }) => !project),
    }));
  request.onFound?.({
    ...origins,
    manifests,
    stored: found,
    unused,
    externals: [],
    swarm: undefined,
    broughtAlong,
  });
  return [
    ...ofStacks,
    ...origins.missingEntries.map((one) => unproven('restore', describeMissing([one]), describeEntry(one))),
    // A manifest decides whether a directory may be empty.
    ...checkGaps(manifests?.usable[0] ? [] : found, unused, request),
    ...(drill.expect.length === 0 && !manifests?.usable[0] && !hasNoApplication(request)
      ? [
          unproven(
            'expect',
            'no expectations and no usable manifest',
            'Under `expect`, add an expectation that fails without the restored data, such as a minimum row count. Or run `swarm-drill manifest` before each backup, and include its file in the backup.',
          ),
        ]
      : []),
    ...(stored.length === 0 && !namedIn(drill) && origins.missingEntries.length === 0 ? [NO_BACKUP] : []),
    ...needs.flat(),
    ...(links.state === 'ok' ? [] : [links]),
    ...(manifests ? checkManifests(manifests, stacks) : []),
    ...(await checkCounts(found, request)),
    ...(await checkCopies(found, request)),
    ...(request.room ? checkRoom(found, request, request.room) : []),
  ];
}

const NO_BACKUP: CheckedNeed = {
  subject: 'restore',
  state: 'missing',
  detail: 'no restore target reads from a backup',
  fix: 'Under `restore` in the drill file, add a line like `<destination>: { files: <path in the backup> }`. The drill copies those files to the destination: a volume, a bind mount, or the directory where your runbook expects them.',
};

const unproven = (subject: string, detail: string, fix: string): CheckedNeed => ({
  subject,
  state: 'unproven',
  detail: `${detail}, so the drill would be inconclusive`,
  fix,
});

/** Reports restore targets that are empty in the backup, and data in the backup that no restore target covers. */
function checkGaps(found: readonly StoredTarget[], unused: readonly Unused[], request: Needs): CheckedNeed[] {
  return [
    ...request.targets
      .flatMap((target) =>
        findEmptyParts(target, listedTops(found.find((one) => one.target === target)), request),
      )
      .map((name) => unproven(`restore.${name}`, 'is empty in the backup', adviseOnEmpty([name]))),
    ...unused.map((one): CheckedNeed => {
      const detail = `no restore target covers ${describeUnused(one)}`;
      const advice = adviseOnUnused(one);
      return one.isNeeded
        ? unproven('restore', detail, `${advice.charAt(0).toUpperCase()}${advice.slice(1)}.`)
        : { subject: 'not used', state: 'ok', detail: `${detail}: ${advice}` };
    }),
  ];
}

/** Reports local secret files that have no copy elsewhere, or whose copy differs. */
async function checkCopies(stored: readonly StoredTarget[], request: Needs): Promise<CheckedNeed[]> {
  const { drill, targets, options } = request;
  // The copy may be in a part of the backup that was not fetched or found.
  const isFetchedLater = sourcesOf(drill).some((one) => 'fetch' in one);
  if (drill.runbook || isFetchedLater || stored.length < targets.filter(isFromBackup).length) return [];
  const search = { ...request, base: options.base, stored };
  const needed = (await listNeededFiles(search)).filter(({ hasSecrets }) => hasSecrets);
  return (await findCopies(needed, search)).flatMap((file): CheckedNeed[] => {
    if (isLost(file)) return [unproven('copies', describeCopy(file), `${adviseOnCopies([file])}.`)];
    return file.copy.is === 'other' ? [{ subject: 'copies', state: 'ok', detail: describeCopy(file) }] : [];
  });
}

/**
 * Reads the beginning of a dump, because a compressed or encrypted file has a size even if it is empty.
 * @throws as `openPackedDump`
 */
async function requireDump({ target, item }: StoredTarget): Promise<void> {
  if (target.kind !== 'dump') return;
  const tables = target.file ? undefined : await findTableDumps(item);
  const { damage } = tables?.find((one) => one.damage) ?? {};
  if (damage) throw damage;
  // To reach a dump inside an archive, the whole archive may have to be read.
  if (tables || item.kind !== 'file' || (item.isSlow && item.bytes > SMALL_DUMP)) return;
  const { stream } = await openPackedDump(await openDecrypted(item), item.path);
  stream.on('error', () => undefined).destroy();
}

/** In bytes. */
const SMALL_DUMP = 1000;

const listedTops = (one: StoredTarget | undefined): Tops | undefined =>
  one?.item.kind === 'directory' && one.target.kind !== 'dump' ? topsOf(one.item.entries) : undefined;

/** Checks the swarm state backup, and then the values of the external secrets and configs that it lacks. */
async function checkObjects({ drill, options, readExternals }: Needs): Promise<CheckedNeed[]> {
  const named = namedIn(drill);
  if (named && isFetched(named.from)) return [{ subject: 'swarm', state: 'ok', detail: FETCHED }];
  let swarm: SwarmFile | undefined;
  const ofSwarm = await observe('swarm', async () => {
    swarm = await findSwarmFile(drill, options);
    if (!swarm) return '';
    const changedAt = new Date(swarm.manifest.createdAt);
    return describeItem({ ...swarm.item, changedAt, datedBy: 'its own manifest', doubts: [] }, options);
  });
  let values = 0;
  const externals = await observe('external secrets and configs', async () => {
    values = (await readExternals(swarm)).length;
    return describeExternalValues(values);
  });
  return [...(named ? [ofSwarm] : []), ...(externals.state === 'ok' && values === 0 ? [] : [externals])];
}

/** @throws DrillError `too-old`, a finding */
function describeItem(
  { path, bytes, changedAt, datedBy, datedIn, doubts }: StoredItem,
  { rpo }: FindOptions,
): string {
  const age = (Date.now() - Number(changedAt)) / 1000;
  const by = datedIn === undefined ? datedBy : `the newest file in ${datedIn}`;
  const text = `${path} (${formatRoughly(bytes)}) is ${formatAge(age)} old, judging by ${by}`;
  if (rpo === undefined || age <= rpo) return [text, ...doubts].join('; ');
  throw finding(
    `there is no backup from the last ${formatAge(rpo)} (the RPO). The newest one is too old: ${text}${doubts.length > 0 ? `. Note: ${doubts.join('; ')}` : ''}`,
    {
      code: 'too-old',
      hint: `Check that the backup job still runs, and look for errors in its log.${datedBy === NEWEST_FILE ? ' If the job ran but no file had changed, make the job `touch` a file in that folder on every run.' : ''}${doubts.length > 0 ? ' If the job does run, check that it gives each new backup the expected name and the current date.' : ''}`,
    },
  );
}

const describePartOf = ({ item, part }: StoredTarget): string[] =>
  part
    ? [
        `a drill restores ${formatRoughly(part.item.bytes)} of it${item.isSlow ? ', but has to read the whole tar archive' : ''}`,
      ]
    : [];
