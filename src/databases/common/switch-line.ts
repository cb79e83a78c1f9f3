// Reads the line with which a dump of a whole server switches to another database.

/** pg_dump writes a connection string for a name that is not a plain word. */
const CONNECT = /^\\c(?:onnect)? (?:-reuse-previous=on "dbname='(.*)'"|"((?:[^"]|"")+)"|(\S+))/;
const USE = /^USE `((?:[^`]|``)+)`/;

/** Returns the database of a `\connect` or `USE`; undefined for any other line, and for one that stays in the same database. */
export function databaseSwitchedTo(line: string): string | undefined {
  const [, inString, quoted, word] = CONNECT.exec(line) ?? [];
  if (inString !== undefined) return inString.replaceAll('""', '"').replaceAll(/\\(.)/g, '$1');
  if (word !== undefined) return word === '-' ? undefined : word;
  return quoted?.replaceAll('""', '"') ?? USE.exec(line)?.[1]?.replaceAll('``', '`');
}
