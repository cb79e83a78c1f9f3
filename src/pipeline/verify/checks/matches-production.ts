// Compares the restore with the manifest that the backup job wrote in production.
import type { Production } from '../trends/production.ts';
import { readAccepted } from '../trends/accepted.ts';
import { contentsFile, readContents } from '../trends/remembered.ts';
import { toDrillFile } from '../../../drill/file-name.ts';
import type { Manifest } from '../production/manifest/format.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { observed, unproven } from '../../../model/observation.ts';
import { once } from '../../../support/once.ts';
import { asWallTime } from '../application/application.ts';
import { type Judged, type Past, readPast } from '../application/findings.ts';
import { listMounts } from '../application/folders.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { type ComparedMount, compareMount } from '../production/compare-mount.ts';
import { type DatabasePair, pairDatabases } from '../production/databases.ts';
import { judgeDatabases } from '../production/judge-databases.ts';
import { judgeManifests } from '../production/judge-manifests.ts';
import { judgeMounts } from '../production/judge-mount.ts';
import { type MatchedMount, matchMounts } from '../production/mounts.ts';
import { matchProjects } from '../production/projects.ts';
import { DATABASES_CHECK } from '../production/wording/databases.ts';
import { MOUNT_DOES_NOT_PROVE, nameOfMountCheck } from '../production/wording/files.ts';
import { joinProblems, MANIFEST_CHECK, PROVEN_BY_MANIFEST } from '../production/wording/manifests.ts';
import { type CheckContext, remembering, type RestoredStacks } from './restored.ts';

/** Several checks need these results. The first one computes them, while the restored data is still there. */
interface Comparisons {
  readonly manifests: readonly Manifest[];
  readonly mounts: readonly (MatchedMount & { readonly compare: () => Promise<ComparedMount> })[];
  readonly databases: () => Promise<readonly DatabasePair[]>;
}

const started = new WeakMap<object, Comparisons>();

function comparisonsOf(restored: RestoredStacks): Comparisons {
  const { data, found, asked, targets, runbook, startedAt, seconds } = restored;
  const manifests = found.manifests?.usable.map(({ manifest }) => manifest) ?? [];
  const lab = {
    session: asked,
    mounts: once(() => listMounts(asked)),
    targets,
    rpo: restored.drill.rpo,
    beganAt: asWallTime(startedAt - seconds),
    isByRunbook: runbook !== undefined,
  };
  const comparisons = started.get(data) ?? {
    manifests,
    mounts: matchMounts(manifests, restored).map((one) => ({
      ...one,
      compare: once(() => compareMount(one, lab)),
    })),
    databases: once(async () => (manifests.length > 0 ? pairDatabases(manifests, restored) : [])),
  };
  started.set(data, comparisons);
  return comparisons;
}

const COMMON = { kind: 'matches-production', required: true, covers: [] } as const;

/** Returns a check for the manifest itself, one for each mount, and one for all databases; none if the backup never had a manifest. */
export function matchesProduction(restored: RestoredStacks, context: CheckContext): Check[] {
  const { drillFile, reports } = context;
  const { found, asked } = restored;
  const { manifests, mounts, databases } = comparisonsOf(restored);
  const problems = found.manifests?.problems ?? [];
  if (manifests.length === 0 && problems.length === 0) return [];
  const observe = async (subject: string, judge: (past: Past) => Judged): Promise<Observation> => {
    const past = await readPast(`/production/${subject}`, remembering(restored, context));
    return past.conclude(judge(past));
  };
  // A failed manifest is no fault of a real restore.
  const forRunner = (past: Past): Past =>
    context.isRealRestore
      ? { ...past, settle: (one) => past.settle(one.is === 'doubt' ? { ...one, is: 'remark' } : one) }
      : past;
  const ofManifest: Check = {
    ...COMMON,
    subject: 'manifest',
    ...MANIFEST_CHECK,
    observe: async () =>
      problems.length > 0
        ? unproven(problems, { detail: joinProblems(problems) })
        : observe('manifest', (past) => judgeManifests(manifests, restored, forRunner(past), context)),
  };
  const ofMounts = [...Map.groupBy(mounts, ({ name }) => name)].map(([name, copies]): Check => ({
    ...COMMON,
    subject: copies.flatMap(ownEntryOf)[0] ?? name,
    name: nameOfMountCheck(name),
    doesNotProve: MOUNT_DOES_NOT_PROVE,
    async observe() {
      const compared = await Promise.all(copies.map(({ compare }) => compare()));
      return observe(`files/${name}`, (past) => judgeMounts(compared, past));
    },
  }));
  const ofDatabases: Check = {
    ...COMMON,
    subject: 'databases',
    ...DATABASES_CHECK,
    async observe() {
      const history =
        reports === undefined ? {} : await readContents(contentsFile(reports, toDrillFile(drillFile).name));
      const [pairs, accepted] = await Promise.all([databases(), readAccepted(drillFile)]);
      return observe('databases', (past) => judgeDatabases(pairs, history, forRunner(past), accepted));
    },
  };
  const projects = matchProjects(manifests, asked.stacks);
  const hasDatabases =
    manifests.some(({ servers }) => servers.some(({ project }) => projects.has(project))) ||
    manifests.some(({ sqlite, mounts: all }) =>
      all.some(
        ({ source, uses }) =>
          sqlite.some(({ mount }) => mount === source) && uses.some(({ project }) => projects.has(project)),
      ),
    );
  return [ofManifest, ...ofMounts, ...(hasDatabases ? [ofDatabases] : [])];
}

