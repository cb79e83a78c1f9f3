// Which files of a machine's backup may be those of one project. `init` looks at no others: the only dump that it sees may be a neighbour's.
import { posix } from 'node:path';
import { ownDatabaseOf } from '../../../databases/recognise.ts';
import type { StackFacts } from '../../compose/facts.ts';
import { hostPathOf } from '../../locate/search/archive.ts';
import { findData } from '../../places/data.ts';
import { isWithin } from '../../places/project.ts';

/**
 * A file is the project's if no other one has a better claim. From the best to the least: it is in a place that a service mounts, in the
 * project's folder, in one that is called like a volume, or its path has the name of the project, a container or a database.
 * @param others with the same store
 */
export function ownFilesOf(stack: StackFacts, others: readonly StackFacts[]): (path: string) => boolean {
  if (others.length === 0) return () => true;
  const [own, rivals] = [claimOf(stack), others.map(claimOf)];
  return (path) => {
    const claim = own(path);
    // Projects may share a folder, but never a name.
    const beats = (other: number): boolean => other < claim || (other === claim && claim >= BY_PLACE);
    return claim > 0 && rivals.every((rival) => beats(rival(path)));
  };
}

/** Any claim by a place is better than one by a name. Of each kind, the longer one is better. */
const BY_PLACE = 1e6;

function claimOf(stack: StackFacts): (path: string) => number {
  const { folder = '/', path: inBackup = '/', pattern = '/' } = stack.backedUp ?? {};
  // A backup job mounts the folders of everybody.
  const mounted = findData(stack)
    .filter(({ role }) => role === 'data')
    .flatMap((place) => hostPathOf(place, stack) ?? []);
  const places = [inBackup, ...mounted.filter((path) => !isWithin(path, folder))].filter(
    (path) => path !== '/',
  );
  const volumes = stack.volumes.map(({ fullName }) => `/${fullName}/`);
  const names = [
    stack.name,
    posix.basename(pattern),
    ...stack.volumes.map(({ fullName }) => fullName),
    ...stack.services.flatMap((one) => [one.fullName, one.inProject?.hosts[0], ownDatabaseOf(one)]),
  ]
    .filter((name) => name !== undefined && !EVERYBODYS.test(name))
    .map((name) => asWords(name as string));
  return (path) => {
    // A backup may have the machine's paths below a folder of its own.
    const byPlace = [
      ...places.filter((place) => `${path}/`.includes(`${place}/`)),
      ...volumes.filter((volume) => `${path}/`.includes(volume)),
    ].map((one) => BY_PLACE + `${path}/`.lastIndexOf(one) + one.length);
    if (byPlace.length > 0) return Math.max(...byPlace);
    const words = asWords(path);
    // Only one project is called `shop`, but many may call their database so.
    const weightOf = (name: string): number => name.length + (name === asWords(stack.name) ? 0.5 : 0);
    return Math.max(0, ...names.filter((name) => words.includes(name)).map(weightOf));
  };
}

const EVERYBODYS = /^(?:|\d+|\*|app|code|data|db|database|docker|postgres(?:ql)?|mysql|mariadb|root)$/i;

const asWords = (text: string): string => `/${text.toLowerCase().replaceAll(/[^\p{L}\p{N}]+/gu, '/')}/`;
