// Whether the job copies the folders that the application writes to: it may go on copying one that nobody uses any longer.
import { DAY } from '../../../sources/age.ts';
import { shownDirectory } from '../../../support/redaction/directory-name.ts';
import { type Detail, type Finding, type Judged, notCheckedFor, type Past } from './findings.ts';
import type { SurveyedFolder } from './survey.ts';
import { NO_FILES } from './wording/checks.ts';
import { describeNewest, found } from './wording/folders.ts';

/** A folder got files every day if it did on so many of its last four or two weeks: offices have weekends. */
const BUSY = [
  { least: 16, of: 28 },
  { least: 10, of: 14 },
];
/** Longer than holidays. */
const QUIET_DAYS = 18;
const NAMED = 8;

export function judgeFolders(folders: readonly SurveyedFolder[], past: Pick<Past, 'settle'>): Judged {
  const busy = folders.map(findBusy);
  const quiet = folders.map((folder, index) => findQuiet(folder, busy[index] ?? []));
  // Only a folder that got files every day can be seen to have stopped.
  const compared = busy.filter((periods) => periods.length > 0).length;
  const newest = Math.max(...folders.map((one) => one.newest ?? -Infinity));
  return {
    findings: [...quiet.flatMap((one) => (one ? past.settle(one) : [])), ...folders.flatMap(nameEmpty)],
    usual: {},
    sound: folders.flatMap((one, index) => (quiet[index] ? [] : thingOf(one))),
    compared,
    ...(folders.length === 0 ? notCheckedFor([NO_FILES]) : detailOf(newest, compared)),
  };
}

function detailOf(newest: number, compared: number): Detail {
  if (!Number.isFinite(newest)) return notCheckedFor([found('file-times-not-kept')]);
  return compared === 0
    ? notCheckedFor([found('no-directory-with-daily-files')])
    : { detail: describeNewest(formatDay(newest)) };
}

export const thingOf = ({ name }: Pick<SurveyedFolder, 'name'>): string => `no new files in ${name}`;
export const formatDay = (time: number): string => new Date(time).toISOString().slice(0, 10);

type Days = ReadonlyMap<number, number>;
const filesOf = (days: Days): number => [...days.values()].reduce((sum, files) => sum + files, 0);

/** A folder got files on `active` of the `of` days up to its `last` one. */
interface BusyPeriod {
  readonly name: string;
  readonly last: number;
  readonly active: number;
  readonly of: number;
}

/** Looks at the whole, and at a folder that has most of its files: logs beside it may be new. One with a number in its name has had its time. */
function findBusy(folder: SurveyedFolder): BusyPeriod[] {
  const whole = new Map<number, number>();
  for (const days of folder.days.values())
    for (const [day, files] of days) whole.set(day, (whole.get(day) ?? 0) + files);
  const files = filesOf(whole);
  const parts = [...folder.days]
    .filter(([top, days]) => !/^\.$|\d/.test(top) && filesOf(days) * 2 > files)
    .map(([top, days]) => [`${folder.name}/${shownDirectory(top)}`, days] as const);
  return [[folder.name, whole] as const, ...parts].flatMap(([name, days]) => {
    const last = [...days.keys()].reduce((latest, day) => Math.max(latest, day), -Infinity);
    const daysIn = (period: number): number => [...days.keys()].filter((day) => last - day < period).length;
    const busy = BUSY.find(({ least, of }) => daysIn(of) >= least);
    return busy ? { name, last, active: daysIn(busy.of), of: busy.of } : [];
  });
}

function findQuiet(folder: SurveyedFolder, periods: readonly BusyPeriod[]): Finding | undefined {
  for (const { name, last, active, of } of periods) {
    const quiet = Math.floor(Number(folder.copiedAt) / DAY) - last;
    if (quiet < QUIET_DAYS) continue;
    const finding = found('directory-gets-no-new-files', {
      subject: folder.name,
      directory: name,
      quietDays: quiet,
      lastDay: formatDay(last * DAY),
      activeDays: active,
      periodDays: of,
    });
    return { ...finding, thing: thingOf(folder), is: 'doubt', number: 1 };
  }
  return undefined;
}

/** Applications make many folders that stay empty. Only a person knows whether production has files there. */
function nameEmpty({ name, empty }: SurveyedFolder): Finding[] {
  const tops = empty.filter((path) => path !== '.' && !path.includes('/'));
  if (tops.length === 0) return [];
  const directories = tops.slice(0, NAMED).map(shownDirectory);
  const finding = found('top-directories-empty', {
    subject: name,
    directories,
    more: tops.length - directories.length,
  });
  return [{ ...finding, thing: name, is: 'remark', number: tops.length }];
}
