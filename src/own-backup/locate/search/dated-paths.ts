// Paths of a backup with `*` in place of what changes from night to night: tomorrow's has another date.
import { type DatedName, readNames } from '../../../support/dates-in-names.ts';
import { groupBy } from '../../../support/backports/backports.ts';

const MONTH =
  '(?:0?[1-9]|1[0-2]|jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)';
/** `/2026/December/` and `/2026/12/22/`: some jobs have a folder for each month or day. */
const FOLDERS = new RegExp(String.raw`(?<=/)20\d\d/${MONTH}(?:/(?:0?[1-9]|[12]\d|3[01]))?(?=/)`, 'gi');
/** Docker names a container anew with each deploy, and some jobs write that name into those of their files. */
const CONTAINER = /(?<![\da-z])(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{12}(?![\da-z])/g;

/** Behind its date, a dump may have the commit that was deployed. */
const COMMIT = /(?<=\*[-_.])(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{7}(?![\da-z])/;

const WEEKDAY = /(?<![a-z])(?:mon|tues|wednes|thurs|fri|satur|sun)day(?![a-z])/i;
const SHORT_WEEKDAY = /(?<![a-z])(?:mon|tue|wed|thu|fri|sat|sun)(?![a-z])/i;

/** `sun` and `mon` are other words, too: they are days where paths differ in nothing else. @returns these paths, with `*` */
const findRotated = (paths: readonly string[]): Set<string> =>
  new Set(
    [...groupBy(new Set(paths), (path) => path.replace(SHORT_WEEKDAY, '*'))].flatMap(([pattern, all]) =>
      all.length > 1 ? pattern : [],
    ),
  );

/** As `readNames`, for paths. */
export function readPaths(paths: readonly string[]): DatedName[] {
  const dated = readNames(paths.map((path) => ({ name: path.replace(FOLDERS, dashed) })));
  const named = readNames(paths.map((path) => ({ name: path.replace(FOLDERS, starred) })));
  const rotated = findRotated(paths);
  return named.map(({ series }, index) => ({
    date: dated[index]?.date,
    series: (rotated.has(series.replace(SHORT_WEEKDAY, '*')) ? series.replace(SHORT_WEEKDAY, '*') : series)
      .replace(WEEKDAY, '*')
      .replace(COMMIT, '*')
      .replaceAll(CONTAINER, '*')
      .replaceAll(/\*(?:[-_.]\*)+/g, '*'),
  }));
}

const dashed = (folders: string): string => folders.replaceAll('/', '-');
const starred = (folders: string): string => folders.replaceAll(/[^/]+/g, '*');

/** A word in a name that only says when a copy was made. */
export const isOfCalendar = (word: string): boolean => CALENDAR.test(word);
const CALENDAR = new RegExp(
  `^(?:${MONTH}|last|latest|hourly|daily|nightly|week|weekly|monthly|yearly|[a-z]{3,6}day)$`,
  'i',
);
