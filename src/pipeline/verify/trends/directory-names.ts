// Histories and acceptances are stored with ids in place of private directory names. The rules work with the names, as far as they are known.
import type { Accepted, Contents, Counted, Loss, Numbers } from '../../../model/contents.ts';
import {
  isDirectoryId,
  isSameDirectory,
  knowDirectory,
  revealDirectory,
  shownDirectory,
  storedDirectory,
} from '../../../support/redaction/directory-name.ts';
import { keepDirectories, recallDirectories } from '../../../support/redaction/kept-directories.ts';
import { readContents, rememberContents, type Remembered } from './remembered.ts';
import { withSpans } from './spans.ts';

type Rename = (directory: string) => string;

/** What a loss belongs to. */
interface Owner extends Pick<Loss, 'kind'> {
  /** The service, the volume, or the subject of a check. */
  readonly of: string;
}

/** The comparison of a mount with production calls a missing directory `<mount>/<directory>`. */
const OF_MOUNT = '/production/files/';

/** Returns what stands before the directory in the name of a loss; undefined if the name has no directory. */
function prefixOf({ of, kind }: Owner, name: string): string | undefined {
  if (kind === 'folders' || kind === 'bytes') return '';
  const prefix = `${of.slice(OF_MOUNT.length)}/`;
  return of.startsWith(OF_MOUNT) && name.startsWith(prefix) ? prefix : undefined;
}

function renameLoss(owner: Owner, name: string, rename: Rename): string {
  const prefix = prefixOf(owner, name);
  return prefix === undefined ? name : prefix + rename(name.slice(prefix.length));
}

/** Returns the name of a loss as files and `accept` commands have it. */
export const storedName = (owner: Owner, name: string): string => renameLoss(owner, name, storedDirectory);

/** Returns the name of a loss for a sentence. */
export const shownName = (owner: Owner, name: string): string => renameLoss(owner, name, shownDirectory);

export const revealName = (owner: Owner, name: string): string => renameLoss(owner, name, revealDirectory);

/** Whether both are the name of the same loss, whichever of them has an id. */
export function isSameName(owner: Owner, one: string, other: string): boolean {
  const prefix = prefixOf(owner, one);
  return prefix !== undefined && other.startsWith(prefix)
    ? isSameDirectory(one.slice(prefix.length), other.slice(prefix.length))
    : one === other;
}

const renameAccepted = (one: Accepted, rename: Rename): Accepted => ({
  ...one,
  name: renameLoss(one, one.name, rename),
  ...(one.recurring !== undefined && { recurring: renameLoss(one, one.recurring, rename) }),
});

/** For a report. A pattern that has an id in its place matches nothing. */
export const hideAccepted = (one: Accepted): Accepted => renameAccepted(one, storedDirectory);

function renameNight(of: string, night: Contents, rename: Rename): Contents {
  const { amounts, flaws, losses, belowProduction, edited, spans } = night;
  const byKey = (numbers: Numbers, change = rename): Numbers =>
    Object.fromEntries(Object.entries(numbers).map(([name, number]) => [change(name), number]));
  const renamed = Object.entries(amounts).map(([kind, numbers]) => [
    kind,
    kind === 'folders' || kind === 'bytes' ? byKey(numbers) : numbers,
  ]);
  return {
    ...night,
    amounts: Object.fromEntries(renamed) as Contents['amounts'],
    flaws: byKey(flaws, (name) => renameLoss({ of, kind: 'flaws' }, name, rename)),
    ...(losses && {
      losses: losses.map((one) => ({ ...one, name: renameLoss({ ...one, of }, one.name, rename) })),
    }),
    ...(belowProduction && amounts.folders && { belowProduction: belowProduction.map((one) => rename(one)) }),
    ...(edited && { edited: byKey(edited) }),
    ...(spans && {
      spans: Object.fromEntries(
        Object.entries(spans).map(([key, all]) => [key, all.map((one) => rename(one))]),
      ),
    }),
  };
}

const mapNights = (known: Remembered, change: (of: string, night: Contents) => Contents): Remembered =>
  Object.fromEntries(Object.entries(known).map(([of, nights]) => [of, nights.map((one) => change(of, one))]));

const revealHistory = (known: Remembered): Remembered =>
  mapNights(known, (of, night) => renameNight(of, night, revealDirectory));

function listDirectories(known: Remembered): Set<string> {
  const all = new Set<string>();
  mapNights(known, (of, night) => renameNight(of, night, (name) => (all.add(name), name)));
  return all;
}

/**
 * Returns the history and the acceptances with every name that is known: from tonight's counts, from files of older releases, and from
 * earlier drills on this machine.
 * @param counted tonight's backup, the earlier ones that were listed, and production
 */
export async function revealNames(
  stored: { readonly known: Remembered; readonly accepted: readonly Accepted[] },
  counted: readonly Counted[] = [],
): Promise<typeof stored> {
  await recallDirectories();
  for (const { amounts } of counted)
    for (const name of Object.keys(amounts.folders ?? {})) knowDirectory(name);
  // Hiding a plain name makes its id known.
  listDirectories(stored.known).forEach(storedDirectory);
  stored.accepted.forEach(hideAccepted);
  return {
    known: revealHistory(stored.known),
    accepted: stored.accepted.map((one) => renameAccepted(one, revealDirectory)),
  };
}

/**
 * Adds backups to the history, and hides the names in all of it, also those that an older release stored. Only a drill may do that: the
 * ledger takes a history that changes between two runs for a forged one.
 */
export async function rememberWithoutNames(
  file: string,
  added: Remembered,
  accepted: readonly Accepted[],
): Promise<void> {
  const all = { ...revealHistory(await readContents(file)) };
  for (const [of, nights] of Object.entries(added)) all[of] = [...(all[of] ?? []), ...nights];
  const hidden = mapNights(all, (of, night) => {
    const own = accepted.filter((one) => one.of === of);
    return renameNight(of, withSpans(night, own), storedDirectory);
  });
  await rememberContents(file, hidden);
  await keepDirectories([...listDirectories(hidden)].filter(isDirectoryId));
}
