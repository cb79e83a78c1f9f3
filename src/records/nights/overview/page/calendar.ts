// The calendar of nights: a column for each week, a cell for each night. Shape and colour both show the state.
import { countedTime, isPaused, type Pause } from '../../../evidence/format/pauses.ts';
import { formatInteger, pluralize } from '../../../../pipeline/report/view/format.ts';
import type { Occurrence, PastRun } from '../../../history/past-run.ts';
import type { Status } from '../status/status.ts';
import { linkToRun } from './run-rows.ts';

const DAY_MS = 86_400_000;
const DAY = 86_400;
const WEEKS = 53;
/** Units of the drawing: the distance from a cell to the next, and where the first one is. */
const STEP = 15;
const LEFT = 34;
const TOP = 18;

/** When a drill had a result, and how often it needs one. */
export interface Due {
  readonly drill: string;
  readonly requiredSeconds: number;
  /** Starts of the runs in which it had a result, in UTC, oldest first. */
  readonly results: readonly string[];
  /** The project has no such drill any more. */
  readonly isRetired?: boolean;
}

/**
 * What a day can be, from bad to good: one with several runs has the worst of their states. In words, as a CSS class, and what is drawn on
 * a cell in addition to its colour.
 */
const STATES = {
  'not-recovered': { words: 'not recovered', tone: 'bad', mark: 'M3.5 3.5l5 5m0-5l-5 5' },
  'did not end': { words: 'did not end', tone: 'cut', mark: 'M3 9l6-6' },
  inconclusive: { words: 'inconclusive', tone: 'open', mark: 'M3 6h6' },
  missing: {
    words: 'no run, although one was due',
    tone: 'missing',
    mark: 'M4.5 6a1.5 1.5 0 1 0 3 0a1.5 1.5 0 1 0-3 0z',
  },
  recovered: { words: 'recovered', tone: 'good' },
  running: { words: 'running', tone: 'running' },
  none: { words: 'no run', tone: 'none' },
};
export type DayState = keyof typeof STATES;
const DAY_STATES = Object.keys(STATES) as DayState[];
const TROUBLE: readonly DayState[] = ['not-recovered', 'did not end', 'inconclusive', 'missing'];

/** Returns null without runs. @param runs newest first @param byDrill results, newest first */
export function buildCalendar(
  runs: readonly PastRun[],
  status: Status,
  byDrill: ReadonlyMap<string, readonly Occurrence[]>,
  pauses: readonly Pause[],
) {
  const oldest = runs.at(-1);
  if (!oldest) return null;
  const to = dateOf(status.at);
  const from = firstDate(dateOf(oldest.startedAt), to);
  const nights = buildDays(runs, collectDue(status, byDrill), from, to, pauses);
  const first = startOfWeek(from);
  const x = (date: string): number => LEFT + STEP * Math.floor((Date.parse(date) - first) / DAY_MS / 7);
  const y = (date: string): number => TOP + STEP * weekday(date);
  const cells = nights.map((night) => ({
    ...STATES[night.state],
    x: x(night.date),
    y: y(night.date),
    words: describeNight(night),
  }));
  const legend = [...TROUBLE, 'recovered' as const].map((state) => ({
    ...STATES[state],
    count: formatInteger(nights.filter((night) => night.state === state).length),
  }));
  return {
    // The name of a month is wider than a week.
    width: x(to) + 2 * STEP,
    height: TOP + STEP * 7,
    cells,
    months: nights
      .filter(({ date }) => date.endsWith('-01'))
      .map(({ date }) => ({ x: x(date), name: date.endsWith('-01-01') ? date.slice(0, 4) : monthOf(date) })),
    weekdays: ['Mon', 'Wed', 'Fri', 'Sun'].map((name, index) => ({ name, y: TOP + STEP * 2 * index + 10 })),
    legend,
    words: `Nights from ${from} to ${to}: ${legend.map(({ count, words }) => `${count} ${words}`).join('; ')}`,
    // The same for those who can't see the drawing, with links: newest first.
    troubled: nights
      .filter(({ state }) => TROUBLE.includes(state))
      .reverse()
      .map(({ date, state, due, runs: here }) => ({
        date,
        words: STATES[state].words,
        due: due.join(', '),
        runs: here.map(({ directory }) => linkToRun(directory, here)),
      })),
  };
}

