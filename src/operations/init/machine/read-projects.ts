// Reads all projects of a backup, and sets aside those that get no drill: broken files, templates, and copies of another project.
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { hintOf, reasonOf } from '../../../support/errors.ts';
import { keyOfProject } from '../../../project/drill-file/without-drill.ts';
import type { FindOptions } from '../../../pipeline/locate/find-stored.ts';
import { findData } from '../../../project/mounts/data.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { FoundProject } from './find-projects.ts';
import type { Kind } from './kind-and-name.ts';
import { whyNoProject } from './platforms.ts';
import { filesNamedBy, readAhead } from './read-ahead.ts';
import { readFound, type ReadProject } from './read-found.ts';

export interface ReadProjects {
  readonly projects: readonly ReadProject[];
  /** By the path of the compose file, the cause. */
  readonly unreadable: ReadonlyMap<string, string>;
  /** Lines for without-drill.yml. */
  readonly excused: Readonly<Record<string, string>>;
}

/** Compose mostly waits for its own start. */
const AT_ONCE = 4;

export async function readProjects(
  found: readonly FoundProject[],
  options: Pick<FindOptions, 'base' | 'open'> & { readonly kind: Kind | undefined },
  onRead: (done: number) => void,
): Promise<ReadProjects> {
  const unreadable = new Map<string, string>();
  const excused: Record<string, string> = {};
  const read = new Map<FoundProject, ReadProject>();
  const readOne = async (one: FoundProject): Promise<void> => {
    const why = whyNoProject(one.pattern);
    if (why !== undefined) excused[keyOfProject(one.pattern, one.machine.source)] = why;
    else if (one.cause !== undefined) unreadable.set(one.pattern, one.cause);
    else read.set(one, await readFound(one, options));
  };
  await readAhead([...new Set(found.flatMap(filesNamedBy))]);
  const waiting = found.values();
  let done = 0;
  const work = async (): Promise<void> => {
    for (const one of waiting) {
      await readOne(one).catch((error: unknown) =>
        unreadable.set(one.pattern, [reasonOf(error), hintOf(error)].filter(Boolean).join('. ')),
      );
      onRead(++done);
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  const all = found.flatMap((one) => read.get(one) ?? []);
  const copies = findCopies(all);
  for (const [copy, original] of copies)
    excused[keyOfProject(copy.pattern, copy.machine.source)] = `a copy of ${original.pattern}`;
  return { projects: all.filter((one) => !copies.has(one)), unreadable, excused };
}

const VERSION = /(?<=\/compose\/\d+\/)v\d+\//;

/**
 * Portainer clones the whole repository for each of its stacks, and keeps earlier versions. A file is a copy if another one has the same
 * name and contents, and it has neither data nor a complete set of variables of its own. @returns the original of each
 */
function findCopies(all: readonly ReadProject[]): Map<ReadProject, ReadProject> {
  const keyOf = ({ machine, stack, text, pattern }: ReadProject): string =>
    JSON.stringify([machine.source, stack.name, VERSION.test(pattern) ? pattern.replace(VERSION, '') : text]);
  const copies = [...Map.groupBy(all, keyOf).values()].flatMap((same) => {
    const [original, ...others] = same.toSorted(
      (a, b) =>
        Number(hasOwnData(b)) - Number(hasOwnData(a)) || a.unset - b.unset || b.changedAt - a.changedAt,
    ) as [ReadProject, ...ReadProject[]];
    const hasOwnValues = (one: ReadProject): boolean =>
      !VERSION.test(one.pattern) && one.unset === original.unset && !isDeepStrictEqual(one.env, original.env);
    return others
      .filter((one) => !hasOwnData(one) && !hasOwnValues(one))
      .map((copy) => [copy, original] as const);
  });
  return new Map(copies);
}

function hasOwnData({ stack, machine }: ReadProject): boolean {
  const { folder = '/', path = '/' } = stack.backedUp ?? {};
  return findData(stack).some(
    ({ kind, name }) =>
      kind === 'bind' &&
      isWithin(name, folder) &&
      machine.files.get(posix.join(path, posix.relative(folder, name)))?.file.type === 'directory',
  );
}
