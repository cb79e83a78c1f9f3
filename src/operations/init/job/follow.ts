// Follows one dump or volume through the transfers of a backup job, to the places where it is at the end.
import type { SyntaxNode } from 'unbash';
import { isCalledZip, isTar } from '../../../support/file-extensions.ts';
import type { Transfer } from './command.ts';
import {
  IN_ARCHIVE,
  isInside,
  isTemporary,
  type Location,
  unknownLocation,
  whyUnknown,
} from './locations.ts';

export const isArchive = (path: string): boolean => isTar(path) || isCalledZip(path);

interface Copy {
  readonly at: Location;
  /** Those of the command that has made it. */
  readonly above: readonly SyntaxNode[];
  /** Whether it may be missing although its original is there, as a weekly copy is. */
  readonly isOccasional: boolean;
}

/**
 * Returns where the data is when the job has ended: once for each command that reads it from its origin.
 * @param computed where a path is that begins with a value which only a run would tell. It may be absolute
 */
export function follow(
  origin: Location,
  transfers: readonly Transfer[],
  computed: readonly Location[],
): Location[] {
  const isComputed = (location: Location): boolean =>
    computed.some((one) => isInside(location.replaceAll(/\$\w+/g, '$?'), one));
  const ends = transfers.flatMap(({ source, target, above = [] }, index) => {
    if (!isInside(origin, source)) return [];
    const first = { at: target + origin.slice(source.length), above, isOccasional: false };
    const copies = transfers.slice(index + 1).reduce(apply, [first]);
    const end = chooseCopy(
      copies.filter((one) => !isTemporary(one.at) || (one === copies.at(-1) && isComputed(one.at))),
    );
    if (end === undefined) return [];
    return isComputed(end)
      ? unknownLocation('the job computes the path, or gets it as an argument')
      : withoutMarks(end);
  });
  return [...new Set(ends)];
}

function apply(copies: readonly Copy[], { source, target, isMove, above = [] }: Transfer): readonly Copy[] {
  const taken = copies.filter(({ at }) => isInside(at, source));
  // A script that copies a directory into itself would double them each time.
  const original = taken.findLast(({ isOccasional }) => !isOccasional) ?? taken.at(-1);
  if (!original)
    return isMove && !isTemporary(target)
      ? copies.map((one) => (mayMatch(one.at, source) ? { ...one, at: RENAMED } : one))
      : copies;
  const isInOtherBranch = above.some(
    (one, at) => mayLeaveOut(one, above[at - 1]) && !original.above.includes(one),
  );
  const isOccasional = original.isOccasional || (isInOtherBranch && !isMove);
  return [
    ...(isMove ? copies.filter((one) => !taken.includes(one)) : copies),
    { at: target + original.at.slice(source.length), above, isOccasional },
  ];
}

/** @param inner the part of the node that has the command. The test of an `if` always runs */
const mayLeaveOut = (node: SyntaxNode, inner: SyntaxNode | undefined): boolean =>
  node.type === 'If' ? inner !== node.clause : ['Case', 'AndOr', 'For'].includes(node.type);

const RENAMED = unknownLocation('the job renames or compresses files that it finds by a pattern');

const mayMatch = (location: Location, pattern: Location): boolean =>
  new RegExp(
    `^${pattern
      .split(/\$\?|\*/)
      .map((part) => RegExp.escape(part))
      .join('[^/]*')}$`,
  ).test(location);

/** A copy on another machine comes first, and then one that each run makes. */
function chooseCopy(copies: readonly Copy[]): Location | undefined {
  const remote = copies.filter(({ at }) => !/^(?:\/|@volume)/.test(at) && !isTemporary(at));
  const best = remote.length > 0 ? remote : copies;
  return (best.findLast(({ isOccasional }) => !isOccasional) ?? best[0])?.at;
}

/** A restore target can lead into only one archive, which it recognises by its name. */
function withoutMarks(location: Location): Location {
  const [archive = '', inside = '', ...deeper] = location.split(IN_ARCHIVE);
  if (deeper.length > 0) return unknownLocation('the job packs one archive into another');
  const isNamed = inside === '' || isArchive(archive) || whyUnknown(archive) !== undefined;
  return isNamed
    ? archive + inside
    : unknownLocation('the commands of the job do not show the name of its archive');
}
