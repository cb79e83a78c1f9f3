// A server with several databases, and a dump for each: the compose files say which databases there are.
import { posix } from 'node:path';
import { databasesOf } from '../../../project/compose/connections.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { familyOf, ownDatabaseOf } from '../../../databases/recognise.ts';
import type { FoundDump } from './sources.ts';
import { databaseOfDump, onlyOf, type StoredDump } from './stored-dumps.ts';

/** borgmatic has a folder for each server. */
const OF_ONE_SERVER = /_databases\/[^/]+$/;

/**
 * @param first the dump that is called like the server, if there is one
 * @param ofOthers the databases that other projects keep in it
 * @returns undefined unless there are several databases, and the dumps are called like them
 */
export function findDumpsOfServer(
  server: ServiceFacts,
  { services }: StackFacts,
  dumps: readonly StoredDump[],
  first: StoredDump | undefined,
  ofOthers: readonly string[] = [],
): (StoredDump & Pick<FoundDump, 'databases' | 'undumped'>) | undefined {
  const own = dumps.filter(
    ({ isRoles, family }) => !isRoles && server.database && family === familyOf(server.database),
  );
  const folder = posix.dirname(first?.pattern ?? '');
  const inFolder = own.filter(
    ({ pattern }) => OF_ONE_SERVER.test(folder) && posix.dirname(pattern) === folder,
  );
  const used = [
    ...databasesOf(server, services),
    ...ofOthers,
    ...inFolder.map(({ pattern }) => posix.basename(pattern)),
  ];
  const names = [...new Set([ownDatabaseOf(server) ?? [], used].flat())];
  const found = new Map(
    names.flatMap((name) => {
      const dump = onlyOf(own.filter(({ pattern }) => databaseOfDump(pattern, names) === name));
      return dump ? [[name, dump] as const] : [];
    }),
  );
  const [[main, dump] = []] = found;
  if (main === undefined || !dump || (first && ![...found.values()].includes(first))) return undefined;
  // The image's own may be there only since the image wants one. A dump that names databases may have several.
  const undumped = names.filter((name) => !found.has(name) && used.includes(name) && !dump.hasDatabases);
  if (found.size + undumped.length < 2 && (!ofOthers.includes(main) || dump.hasDatabases)) return undefined;
  const patterns = [
    ...[...found].map(([name, { pattern }]) => [name, pattern]),
    ...undumped.map((name) => [name, renamed(dump.pattern, main, name)]),
  ];
  return { ...dump, databases: Object.fromEntries(patterns) as Record<string, string>, undumped };
}

/** In the name of the file, and in that of a folder for each database. */
function renamed(pattern: string, from: string, to: string): string {
  const { dir, base } = posix.parse(pattern);
  return posix.join(posix.basename(dir) === from ? posix.join(dir, '..', to) : dir, base.replace(from, to));
}
