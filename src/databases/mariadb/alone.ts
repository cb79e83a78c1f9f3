// The server that a dump of MariaDB or MySQL needs.
import { type Alone, lackingIf } from '../alone.ts';
import { dumpedServerOf } from './dumped-server.ts';

const SIGNS = [
  /^-- (?:(?:MySQL|MariaDB|phpMyAdmin SQL|Go SQL) dump|Adminer\w* \S+ (?:MySQL|MariaDB))|^(?:mysqldump|mariadb-dump): /im,
  /^\/\*M?!\d{5}|^(?:SET +(?:FOREIGN_KEY_CHECKS|SQL_MODE)|LOCK TABLES)\b/im,
  /^(?:(?:CREATE|DROP) (?:TABLE|DATABASE)(?: IF(?: NOT)? EXISTS)?|INSERT INTO|USE) +`/im,
  /^(?!--)[^'\n]{0,200}(?:\bAUTO_INCREMENT\b|\) *ENGINE *=)/im,
];

/** The server accepts whatever a production server could have written. Not every version knows the `loose` options. */
const OPTIONS = [
  '--max-allowed-packet=1G',
  '--loose-log-bin-trust-function-creators=1',
  '--sql-mode=NO_AUTO_VALUE_ON_ZERO',
  '--loose-innodb-strict-mode=0',
  '--loose-restrict-fk-on-non-standard-key=0',
];

/** An unknown character set, parser, collation, storage engine, time zone or plugin. */
const NOT_INSTALLED = /\bERROR (?:1115|1128|1273|1286|1298|1524) /;

function aloneOf(kind: 'mariadb' | 'mysql', usualImage: string): Alone {
  return {
    wrote: (start) => start.kind === 'sql' && dumpedServerOf(start.text).kind === kind,
    sqlSigns: SIGNS,
    imageFor({ text }) {
      const [version] = /^\d+\.\d+/.exec(dumpedServerOf(text).version ?? '') ?? [];
      return version && `${kind}:${version}`;
    },
    usualImage: () => usualImage,
    unpublished: [[new RegExp(String.raw`^${kind}:(?:[34]\.\d+|5\.[0-4])$`), `${kind}:5.5`]],
    // Triggers and routines may name their database. MariaDB's image reads these variables, too.
    service: ({ text }) => ({
      command: OPTIONS,
      environment: {
        MYSQL_ALLOW_EMPTY_PASSWORD: 'yes',
        MYSQL_DATABASE: /^-- Host: .* Database: ([\w-]+)\r?$/m.exec(text.slice(0, 4096))?.[1] ?? 'restored',
      },
    }),
    entry: (path) => ({ [kind]: path }),
    findLacking: lackingIf(NOT_INSTALLED),
  };
}

export const MARIADB_ALONE = aloneOf('mariadb', 'mariadb:11.8');
export const MYSQL_ALONE = aloneOf('mysql', 'mysql:8.4');
