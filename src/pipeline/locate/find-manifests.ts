// Finds production's manifests in the backup that a drill restores.
import {
  manifestNodesFile,
  readManifestNodes,
  rememberManifestNodes,
} from '../verify/trends/manifest-nodes.ts';
import { contentsFile, readContents } from '../verify/trends/remembered.ts';
import { toDrillFile } from '../../drill/file-name.ts';
import { DAY } from '../../sources/age.ts';
import { NEWEST_FILE } from '../../sources/wording.ts';
import { utcNow } from '../../support/clock.ts';
import { hintOf, reasonOf } from '../../support/errors.ts';
import { findAreas, findPreviousAreas, type RestoredItem, withSameNight } from './manifests/areas.ts';
import { type FoundManifests, judgeManifests } from './manifests/judge.ts';
import { type Area, listByName, listByPattern } from './manifests/list-files.ts';
import { findOtherNodes } from './manifests/other-nodes.ts';
import { readClosest, type ReadFile } from './manifests/read-files.ts';
import { proposeManifestLine } from './manifests/advice.ts';
import { found } from './manifests/wording.ts';
import type { Contents } from '../../model/contents.ts';
import type { StoredItem } from '../../sources/store.ts';

export type { FoundManifests };

interface ManifestOptions {
  /** The drill's field `manifest`. */
  readonly setting?: string | false | undefined;
  /** Whether production is a swarm, whose other nodes may have manifests too. */
  readonly isSwarm?: boolean;
  /** Set if an older backup was requested. The history of drills is then neither read nor changed. */
  readonly at?: string | undefined;
  /** Set to also report a manifest that an earlier drill or the previous backup had. */
  readonly history?: { readonly drillFile: string; readonly reports: string | undefined };
}

const NONE: FoundManifests = { usable: [], problems: [] };

/** Never throws: a failure is one of the problems. */
export const findManifests = async (
  stored: readonly RestoredItem[],
  options: ManifestOptions,
): Promise<FoundManifests> =>
  stored.length === 0
    ? NONE
    : search(stored, options).catch((error: unknown) => ({
        usable: [],
        problems: [found('manifest-search-failed', { error: reasonOf(error), hint: hintOf(error) })],
      }));

async function search(stored: readonly RestoredItem[], options: ManifestOptions): Promise<FoundManifests> {
  const { setting, at, history, isSwarm } = options;
  const memory = await openMemory(options);
  if (setting === false) return memory.save([]).then(() => NONE);
  const read = async (areas: readonly Area[], time: number): Promise<ReadFile[]> =>
    readClosest(
      setting === undefined
        ? (await Promise.all(areas.map(listByName))).flat()
        : await listByPattern(areas, setting),
      time,
    );

  const areas = await findAreas(stored, (memory.nodes?.length ?? 0) > 0);
  const newest = Math.max(...stored.map(({ item }) => Number(item.changedAt)));
  // The newest file of an undated copy only says when production last changed.
  const isUndated = at === undefined && stored.every(({ item }) => item.datedBy === NEWEST_FILE);
  const time = isUndated ? Date.now() : newest;
  const files = await read(setting === undefined ? areas : await withSameNight(areas, stored), time);
  if (setting === undefined && isSwarm) files.push(...(await findOtherNodes(files, { stored, areas, time })));
  const advice = files.length === 0 && at === undefined ? await proposeManifestLine(stored) : undefined;

  const readPreviousNodes = async (): Promise<string[]> => {
    const previous = await findPreviousAreas(stored.filter((one) => !memory.hasDrilledPrevious(one)));
    const until = Math.max(...previous.map(({ takenAt }) => takenAt));
    return judgeManifests(await read(previous, until), { nodes: [], until: undefined }).usable.map(
      ({ manifest }) => manifest.node,
    );
  };
  // A previous backup that can't be read is no fault of this one.
  const expected = memory.nodes ?? (history ? await readPreviousNodes().catch(() => []) : []);
  const { nodes, ...judged } = judgeManifests(files, {
    nodes: expected,
    until: at === undefined ? undefined : newest,
  });
  await memory.save(nodes);
  if (!advice) return judged;
  if (setting === undefined) return judged.problems.length > 0 ? judged : { ...judged, advice };
  return { usable: [], problems: [found('manifest-not-found', { pattern: setting })] };
}

async function openMemory({ history, at, setting }: ManifestOptions) {
  const reports = at === undefined ? history?.reports : undefined;
  const drill = history && reports ? toDrillFile(history.drillFile).name : '';
  const file = reports && manifestNodesFile(reports, drill);
  const known = file ? await readManifestNodes(file) : undefined;
  const nodes = known?.setting === setting ? known?.nodes : undefined;
  const contents = reports && !known ? await readContents(contentsFile(reports, drill)) : {};
  return {
    // After `manifest: false`, the previous backup must not bring a retired node back.
    nodes: nodes ?? (known?.setting === false ? [] : undefined),
    hasDrilledPrevious: ({ target, item }: RestoredItem): boolean =>
      contents[target.name]?.some((one) => isPrevious(one, item)) ?? false,
    async save(current: string[]): Promise<void> {
      const isChanged = known
        ? known.setting !== setting || String(nodes) !== String(current)
        : current.length > 0;
      if (file && isChanged)
        await rememberManifestNodes(file, { writtenAt: utcNow(), setting, nodes: current });
    },
  };
}

/** A plain directory has no named backups, so the previous night counts. */
function isPrevious({ backup, takenAt }: Contents, { location, changedAt }: StoredItem): boolean {
  const gap = Number(changedAt) - Date.parse(takenAt);
  return location?.previous ? backup === location.previous.name : gap > 0 && gap < 1.5 * DAY;
}
