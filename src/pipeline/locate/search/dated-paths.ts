// Paths of a backup with `*` in place of what changes from night to night: tomorrow's has another date.
import { type DatedName, HOUR, readNames } from '../../../support/dates-in-names.ts';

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

/** `shop.001` and `daily.0`, as rsnapshot and logrotate count. After a digit, it is a version or an address. */
const COUNTER = /(?<=[^\d./]\.)\d{1,3}(?=\/|$|\.[a-z])/i;

/** These marks may mean something else, such as `sun`. They mark copies where paths differ in nothing else. @returns the paths with `*` */
function starRotated(paths: readonly string[], mark: RegExp): string[] {
  const alike = Map.groupBy(new Set(paths), (path) => path.replace(mark, '*'));
  return paths.map((path) => {
    const pattern = path.replace(mark, '*');
    return (alike.get(pattern)?.length ?? 0) > 1 ? pattern : path;
  });
}

/** A process id, a serial number, a random suffix. */
const NUMBER_BESIDE_DATE =
  /(?<=\*[-_.]?)[\da-f]*\d[\da-f]*(?![a-z\d])|(?<![a-z\d])[\da-f]*\d[\da-f]*(?=[-_.]?\*)/gi;
/** Two might be two nodes, of which one has stopped backing up. */
const FEWEST_NIGHTS = 3;

/** A number beside the date belongs to the night if no two nights share it, and no night has two. */
function starPerNight(names: readonly DatedName[]): DatedName[] {
  const patternOf = ({ series }: DatedName): string => series.replaceAll(NUMBER_BESIDE_DATE, '*');
  const isPerNight = (all: readonly DatedName[]): boolean => {
    const times = all.map(({ date }) => date?.at ?? 0).sort((a, b) => a - b);
    const areApart = times.slice(1).every((at, index) => at - (times[index] ?? 0) >= HOUR);
    return (
      areApart && all.length >= FEWEST_NIGHTS && new Set(all.map(({ series }) => series)).size === all.length
    );
  };
  const merged = new Set(
    [...Map.groupBy(names, patternOf)].flatMap(([pattern, all]) => (isPerNight(all) ? pattern : [])),
  );
  return names.map((one) => (merged.has(patternOf(one)) ? { ...one, series: patternOf(one) } : one));
}

/** As `readNames`, for paths. */
export function readPaths(paths: readonly string[]): DatedName[] {
  const dated = readNames(paths.map((path) => ({ name: path.replace(FOLDERS, dashed) })));
  const named = readNames(paths.map((path) => ({ name: path.replace(FOLDERS, starred) })));
  const series = starRotated(
    starRotated(
      named.map((one) => one.series),
      SHORT_WEEKDAY,
    ),
    COUNTER,
  );
  const names = series.map((one, index) => ({
    date: dated[index]?.date,
    series: one.replace(WEEKDAY, '*').replace(COMMIT, '*').replaceAll(CONTAINER, '*'),
  }));
  return starPerNight(names).map((one) => ({
    ...one,
    series: one.series.replaceAll(/\*(?:[-_.]?\*)+/g, '*'),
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
