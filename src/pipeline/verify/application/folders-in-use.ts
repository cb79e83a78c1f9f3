// Whether the job copies the folders that the application writes to: it may go on copying one that nobody uses any longer.
import { DAY } from '../../../sources/age.ts';
import { count } from '../../../support/count.ts';
import { type Finding, type Judged, NO_FILES, type Past } from './findings.ts';
import type { SurveyedFolder } from './survey.ts';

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
    detail: folders.length === 0 ? NO_FILES : describeNewest(newest, compared),
  };
}

function describeNewest(newest: number, compared: number): string {
  if (!Number.isFinite(newest))
    return 'this check needs the original modification times of the files, which the restore did not keep';
  return compared === 0
    ? 'this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup'
    : `the newest restored file is from ${formatDay(newest)}`;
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
    .map(([top, days]) => [`${folder.name}/${top}`, days] as const);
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
    const text = `the directory ${name} has had no new files for ${quiet} days. Until ${formatDay(last * DAY)}, it got new files on ${active} of ${of} days. The backup job might be copying a directory that is no longer used`;
    return { thing: thingOf(folder), text, is: 'doubt', number: 1 };
  }
  return undefined;
}

/** Applications make many folders that stay empty. Only a person knows whether production has files there. */
function nameEmpty({ name, empty }: SurveyedFolder): Finding[] {
  const tops = empty.filter((path) => path !== '.' && !path.includes('/'));
  if (tops.length === 0) return [];
  const more = tops.length > NAMED ? ` and ${tops.length - NAMED} more` : '';
  const text = `${name} has ${count(tops.length, 'empty folder')} at the top level: ${tops.slice(0, NAMED).join(', ')}${more}`;
  return [{ thing: name, text, is: 'remark', number: tops.length }];
}
