// Finds the projects in the newest backup of a machine, and the store that has each with its data.
import { posix } from 'node:path';
import type { StoreSource } from '../../../sources/kinds.ts';
import type { RecoveryPoint } from '../../../sources/store.ts';
import {
  type ComposeFile,
  findComposeFiles,
  isEnvFile,
  partsFinder,
} from '../../../pipeline/locate/accounting/compose-files.ts';
import type { FindOptions } from '../../../pipeline/locate/find-stored.ts';
import { lastNight, listMachines, type Night } from '../../../pipeline/locate/search/look-into.ts';

/** What the newest night has of one machine, or of one tag. */
export interface Machine extends Night {
  /** With the host and the tags that tell its backups from those of others. */
  readonly source: StoreSource;
  /** By their directory. */
  readonly envFiles: ReadonlyMap<string, readonly string[]>;
  readonly composeFiles: readonly ComposeFile[];
}

export interface FoundProject extends ComposeFile {
  readonly machine: Machine;
  /** Its own, and those of the compose files that it includes or extends. Never print them. */
  readonly texts: readonly string[];
}

/** Leaves out the parts and variants of a project. @throws DrillError as `listMachines` */
export async function findProjects(source: StoreSource, open: FindOptions['open']): Promise<FoundProject[]> {
  const inSource = async (one: StoreSource): Promise<FoundProject[]> => {
    const { machines, points, last } = await listMachines(await open(one));
    const found: FoundProject[] = [];
    for (const { host, files, lists } of machines) {
      const own = machines.length > 1 && host !== undefined ? { ...one, host } : one;
      const envFiles = Map.groupBy([...files.keys()].filter(isEnvFile), (path) => posix.dirname(path));
      const composeFiles = await findComposeFiles([...files.values()]);
      found.push(
        ...projectsOf({ source: own, points, last, files, lists, host: undefined, envFiles, composeFiles }),
      );
    }
    return found;
  };
  const tags = findTellingTags(await (await open(source)).points());
  const tagged: FoundProject[][] = [];
  for (const tag of tags) tagged.push(await inSource({ ...source, tags: [tag] }));
  // One job may tag its snapshots `daily` and `weekly`.
  const isSplit = new Set(tagged.map((all) => all.map((one) => one.text).join('\0'))).size > 1;
  const plain = await inSource(source);
  if (!isSplit) return plain;
  const split = tagged.flat();
  return [...split, ...plain.filter(({ pattern }) => !split.some((one) => one.pattern === pattern))];
}

/** Where snapshots of one night have the same host and paths, returns a tag of each that the others lack. */
function findTellingTags(points: readonly RecoveryPoint[]): string[] {
  const uses = Map.groupBy(
    points.flatMap(({ tags = [] }) => tags),
    (tag) => tag,
  );
  const alike = Map.groupBy(lastNight(points).night, ({ host, series }) => `${host}\n${series}`);
  const telling = [...alike.values()].flatMap((same) => {
    const sets = [...new Set(same.map(({ tags = [] }) => JSON.stringify(tags.toSorted())))].map(
      (one) => JSON.parse(one) as string[],
    );
    // The tag that most nights have is not that of one run.
    const ownOf = (tags: readonly string[]): string[] =>
      tags
        .filter((tag) => !tag.includes(',') && sets.some((other) => !other.includes(tag)))
        .sort((a, b) => Number(isShared(a)) - Number(isShared(b)) || countOf(b) - countOf(a))
        .slice(0, 1);
    const isShared = (tag: string): boolean => sets.filter((other) => other.includes(tag)).length > 1;
    const countOf = (tag: string): number => uses.get(tag)?.length ?? 0;
    return sets.flatMap(ownOf);
  });
  return [...new Set(telling)];
}

function projectsOf(machine: Machine): FoundProject[] {
  const partsOf = partsFinder(machine.composeFiles);
  const all = machine.composeFiles.map((file) => ({ file, parts: [...partsOf(file)] }));
  const parts = new Set(all.flatMap((one) => one.parts));
  return all
    .filter(({ file }) => !parts.has(file) && file.variantOf === undefined)
    .map(({ file, parts: own }) => ({ ...file, machine, texts: [file, ...own].map(({ text }) => text) }));
}
