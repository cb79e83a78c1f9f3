// Which server a dump of MariaDB or MySQL is from, as the header of any tool states it.
import { navicatVersionIn, preambleOf } from '../common/preamble.ts';

export interface DumpedServer {
  readonly kind: 'mariadb' | 'mysql';
  /** Such as `10.4.17`; undefined if the header states none. */
  readonly version: string | undefined;
}

/** After version 9, MySQL counts by year and month: 26.7. */
const SERIES = String.raw`(?:[3-9]|1\d)\.\d+|(?:2[6-9]|3\d)\.(?:[1-9]|1[0-2])`;
/** Some releases of MySQL have a fourth number, such as 8.4.13.1. Only the label tells that from an IP address. */
const FOURTH = String.raw`(?<=Server.version:?[ \t]*[\d.]+)\.\d+`;
/** MariaDB puts 5.5.5 before its version, for old clients. A date has a longer number. */
const NUMBER = String.raw`(?:5\.5\.5-)?((?:${SERIES})\.\d{1,3})(?:${FOURTH})?(?![.\d])(.*)`;
/** Tools translate the label, so any will do, except those of the tool's own versions. Its colon may be a full-width one in UTF-8. */
const STATED = new RegExp(
  String.raw`^(?!.*(?:PHP|HeidiSQL|Distrib |dump \d)).*?(?:(?:MySQL|MariaDB)(?: -)? |(?::|\xef\xbc\x9a|Server version)[ \t]*)${NUMBER}`,
  'im',
);

/** The server counts, not the client: each one's client dumps the other's server, too. @param text one character for each byte */
export function dumpedServerOf(text: string): DumpedServer {
  const preamble = preambleOf(text);
  const ofNavicat = navicatVersionIn(preamble)?.join('.');
  const [, version = ofNavicat, build = preamble] = (ofNavicat ? undefined : STATED.exec(preamble)) ?? [];
  // All that such a header shows of MariaDB is the number for old clients.
  if (/^ *Source Server Version *: 50505\b/m.test(preamble)) return { kind: 'mariadb', version: undefined };
  return { kind: /MariaDB/i.test(build) || /^1\d\./.test(version ?? '') ? 'mariadb' : 'mysql', version };
}
