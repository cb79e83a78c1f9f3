// Asks for the entries that `restore` lacks: what is forgotten is restored empty, and no other check looks at it.
import { posix } from 'node:path';
import { DrillError } from '../../../support/errors.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { findPath } from '../../../project/mounts/lookup.ts';
import type { PlaceWithoutEntry } from './sort.ts';
import { FIRST_START } from '../../../project/mounts/kept.ts';
import {
  adviseOnTarget,
  adviseOnTargets,
  describeTarget,
  lineOf,
  type MissingTarget,
  type Proposal,
} from './wording.ts';

/** What `restore` has to say of a place, in words. */
export interface MissingEntry extends PlaceWithoutEntry {
  /** `./conf (used by service web, but the path does not exist on this machine)`. */
  readonly text: string;
  /** What its finding says of it. */
  readonly target: MissingTarget;
  /** The most likely value of its restore target. */
  readonly proposal: Proposal;
  /** The proposal as a line for `restore`; undefined where no entry helps. */
  readonly line: string | undefined;
}

/** @throws DrillError if the drill can't prove anything without these: it is inconclusive, and nothing starts for it */
export function requireEntries(missing: readonly MissingEntry[]): never {
  const lines = missing.flatMap(({ line }) => line ?? []);
  throw new DrillError(describeMissing(missing), {
    code: 'no-entry',
    blame: 'usage',
    ...(lines.length > 0 && { output: lines.join('\n'), isOwnOutput: true }),
    hint: adviseOnTargets(missing.map(({ target }) => target)),
  });
}

/** Names these places, for errors that they may have caused. */
export const describeMissing = (missing: readonly MissingEntry[]): string =>
  `${missing.some(({ mend }) => mend === undefined) ? 'there is no restore target for' : 'this machine has no usable copy of'} ${missing.map(({ text }) => text).join(', ')}`;

/** For a list of what a drill needs. */
export const describeEntry = ({ target }: MissingEntry): string => adviseOnTarget(target);

/** @param stored paths in the newest backup, by the names of the places @param taken the keys that `restore` has */
export const proposeEntries = (
  places: readonly PlaceWithoutEntry[],
  stored: ReadonlyMap<string, string>,
  stacks: readonly StackFacts[],
  taken: readonly string[] = [],
): MissingEntry[] =>
  places.map((one) => {
    const { services, place, stack, why, mend } = one;
    const short = nameInDrill(one, stacks);
    // A service may be called like its volume, and have an entry.
    const volume = taken.includes(short) ? stack.volumes.find((each) => each.name === short) : undefined;
    const name = volume?.fullName ?? short;
    const users = stack.services
      .filter(({ fullName }) => services.includes(fullName))
      .map((user) => user.name);
    const proposal = likelyEntry(one, stored.get(one.name));
    const target = {
      name,
      // Such a name begins with the service.
      services: place?.kind === 'anonymous' ? [] : users,
      isBindMount: place === undefined || place.kind === 'bind',
      ...(why !== undefined && { why }),
      ...(mend === undefined ? { proposal } : { mend }),
    };
    return { ...one, target, proposal, text: describeTarget(target), line: lineOf(target) };
  });

/** What begins with `TODO-` has to be filled in: a drill does not start with it. */
export function likelyEntry(
  { place, isCommitted, isOfProject }: PlaceWithoutEntry,
  stored?: string,
): Proposal {
  if (stored !== undefined) return { files: stored };
  // They may create accounts, which no dump has.
  if (place?.guess !== undefined && FIRST_START.test(place.path) && isOfProject)
    return { project: place.guess };
  if (place?.guess !== undefined) return isCommitted ? { project: place.guess } : { empty: place.guess };
  return isCommitted ? { project: 'TODO-why' } : { files: 'TODO-path' };
}

/**
 * Returns the name that means this place in a drill of these stacks. A path of the project is as in the compose file, `./conf`: the full one is
 * another in each checkout.
 */
export function nameInDrill(
  { name, isOfProject, stack }: Pick<PlaceWithoutEntry, 'name' | 'isOfProject' | 'stack'>,
  stacks: readonly StackFacts[] = [stack],
): string {
  if (!name.startsWith('/')) return nameOfVolume(name, stack, stacks);
  // Several stacks may have a folder `./conf`: the first one that is mounted is meant.
  for (const { files } of [stack, ...stacks]) {
    const path = posix.relative(posix.dirname(files[0] ?? ''), name);
    const written = path.startsWith('../') ? path : `./${path}`;
    if ((isOfProject || written.startsWith('./')) && findPath(written, stacks) === name) return written;
  }
  return name;
}

function nameOfVolume(name: string, stack: StackFacts, stacks: readonly StackFacts[]): string {
  // `service:/path` is a volume without a name.
  const [own = name, path] = name.split(/:(?=\/)/);
  const kind = path === undefined ? 'volumes' : 'services';
  const all = stacks.flatMap((one) => one[kind].filter((each) => each.name === own));
  const isAmbiguous = new Set(all.map(({ fullName }) => fullName)).size > 1;
  const { fullName = own } = (isAmbiguous && stack[kind].find((each) => each.name === own)) || {};
  return path === undefined ? fullName : `${fullName}:${path}`;
}