const monthOf = (date: string): string =>
  new Date(date).toLocaleDateString('en-GB', { month: 'short', timeZone: 'UTC' });

/** The last 53 weeks, or since the first run. */
function firstDate(oldest: string, to: string): string {
  const year = dateOf(startOfWeek(to) - (WEEKS - 1) * 7 * DAY_MS);
  return oldest > year ? oldest : year;
}

/** Monday is 0. */
const weekday = (date: string): number => (new Date(date).getUTCDay() + 6) % 7;
const startOfWeek = (date: string): number => Date.parse(date) - weekday(date) * DAY_MS;

const collectDue = ({ drills }: Status, byDrill: ReadonlyMap<string, readonly Occurrence[]>): Due[] =>
  drills.flatMap(({ drill, requiredSeconds, state }) =>
    requiredSeconds === null
      ? []
      : {
          drill,
          requiredSeconds,
          isRetired: state === 'retired',
          results: (byDrill.get(drill) ?? []).map(({ run }) => run.startedAt).sort(),
        },
  );

function describeNight({ date, state, runs, due }: ReturnType<typeof buildDays>[number]): string {
  const more =
    runs.length > 1 ? ` (${pluralize(runs.length, 'run')})` : due.length > 0 ? `: ${due.join(', ')}` : '';
  return `${date}: ${STATES[state].words}${more}`;
}

export const dateOf = (at: string | number): string => new Date(at).toISOString().slice(0, 10);

/** Returns each day from `from` to `to`, dates in UTC. @param runs in any order */
export function buildDays(
  runs: readonly PastRun[],
  due: readonly Due[],
  from: string,
  to: string,
  pauses: readonly Pause[] = [],
) {
  const started = runs.filter(({ state }) => state !== 'withdrawn');
  const byDate = Map.groupBy(started, ({ startedAt }) => dateOf(startedAt));
  const missing = findMissing(due, `${to}T23:59:59.999Z`, pauses);
  const days = [];
  for (let day = Date.parse(from); day <= Date.parse(to); day += DAY_MS) {
    const date = dateOf(day);
    const here = byDate.get(date) ?? [];
    const absent = here.length === 0 ? [...(missing.get(date) ?? [])] : [];
    /** `due`: drills that were due and did not run, on a day without a run. */
    days.push({ date, state: stateOf(here, absent), runs: here, due: absent });
  }
  return days;
}

function stateOf(runs: readonly PastRun[], due: readonly string[]): DayState {
  if (runs.length === 0) return due.length > 0 ? 'missing' : 'none';
  const states: string[] = runs.map(({ state, verdict }) =>
    state === 'ended' ? (verdict ?? 'did not end') : state,
  );
  return DAY_STATES.find((state) => states.includes(state)) ?? 'none';
}

/**
 * Returns the drills that were due, by date. A drill is due on a date if the time since its last result became longer than is allowed,
 * from the night on which it would have been in time: a rule of 26 hours means every night, with two hours for a night that starts late.
 */
function findMissing(
  due: readonly Due[],
  until: string,
  pauses: readonly Pause[],
): ReadonlyMap<string, ReadonlySet<string>> {
  const missing = new Map<string, Set<string>>();
  for (const { drill, requiredSeconds, results, isRetired } of due)
    for (const [index, at] of results.entries()) {
      // Nothing was due after the last result of a drill that is gone.
      const [start, next] = [Date.parse(at), Date.parse(results[index + 1] ?? (isRetired ? at : until))];
      if (countedTime(pauses, drill, { from: start, to: next }) <= requiredSeconds * 1000) continue;
      const period = requiredSeconds > DAY ? requiredSeconds - (requiredSeconds % DAY) : requiredSeconds;
      for (let day = Date.parse(dateOf(start + period * 1000)); day < next; day += DAY_MS)
        if (!isPaused(pauses, drill, day))
          missing.set(dateOf(day), (missing.get(dateOf(day)) ?? new Set()).add(drill));
    }
  return missing;
}
