// The image that a dump of MariaDB or MySQL needs.
import { type Alone, type DumpStart, isCutInHeader } from '../alone.ts';

/** databack/mysql-backup has its own program, written in Go. */
export const START = /(?:MySQL|MariaDB) dump|mysqldump|^-- Go SQL Dump/i;
const VERSION = /^-- Server version:?\s+(?:5\.5\.5-)?(\d+\.\d+)(\S*)/m;

const headerOf = ({ kind, text }: DumpStart): string => (kind === 'sql' ? text.slice(0, 4096) : '');

/** The server counts, not the client: each one's client dumps the other's server, too. */
function isOfMariadb(start: DumpStart): boolean {
  const header = headerOf(start);
  return /MariaDB/i.test(VERSION.exec(header)?.[2] ?? header);
}

function aloneOf(kind: 'mariadb' | 'mysql', usualImage: string): Alone {
  return {
    wrote: (start) => START.test(headerOf(start)) && isOfMariadb(start) === (kind === 'mariadb'),
    imageFor(start) {
      const [, version] = VERSION.exec(headerOf(start)) ?? [];
      if (version !== undefined) return `${kind}:${version}`;
      return isCutInHeader(start) ? usualImage : undefined;
    },
    usualImage,
    // Triggers and routines may name their database. MariaDB's image reads these variables, too.
    service: (start) => ({
      environment: {
        MYSQL_ALLOW_EMPTY_PASSWORD: 'yes',
        MYSQL_DATABASE: /^-- Host: .* Database: ([\w-]+)\r?$/m.exec(headerOf(start))?.[1] ?? 'restored',
      },
    }),
    entry: (path) => ({ [kind]: path }),
  };
}

export const MARIADB_ALONE = aloneOf('mariadb', 'mariadb:11.8');
export const MYSQL_ALONE = aloneOf('mysql', 'mysql:8.4');
