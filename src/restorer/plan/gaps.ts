// Finds the data that a restore does not restore, so that "Restored" never covers a volume that was left empty.
import type { StackFacts } from '../../project/compose/facts.ts';
import { isAbout } from '../../project/drill-file/is-about.ts';
import { adviseOnUnused } from '../../pipeline/locate/wording/unused.ts';
import {
  describeEntry,
  type MissingEntry,
  nameInDrill,
} from '../../pipeline/locate/origins/missing-entries.ts';
import {
  type FoundData,
  type Search,
  searchEverywhere,
  searchNearby,
} from '../../pipeline/locate/search/gaps-search.ts';
import { found as foundGap, WHY_GAP } from '../../pipeline/verify/checks/wording/gaps.ts';
import type { JudgedGap } from '../../pipeline/verify/checks/restored.ts';
import { sortPlaces } from '../../pipeline/locate/origins/sort.ts';
import type { Unused } from '../../pipeline/locate/unused.ts';
import type { Finding } from '../../model/finding.ts';
import { findKept, type KeptPlace } from '../../project/mounts/kept.ts';
import { reasonOf } from '../../support/errors.ts';
import { yamlLine } from '../../support/yaml.ts';
import type { RestoreRequest } from './request.ts';
import { note, type Row } from './row.ts';

export type Gap = JudgedGap & {
  /** The volume or bind mount as a drill file names it, or the path of a dump in the backup. */
  readonly name: string;
  readonly reason: string;
  /** The change to the drill file that closes the gap. */
  readonly fix: string;
};

const gapsOfBackups = new WeakMap<RestoreRequest['found'], Promise<Gap[]>>();

/** Searches each backup once: a drill needs the result for its forecast, and again for its plan. */
export const findGaps = (request: RestoreRequest): Promise<Gap[]> =>
  gapsOfBackups.getOrInsertComputed(request.found, () => searchGaps(request));

async function searchGaps(request: RestoreRequest): Promise<Gap[]> {
  const { missingEntries, unused = [] } = request.found;
  const searched = await Promise.all(
    request.stacks.flatMap((stack) => {
      const nearby = searchNearby(request.found.stored, stack);
      return [findLeftOut(request, stack, nearby), findDeclared(request, stack, nearby)];
    }),
  );
  return [
    ...missingEntries.map((entry) => gapOfMissing(entry, request)),
    ...unused.filter(({ isNeeded }) => isNeeded).map(gapOfUnused),
    ...searched.flat(),
  ];
}

export const describeGaps = (gaps: readonly Gap[]): Row[] =>
  gaps.map(({ name, reason, fix }) => note(name, `not restored: ${reason}`, fix));

function gapOfMissing(entry: MissingEntry, { stacks }: RestoreRequest): Gap {
  const { name, services, why } = entry.target;
  const params = { subject: nameInDrill(entry, stacks), target: { name, services, why } };
  return {
    name: params.subject,
    isDeclared: false,
    reason: WHY_GAP.withoutTarget(params),
    finding: foundGap('data-not-restored', params),
    fix: describeEntry(entry),
  };
}

const gapOfUnused = (unused: Unused): Gap => ({
  name: unused.pattern,
  isDeclared: false,
  reason: WHY_GAP.unused(unused.data),
  finding: foundGap('unused-data-not-restored', { subject: unused.pattern, ...unused.data }),
  fix: `In the drill file, ${adviseOnUnused(unused)}.`,
});

