// Chooses tonight's part of a backup, so that each file gets its turn, however often drills run or fail.
import type { PartSize } from '../../../../model/part.ts';
import { keyOf, keysIn, type Turns } from './memory.ts';

export interface ListedFile {
  readonly path: string;
  readonly bytes: number;
  /** In ms since 1970. */
  readonly changedAt: number;
}

export interface Candidate extends ListedFile {
  readonly key: string;
  /** Index of the night that restored it last; -1 if none has. */
  readonly night: number;
}

export interface Choice {
  /** All files of the backup, in its order. */
  readonly files: readonly Candidate[];
  readonly chosen: ReadonlySet<Candidate>;
}

/** A part that is so full takes no further files from all over the backup. */
const FULL = 0.99;

/**
 * Takes what is always needed, and besides that as much as the size allows, in this order:
 * 1. the part that did not come back last time, so that no finding goes away by itself;
 * 2. the one file that has waited longest, for which new files might never leave room;
 * 3. files that are new since the last drill;
 * 4. all others, those that were restored longest ago first. They stay in the order of the backup, where neighbours share a pack.
 *
 * A file that is larger than the size comes on top when it is its turn, one in a night.
 */
export function choosePart(
  listed: Iterable<ListedFile>,
  { size, isAlways }: { readonly size: PartSize; readonly isAlways: (path: string) => boolean },
  turns: Turns | undefined,
): Choice {
  const { nights = [], failed = '' } = turns ?? {};
  const nightOf = new Map<string, number>();
  for (const [index, { keys }] of nights.entries()) for (const key of keysIn(keys)) nightOf.set(key, index);
  const files = Array.from(listed, ({ path, bytes, changedAt }): Candidate => {
    const key = keyOf({ path, bytes });
    return { path, bytes, changedAt, key, night: nightOf.get(key) ?? -1 };
  });
  const most =
    'bytes' in size ? size.bytes : Math.ceil(size.share * files.reduce((sum, { bytes }) => sum + bytes, 0));
  const chosen = new Set(files.filter(({ path }) => isAlways(path)));
  const rest = files.filter((file) => !chosen.has(file)).sort((a, b) => a.night - b.night);
  const waiting = rest.filter(({ bytes }) => bytes <= most);
  const large = rest.filter(({ bytes }) => bytes > most);

  // The backup of the last drill was made up to a day before it.
  const since = Date.parse(nights.at(-1)?.at ?? '') - 86_400_000;
  const isNew = ({ night, changedAt }: Candidate): boolean => night < 0 && changedAt > since;
  const again = new Set(keysIn(failed));
  const others = waiting.filter((file) => !isNew(file));
  const queue = [
    waiting.filter(({ key }) => again.has(key)),
    others.slice(0, 1),
    waiting.filter(isNew),
    others,
  ].flat();
  let taken = 0;
  for (const file of queue) {
    if (chosen.has(file)) continue;
    if (taken + file.bytes <= most) {
      chosen.add(file);
      taken += file.bytes;
    } else if (taken >= most * FULL) break;
  }
  const isDue = ({ night }: Candidate): boolean =>
    night < 0 || night < (others[0]?.night ?? nights.length - 1);
  const extra =
    large.find(({ key }) => again.has(key)) ??
    large.find((file) => isDue(file) && !isNew(file)) ??
    large.find((file) => isDue(file) || waiting.length === 0);
  if (extra) chosen.add(extra);
  return { files, chosen };
}

/** What a drill has measured of its part. */
export interface Measured {
  /** UTC. */
  readonly at: string;
  /** Without the start of the tool. */
  readonly seconds: number;
}

/** The estimate needs no more. */
const MEASURED_NIGHTS = 60;

/** Returns what is known after the part has come back. Files that the backup no longer has are forgotten. */
export function afterRestore(
  { files, chosen }: Choice,
  turns: Turns | undefined,
  { at, seconds }: Measured,
): Turns {
  const before = turns?.nights ?? [];
  const keys = [...before, undefined].map((): string[] => []);
  for (const file of files) keys[chosen.has(file) ? before.length : file.night]?.push(file.key);
  const bytes = [...chosen].reduce((sum, file) => sum + file.bytes, 0);
  const nights = [...before, { at, files: chosen.size, bytes, seconds }]
    .map((night, index) => ({ ...night, keys: keys[index]?.join('') ?? '' }))
    .filter((night, index, { length }) => night.keys !== '' || index >= length - MEASURED_NIGHTS);
  return { at, nights };
}

export const afterFailure = ({ chosen }: Choice, turns: Turns | undefined, at: string): Turns => ({
  at,
  nights: turns?.nights ?? [],
  failed: [...chosen].map(({ key }) => key).join(''),
});
