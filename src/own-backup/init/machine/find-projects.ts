// Finds the compose files in the newest backup of a machine, and the store that has each with its data.
import { posix } from 'node:path';
import { text } from 'node:stream/consumers';
import type { StoreSource } from '../../../store/kinds.ts';
import type { RecoveryPoint } from '../../../store/store.ts';
import { groupBy } from '../../../support/backports/backports.ts';
import { salvageYaml } from '../../../support/yaml.ts';
import { USUAL } from '../../compose/project/project-files.ts';
import { fieldsOf } from '../../compose/raw.ts';
import type { FindOptions } from '../../locate/find-stored.ts';
import { readPaths } from '../../locate/search/dated-paths.ts';
import type { Files } from '../../locate/search/folders.ts';
import { lastNight, listMachines } from '../../locate/search/look-into.ts';
import type { Stored } from '../../locate/search/tars.ts';

export interface FoundProject {
  /** With the host and the tags that tell its backups from those of others. */
  readonly source: StoreSource;
  /** Of its compose file, with `*` for a date. */
  readonly pattern: string;
  /** All that the night has from that source. */
  readonly files: Files;
  /** Never print it. */
  readonly text: string;
}

/** Their contents decide. Each has to be opened, so other YAML files are not. */
const MAY_BE_COMPOSE = /(?:compose|stack)[^/]*\.ya?ml$/i;
/** Additions to another file, samples, and what packages and images bring. */
const OF_NO_PROJECT =
  /\.override\.|[._-](?:example|sample|dist)\b[^/]*$|\/(?:node_modules|vendor|\.git|site-packages|overlay2|examples?)\//i;
const LARGEST = 2e6;
/** restic takes 60 MB for each. */
const AT_ONCE = 4;

/** @throws DrillError as `listMachines` */
export async function findProjects(source: StoreSource, open: FindOptions['open']): Promise<FoundProject[]> {
  const inSource = async (one: StoreSource): Promise<FoundProject[]> => {
    const { machines } = await listMachines(await open(one));
    const found: FoundProject[] = [];
    for (const { host, files } of machines) {
      const own = machines.length > 1 && host !== undefined ? { ...one, host } : one;
      found.push(...(await readComposeFiles(files)).map((file) => ({ ...file, source: own, files })));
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
  const uses = groupBy(
    points.flatMap(({ tags = [] }) => tags),
    (tag) => tag,
  );
  const alike = groupBy(lastNight(points).night, ({ host, series }) => `${host}\n${series}`);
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

async function readComposeFiles(files: Files): Promise<Pick<FoundProject, 'pattern' | 'text'>[]> {
  const named = [...files.values()]
    .filter(({ file }) => file.type === 'file' && file.bytes <= LARGEST)
    .filter(({ file: { path } }) => MAY_BE_COMPOSE.test(path) && !OF_NO_PROJECT.test(path));
  const folders = readPaths(named.map(({ file }) => posix.dirname(file.path)));
  const dated = named.map((stored, index) => ({
    stored,
    pattern: posix.join(folders[index]?.series ?? '', posix.basename(stored.file.path)),
    at: folders[index]?.date?.at ?? 0,
  }));
  const newest = [...groupBy(dated, ({ pattern }) => pattern).values()].flatMap((same) =>
    same.sort((a, b) => b.at - a.at).slice(0, 1),
  );
  // Beside the file that Compose finds by itself, the others are parts or variants of it.
  const rankOf = ({ pattern }: (typeof dated)[number]): number => USUAL.indexOf(posix.basename(pattern));
  const main = [...groupBy(newest, ({ pattern }) => posix.dirname(pattern)).values()].flatMap((beside) => {
    const usual = beside.filter((one) => rankOf(one) >= 0).sort((a, b) => rankOf(a) - rankOf(b));
    return usual.length > 0 ? usual.slice(0, 1) : beside;
  });
  const found: Pick<FoundProject, 'pattern' | 'text'>[] = [];
  for (let at = 0; at < main.length; at += AT_ONCE) {
    const some = main.slice(at, at + AT_ONCE);
    found.push(
      ...(await Promise.all(
        some.map(async ({ pattern, stored }) => ({ pattern, text: await read(stored) })),
      )),
    );
  }
  return found.filter((one) => isCompose(one.text)).sort((a, b) => a.pattern.localeCompare(b.pattern));
}

const read = async ({ point, file }: Stored): Promise<string> => text(await point.open(file));

function isCompose(content: string): boolean {
  const { services, include } = fieldsOf(salvageYaml(content));
  const isService = (one: unknown): boolean =>
    ['image', 'build', 'extends'].some((key) => key in fieldsOf(one));
  return Array.isArray(include) || Object.values(fieldsOf(services)).some(isService);
}