/** A drill requires no entry for a mount that only services of `leave-out` use. */
async function findLeftOut(request: RestoreRequest, stack: StackFacts, nearby: Search): Promise<Gap[]> {
  const { targets, leftOut, found } = request;
  if (!stack.services.some(({ fullName }) => leftOut.has(fullName))) return [];
  const { withoutEntry } = await sortPlaces([stack], {
    targets,
    leftOut: new Set(),
    isStored: async () => true,
  });
  const places = withoutEntry.flatMap(({ place, services, isCommitted }) =>
    place && place.kind !== 'anonymous' && !isCommitted && services.every((one) => leftOut.has(one))
      ? place
      : [],
  );
  const everywhere = searchEverywhere(found.stored, stack);
  const gaps = places
    .filter((place) => !isBackupInput(place))
    .map(async (place): Promise<Gap[]> => {
      const name = entryNameOf(place, stack, request);
      const about = { subject: name, service: place.service.name };
      const gap = (reason: string, finding: Finding, fix: string): Gap[] => [
        {
          name,
          isDeclared: false,
          reason,
          finding,
          fix: `${fix} If the data is not needed, set \`${yamlLine({ [name]: { empty: '<why>' } })}\` in \`restore\`.`,
        },
      ];
      try {
        // Most projects have a backup sidecar, whose cache and output do not justify listing the whole backup.
        const data = (await nearby(place)) ?? (place.role === 'data' ? await everywhere(place) : undefined);
        if (!data) return [];
        const loadDump = `A dump can only be loaded into a running database server: remove ${place.service.name} from \`leave-out\`, and add the dump to \`restore\`.`;
        const params = { ...about, pattern: data.pattern };
        return gap(
          WHY_GAP.leftOut(params),
          foundGap('left-out-data-not-restored', params),
          data.isDump ? loadDump : adviseEntry(name, data, request),
        );
      } catch (error) {
        const params = { ...about, error: reasonOf(error) };
        return gap(
          WHY_GAP.unsearched(params),
          foundGap('left-out-data-search-failed', params),
          'Fix this error and repeat the command, to learn whether the restore skips any backed-up data.',
        );
      }
    });
  return (await Promise.all(gaps)).flat();
}

/** What a backup sidecar only reads belongs to another project, or to the host. */
const isBackupInput = ({ role, service, name }: KeptPlace): boolean =>
  role === 'backup' && service.mounts.some(({ source, readOnly }) => source === name && readOnly);

async function findDeclared(request: RestoreRequest, stack: StackFacts, nearby: Search): Promise<Gap[]> {
  const gaps = findKept(stack).map(async (place): Promise<Gap[]> => {
    const entries = request.targets.filter((target) => isAbout(target, place, stack));
    const isDeclared = entries.length > 0 && entries.every(({ kind }) => kind === 'empty');
    if (!isDeclared || place.kind === 'anonymous' || place.isInMemory) return [];
    // This gap is only a remark, so a failed listing must not stop the restore.
    const data = await nearby(place).catch(() => undefined);
    if (!data) return [];
    const name = entryNameOf(place, stack, request);
    const reason = `the drill declares it \`empty\`, but the backup has files for it at ${data.pattern}`;
    return [{ name, isDeclared, reason, fix: adviseEntry(name, data, request) }];
  });
  return (await Promise.all(gaps)).flat();
}

/** Returns the full name of a volume if a service with the same name has an entry already. */
function entryNameOf(place: KeptPlace, stack: StackFacts, { stacks, targets }: RestoreRequest): string {
  const name = nameInDrill({ name: place.name, isOfProject: false, stack }, stacks);
  const isTaken = targets.some((one) => one.name === name && 'service' in one);
  return stack.volumes.find((volume) => isTaken && volume.name === name)?.fullName ?? name;
}

/** It does not quote `from`, which may contain credentials. */
function adviseEntry(
  name: string,
  { pattern, beside: { target }, isSeparate }: FoundData,
  { drill }: RestoreRequest,
): string {
  const advice = `To restore it, write \`${yamlLine({ [name]: { files: pattern } })}\` in \`restore\``;
  if (isSeparate) return `${advice}, with a \`from\` that selects its archive or snapshot.`;
  return target.from === drill.from ? `${advice}.` : `${advice}, with the same \`from\` as ${target.name}.`;
}
