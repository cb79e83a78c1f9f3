// Names the drills of a failure that has one for each node or restore target.
import { listReleasedParts } from '../../formats/failure-names.ts';
import { freeName } from '../../support/free-name.ts';

/** The last part of a drill's name. */
export interface CaseName {
  readonly part: string;
  /** The part that 0.5.0 used, if it differs. */
  readonly releasedPart?: string;
}

/** In characters of up to four bytes: the drill's name is that of a directory. */
const LONGEST_PART = 40;

/** Returns a different part for each target. A target in ASCII keeps the name that it had, so that its history goes on. */
export function nameCases(targets: readonly string[]): CaseName[] {
  const released = listReleasedParts(targets);
  const wanted = released.map((part, index) => toUnicodePart(targets[index] ?? '') ?? part);
  const taken = new Set(wanted);
  return wanted.map((name, index) => {
    const part = wanted.indexOf(name) === index ? name : freeName(name, taken);
    taken.add(part);
    const releasedPart = released[index] ?? part;
    // Of two targets with the same name, only the first had a drill.
    const isRenamed = releasedPart !== part && released.indexOf(releasedPart) === index;
    return isRenamed ? { part, releasedPart } : { part };
  });
}

/** Returns undefined if all letters and digits of the target are in ASCII. */
function toUnicodePart(target: string): string | undefined {
  const words =
    target
      .toLowerCase()
      .normalize()
      .match(/[\p{L}\p{N}][\p{L}\p{M}\p{N}]*/gu) ?? [];
  const name = words.join('-');
  return /\P{ASCII}/u.test(name) ? Array.from(name).slice(-LONGEST_PART).join('') : undefined;
}