const ownEntryOf = ({ entries, source }: MatchedMount): string[] =>
  entries.flatMap(({ target }) => (target.source === source ? target.name : []));

/** A comparison that has failed makes its own check unproven, and explains nothing in others. */
async function resultsOf(restored: RestoredStacks) {
  const { mounts, databases } = comparisonsOf(restored);
  const compared = await Promise.all(mounts.map(({ compare }) => compare().catch(() => [])));
  const pairs = await databases().catch(() => []);
  return {
    mounts: compared.flat().filter(({ mount }) => mount.unknown === undefined),
    pairs: pairs.filter((pair) => pair.restored && pair.unknown === undefined),
  };
}

/** Returns what production had, for each entry of the drill that the manifest covers completely. */
export async function productionOf(restored: RestoredStacks): Promise<ReadonlyMap<string, Production>> {
  const { mounts, pairs } = await resultsOf(restored);
  const production = new Map(pairs.map((pair) => [pair.name, pair.production]));
  for (const { entries, source, amounts } of mounts)
    for (const { target } of entries.filter((one) => isWithin(one.target.source, source))) {
      // The manifest's totals are for the whole mount. Any difference in a part of it is already reported.
      const own =
        target.source === source ? amounts : restored.data.entries.get(target.name)?.counted.amounts;
      if (own)
        production.set(target.name, {
          amounts: { folders: own.folders ?? {}, bytes: own.bytes ?? {} },
          flaws: {},
        });
    }
  return production;
}

/** Whether a manifest covers it, and the restore lacks nothing of it. @param name of an entry, or the source of a restored mount */
export async function isAsInProduction(restored: RestoredStacks, name: string): Promise<boolean> {
  const { mounts, pairs } = await resultsOf(restored);
  const files = mounts.filter(
    (one) => one.name === name || isWithin(name, one.source) || ownEntryOf(one).includes(name),
  );
  const databases = pairs.filter((pair) => pair.name === name);
  const { findings } = judgeDatabases(databases, {}, { settle: (finding) => finding });
  return (
    files.length + databases.length > 0 &&
    files.every(({ differences }) => differences.every(({ cause }) => cause === 'access')) &&
    findings.every(({ is }) => is === 'remark')
  );
}

/** Returns a passed observation if a manifest covers everything that was restored, and the restore lacks nothing of it. */
export async function provenByManifest(restored: RestoredStacks): Promise<Observation | undefined> {
  // Nobody knows which volumes a runbook should have filled.
  if (restored.runbook || !restored.found.manifests?.usable[0]) return undefined;
  const names = restored.found.stored.map(({ target }) => target.name);
  const matches = await Promise.all(names.map((name) => isAsInProduction(restored, name)));
  return names.length > 0 && matches.every(Boolean)
    ? observed({ compared: names.length, differences: [], detail: PROVEN_BY_MANIFEST })
    : undefined;
}
