// Divides the files of a machine's backup among its projects. `init` looks at no others: the only dump that it sees may be a neighbour's.
import { posix } from 'node:path';
import { ownDatabaseOf } from '../../../databases/recognise.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { hostPathOf } from '../../../pipeline/locate/search/archive.ts';
import { findData } from '../../../project/mounts/data.ts';
import { isWithin } from '../../../project/mounts/project.ts';

export interface Owner {
  readonly stack: StackFacts;
  /** The databases that other projects keep in its servers. */
  readonly databases: readonly string[];
}

interface Mark<T> {
  readonly owner: T;
  /** The last parts of a path, or the words of a name. */
  readonly parts: readonly string[];
  /** Decides between marks that are as long. */
  readonly bonus: number;
}

/**
 * Returns what finds the owners of a path. From the best claim to the least: it is in a directory that a service mounts, in the project's
 * own, in one that is called like a volume, or it has the name of the project, a container or a database. Of each kind, the longer one wins.
 * Projects may share a directory, but never a name.
 */
export function ownerFinder<T extends Owner>(owners: readonly T[]): (path: string) => T[] {
  const [only] = owners;
  if (only && owners.length === 1) return () => [only];
  const places = Map.groupBy(owners.flatMap(placesOf), ({ parts }) => parts.at(-1));
  const names = Map.groupBy(owners.flatMap(namesOf), ({ parts }) => parts.at(-1));
  return (path) => {
    // A backup may have the machine's paths below a directory of its own.
    const byPlace = bestIn(path.split('/'), places, (mark, end) => end + mark.bonus);
    if (byPlace.length > 0) return byPlace;
    const byName = bestIn(wordsOf(path), names, (mark) => mark.parts.join('/').length + mark.bonus);
    return byName.length === 1 ? byName : [];
  };
}

function bestIn<T>(
  parts: readonly string[],
  marks: ReadonlyMap<string | undefined, readonly Mark<T>[]>,
  scoreOf: (mark: Mark<T>, end: number) => number,
): T[] {
  let [best, most] = [new Set<T>(), 0];
  for (const [end, last] of parts.entries())
    for (const mark of marks.get(last) ?? []) {
      if (!mark.parts.every((part, index) => parts[end - mark.parts.length + 1 + index] === part)) continue;
      const score = scoreOf(mark, end);
      if (score > most) [best, most] = [new Set(), score];
      if (score === most) best.add(mark.owner);
    }
  return [...best];
}

function placesOf<T extends Owner>(owner: T): Mark<T>[] {
  const { stack } = owner;
  const { folder = '/', path: inBackup = '/' } = stack.backedUp ?? {};
  // A backup job mounts the directories of everybody.
  const mounted = findData(stack)
    .filter(({ role }) => role === 'data')
    .flatMap((place) => hostPathOf(place, stack) ?? [])
    .filter((path) => !isWithin(path, folder));
  const paths = [
    inBackup,
    ...mounted,
    ...mounted.map((path) => posix.join(inBackup, posix.relative(folder, path))),
  ];
  return [
    ...[...new Set(paths)].map((path) => ({ owner, parts: path.split('/').filter(Boolean), bonus: 0 })),
    ...stack.volumes.map(({ fullName }) => ({ owner, parts: [fullName], bonus: 0.5 })),
  ].filter(({ parts }) => parts.length > 0);
}

function namesOf<T extends Owner>(owner: T): Mark<T>[] {
  const { stack, databases } = owner;
  const names = [
    stack.name,
    posix.basename(stack.backedUp?.pattern ?? '/'),
    ...databases,
    ...stack.volumes.map(({ fullName }) => fullName),
    ...stack.services.flatMap((one) => [one.fullName, one.inProject?.hosts[0], ownDatabaseOf(one)]),
  ];
  return [...new Set(names)].flatMap((name) =>
    // Only one project is called `shop`, but many may call their database so.
    name === undefined || EVERYBODYS.test(name)
      ? []
      : { owner, parts: wordsOf(name), bonus: name === stack.name ? 0.5 : 0 },
  );
}

const EVERYBODYS = /^(?:|\d+|\*|app|code|data|db|database|docker|postgres(?:ql)?|mysql|mariadb|root)$/i;

const wordsOf = (text: string): string[] => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
