// Selects the drills of a run by name, tag and last result, and then this machine's shard of them.
import { DEFAULT_TAGS, type Tag, TAGS } from '../../drill/tags.ts';
import type { ShardFact } from '../../drill/events.ts';
import type { Drill } from '../../drill/plan.ts';
import { type LastResults, readLastResults } from '../../records/history/drill-history.ts';
import type { Occurrence } from '../../records/history/past-run.ts';
import { count } from '../../support/count.ts';
import { usage } from '../../support/errors.ts';
import type { DrillFile } from '../../drill/file-name.ts';
import { findDrills, requireStartable, tryToLoad } from './drill-files.ts';
import { drillsOfShard, type Shard } from './shard.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';

export interface Selectors {
  /** Names of drills or files. An empty list selects every drill. */
  readonly names: readonly string[];
  /** Further files, which may be outside of the project. */
  readonly files?: readonly DrillFile[];
  /** A drill must have one of these. An empty list selects every drill. */
  readonly tags: readonly Tag[];
  /** Allows an empty selection if no drill has or had the tags, because a schedule may be set up before its drills. */
  readonly passWithNoDrills?: boolean | undefined;
  /** Only drills whose last result was not `recovered`. */
  readonly lastFailed: boolean;
  readonly shard?: Shard | undefined;
  /** Where the reports of earlier runs are. */
  readonly reports: string;
}

export interface Selection {
  readonly drills: readonly Drill[];
  readonly history: LastResults;
  readonly shard?: ShardFact;
}

export const tagsOf = ({ plan }: Drill): readonly Tag[] => plan.tags ?? DEFAULT_TAGS;

/** @throws DrillError `usage` if nothing is selected, with what there is to select */
export async function select(selectors: Selectors, overrides: Overrides = {}): Promise<Selection> {
  const { names, files = [], tags, lastFailed, shard, reports } = selectors;
  const named = [
    ...(files.length > 0 && names.length === 0 ? [] : await findDrills(names, overrides)),
    ...(await Promise.all(files.map((file) => tryToLoad(file, overrides)))).flat(),
  ];
  // Without `--last-failed`, the history only affects the order, so an unreadable ledger does not stop the run.
  const history = await readLastResults(reports).catch((error: unknown) => {
    if (lastFailed) throw error;
    return new Map() as LastResults;
  });
  const tagged = tags.length === 0 ? named : named.filter((drill) => hasTag(drill, tags));
  // If earlier runs had drills with this tag, an empty selection is an error.
  const hadTag = [...history.values()].some(({ result }) => tags.some((tag) => result.tags.includes(tag)));
  if (tagged.length === 0 && selectors.passWithNoDrills && !hadTag) return { drills: [], history };
  if (tagged.length === 0) throw noneTagged(selectors, named);
  requireStartable(tagged);
  // Split first: shards may disagree on which drills have failed.
  const ofShard = shard ? drillsOfShard(tagged, shard) : tagged;
  const isDue = ({ name }: Drill): boolean => !lastFailed || failedLast(history.get(name));
  const drills = ofShard.filter(isDue);
  if (drills.length === 0) throw noneFailed(ofShard, history, reports);
  const selection = tagged.filter(isDue).map(({ name }) => name);
  return { drills, history, ...(shard && { shard: { ...shard, selection } }) };
}

/** A drill whose file can't be loaded matches every tag, unless its tags could still be read. */
const hasTag = (drill: Drill, tags: readonly Tag[]): boolean =>
  (drill.mistake !== undefined && drill.plan.tags === undefined) ||
  tagsOf(drill).some((tag) => tags.includes(tag));

/** A drill that never ran has not failed. */
const failedLast = (past: Occurrence | undefined): boolean =>
  past !== undefined && past.result.verdict !== 'recovered';

function noneTagged({ names, tags }: Selectors, drills: readonly Drill[]): Error {
  const inUse = TAGS.flatMap((tag) => {
    const { length } = drills.filter((drill) => hasTag(drill, [tag]));
    return length === 0 ? [] : `${tag} (${count(length, 'drill')})`;
  });
  return usage(
    `${names.length === 0 ? 'no drill' : 'none of the drills that you named'} has the tag ${tags.join(' or ')}`,
    `${inUse.length === 0 ? 'Omit --tag' : `Choose another tag: ${inUse.join(', ')}`}. To see the tags of each drill, run \`swarm-drill list\`.`,
  );
}

function noneFailed(drills: readonly Drill[], history: LastResults, reports: string): Error {
  const ran = drills.filter(({ name }) => history.has(name));
  return usage(
    ran.length === 0
      ? `--last-failed needs the results of an earlier run, but no selected drill has a result in the directory ${reports}`
      : `no selected drill failed in its last run, according to the results in the directory ${reports}`,
    'Omit --last-failed to run the drills anyway. If the results are in another directory, pass it with --reports.',
  );
}
