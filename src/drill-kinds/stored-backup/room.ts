// Estimates the disk space and time that a drill needs, and suggests a `part` if it exceeds the disk or a night.
import { existsSync } from 'node:fs';
import type { CheckedNeed, Room } from '../../drill/conditions.ts';
import type { LeastSpace } from '../../support/space/space-guard.ts';
import type { NamedImage } from '../../lab/lab.ts';
import { cachePlace, placeHere } from '../../support/space/places.ts';
import { formatAge } from '../../support/clock.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { databaseIn } from '../../project/drill-file/may-be-in-parts.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { formatRoughly } from '../../support/size.ts';

/** Restore speeds in bytes per second, for a small machine with the backup on a local disk. */
const SPEED = { files: 50e6, dump: 10e6, load: 10e6 };
/**
 * Rough sizes in bytes of the lab's images and of each user image, including the unpacked copy that the nodes
 * share.
 */
const IMAGES = { lab: 1.2e9, each: 0.6e9 };
/** Seconds for starting the nodes and services, and for the checks. */
const OVERHEAD = 90;
const NIGHT = 8 * 3600;

const DATA_ROOT = '/var/lib/docker';

/**
 * Returns the free disk space for the lab: in Docker's data root, or in the cache for the embedded lab.
 * @param choose returns the engine of a run, and is called only if this machine has Docker
 */
export async function findRoom(choose: () => Promise<{ readonly kind: string } | undefined>): Promise<Room> {
  const isStaged = existsSync(DATA_ROOT) && (await choose())?.kind !== 'embedded';
  const { bavail = 0, bsize = 0 } =
    (isStaged ? placeHere('the data root', DATA_ROOT, '') : cachePlace()).read() ?? {};
  return { free: bavail * bsize, isStaged };
}

type Sized = Pick<StoredTarget, 'target' | 'item' | 'part'>;

interface Restore {
  readonly drill: Pick<BackupDrill, 'runbook'>;
  readonly stacks: readonly StackFacts[];
  readonly images?: readonly NamedImage[];
}

const sum = (all: readonly Sized[], of: (one: Sized) => number): number =>
  all.reduce((total, one) => total + of(one), 0);

/** Data is unpacked once; a database needs about twice the size of its dump. */
const diskOf = ({ target, item, part }: Sized, isStaged = false): number =>
  part ? part.item.bytes * (isStaged ? 2 : 1) : item.bytes * (target.kind === 'dump' ? 3 : 1);

const timeOf = ({ target, item, part }: Sized): number =>
  (part && !item.isSlow ? part.item : item).bytes / SPEED[target.kind];

/** The size of the backup is a lower bound: unpacked files and loaded dumps take more space. */
export const leastSpace = (found: readonly Sized[], restore: Restore): LeastSpace => ({
  bytes: sum(found, ({ item, part }) => (part?.item ?? item).bytes),
  reduce: (free) => proposePart(found, restore, free)?.advice,
});

/**
 * Returns the `part` of the largest directory with which the drill fits on the disk and into a night, if
 * there is one.
 */
function proposePart(found: readonly Sized[], { drill, stacks }: Restore, free: number) {
  const largest = found
    .filter(({ target, item }) => target.kind === 'files' && item.inParts && !drill.runbook)
    .sort((a, b) => diskOf(b) - diskOf(a))
    .find(({ target }) => databaseIn(target, stacks) === undefined);
  const others = found.filter((one) => one !== largest);
  // Use a third of the space and half of the time. The rest is for images, growth and a second copy.
  const fitting = Math.min(
    (free - sum(others, diskOf)) / 3,
    ((NIGHT - sum(others, timeOf)) / 2) * SPEED.files,
  );
  if (!largest || fitting < 1e6) return undefined;
  return {
    savesTime: !largest.item.isSlow,
    advice: `Let each run restore only some of the files, in rotation: set \`part: ${formatPart(fitting)}\` in \`restore.${largest.target.name}\`.`,
  };
}

export function checkRoom(
  found: readonly Sized[],
  restore: Restore,
  { free, isStaged }: Room,
): CheckedNeed[] {
  const { images = [] } = restore;
  const [needed, seconds] = [sum(found, (one) => diskOf(one, isStaged)), OVERHEAD + sum(found, timeOf)];
  const proposal = proposePart(found, restore, free);
  const ofImages = IMAGES.lab + IMAGES.each * new Set(images.map(({ name }) => name)).size;
  const disk = {
    subject: 'disk',
    detail: `${formatRoughly(needed)} needed for the data, and about ${formatRoughly(ofImages)} for images in the first run; ${formatRoughly(free)} free`,
  };
  const speeds = `${SPEED.files / 1e6} MB/s for files and ${SPEED.dump / 1e6} MB/s for databases`;
  const time = {
    subject: 'time',
    detail: `about ${formatAge(Math.ceil(seconds / 60) * 60)} for the whole drill, including the start of the lab (assuming ${speeds})`,
  };
  const makeRoom = 'more disk space available, or use an engine on another machine with --engine.';
  return [
    free > needed
      ? free > needed + ofImages
        ? { ...disk, state: 'ok' }
        : {
            ...disk,
            state: 'unproven',
            fix: `Unless an earlier run has already stored the images, make ${makeRoom}`,
          }
      : {
          ...disk,
          state: 'missing',
          fix: proposal ? `${proposal.advice} Or make ${makeRoom}` : `Make ${makeRoom}`,
        },
    seconds <= NIGHT
      ? { ...time, state: 'ok' }
      : {
          ...time,
          state: 'unproven',
          detail: `${time.detail}: this is too long for a nightly run (limit: ${NIGHT / 3600} h)`,
          fix: proposal?.savesTime
            ? proposal.advice
            : 'Run this drill weekly, with a longer timeout (--drill-limit).',
        },
  ];
}

/** Rounded down to one digit: `20GB`. */
function formatPart(bytes: number): string {
  const power = 10 ** Math.floor(Math.log10(bytes));
  const round = Math.floor(bytes / power) * power;
  return round < 1e9 ? `${round / 1e6}MB` : `${round / 1e9}GB`;
}
