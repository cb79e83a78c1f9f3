// Which service of a stack dumps a database, and where to.
import { posix } from 'node:path';
import { DATABASES, programsOfAll } from '../../../databases/all.ts';
import { shortNameOf } from '../../../lab/named/name.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { familyOf, runsSql } from '../../../databases/recognise.ts';
import { type DataPlace, findData } from '../../../project/mounts/data.ts';

export interface DumpFolder {
  readonly place: DataPlace;
  /** Of the newest dump in it. */
  readonly pattern: string;
}

/** Returns nothing if no service dumps this database, or no file shows which of several does. */
export function findDumps(server: ServiceFacts, stack: StackFacts): DumpFolder | undefined {
  const places = findData(stack).filter(({ role }) => role === 'backup');
  const companions = stack.services.filter(
    (service) => places.some((place) => place.service === service) && mayDump(service, server),
  );
  const own = companions.filter((service) => names(service, server.name));
  const others = stack.services.filter(
    ({ database }) => database !== undefined && database === server.database,
  );
  const [companion, another] = own.length > 0 || others.length > 1 ? own : companions;
  if (!companion || another) return undefined;
  const written = places.filter(({ service }) => service === companion);
  // It may also write archives of volumes: the dump goes to the first folder after its program.
  const file = fileIn(companion.run, written);
  const place = file?.place ?? (written.length === 1 ? written[0] : undefined);
  if (!place) return undefined;
  const usual = shortNameOf(companion.image) === 'postgres-backup-local' ? 'last/*.sql.gz' : '*';
  return { place, pattern: file?.pattern ?? usual };
}

function mayDump({ backsUp, image }: ServiceFacts, { database }: ServiceFacts): boolean {
  const words = `${backsUp} ${shortNameOf(image)}`;
  const dumped = DATABASES.find(({ dumpedBy }) => dumpedBy?.test(words))?.kind;
  return dumped === undefined
    ? !COPIES_FILES.test(`${backsUp}`)
    : database !== undefined && familyOf(dumped) === familyOf(database);
}
const COPIES_FILES = /restic|borg|volume-backup|rclone|duplicati|duplicity|kopia|has /;

/** Whether the service connects to that host. */
function names({ run, environment }: ServiceFacts, host: string): boolean {
  const word = new RegExp(`(?:^|[\\s=@/'"])${host.replaceAll(/[.]/g, '\\.')}(?:[\\s:/'"]|$)`);
  return (
    word.test(run) ||
    Object.entries(environment).some(
      ([name, value]) => /HOST|SERVER|ADDR|UR[IL]/i.test(name) && word.test(value),
    )
  );
}

const DUMPERS = new RegExp(String.raw`\b(?:${programsOfAll('dumpers')})\b`);

/** Returns the file that a command writes its dump to, with `*` for what the shell fills in; undefined if it names none. */
function fileIn(run: string, places: readonly DataPlace[]): DumpFolder | undefined {
  const start = run.search(DUMPERS);
  if (start < 0) return undefined;
  const filled = run.slice(start).replaceAll(/\\?`[^`]*`|\$+\([^)]*\)|\$+\{[^}]*\}|\$+\w+/g, '*');
  for (const word of filled.split(/[\s;|&"'<>=]+/)) {
    const place = places.find(({ path }) => word.startsWith(posix.join(path, '/')));
    if (place) return { place, pattern: posix.relative(place.path, word).replaceAll(/\*+/g, '*') };
  }
  return undefined;
}

/** A standby copies the data of its primary: there is nothing to restore into it. */
export const isReplica = ({ name, environment }: ServiceFacts): boolean => {
  const primary = environment.REPMGR_PRIMARY_HOST;
  if (primary !== undefined) return primary !== name;
  return Object.entries(environment).some(
    ([key, value]) => key.endsWith('REPLICATION_MODE') && /slave|replica/.test(value),
  );
};

/** Returns the servers that dumps are loaded into. */
export const primariesOf = ({ services }: StackFacts) =>
  services.filter(runsSql).filter((service) => !isReplica(service));
