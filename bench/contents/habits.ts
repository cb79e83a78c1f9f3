// How the rows of a table, or the files of a folder, change from day to day.
import type { Random } from './random.ts';

export interface Day {
  readonly date: Date;
  /** 1 on a working day, less on a weekend, more before Christmas. */
  readonly activity: number;
}

/** Goes on to the next day, and returns how many there are then. */
type Course = (day: Day) => number;

const firstOfMonth = ({ date }: Day): boolean => date.getUTCDate() === 1;

/** Orders, customers: now and then somebody deletes a few. */
function grows(random: Random, size: number): Course {
  const daily = size * random.scale(0.0003, 0.01);
  let now = size;
  return ({ activity }) => {
    now += random.times(daily * activity);
    if (random.chance(0.02)) now -= Math.min(now, random.whole(1, 5));
    return now;
  };
}

/** Each begins with about `size`. */
const HABITS = {
  grows,
  /** The same in a rough shop: about once a year, duplicates are removed from one of its ten tables. */
  'grows, tidied': (random, size) => {
    const grow = grows(random, size);
    let removed = 0;
    return (day) => {
      const now = grow(day);
      if (random.chance(1 / 4000)) removed += Math.floor((now - removed) * random.between(0.02, 0.15));
      return Math.max(0, now - removed);
    };
  },
  /** The events of a young shop: they double in a few weeks, and nobody deletes any. */
  booms(random, size) {
    const daily = size * random.scale(0.05, 1);
    let now = size;
    return ({ activity }) => (now += random.times(daily * activity));
  },
  /** Countries, settings. */
  fixed(random, size) {
    let now = size;
    return () => {
      if (random.chance(0.01)) now += random.whole(1, 2);
      if (random.chance(0.002)) now -= Math.min(now, 1);
      return now;
    };
  },
  /** Sessions: any night may have 80 % less than another. */
  varies: (random, size) => (day) =>
    Math.round(size * random.between(0.2, 1) * Math.min(1, day.activity + 0.5)),
  /** A queue, which a backup mostly finds empty. */
  queue: (random, size) => () => (random.chance(0.85) ? 0 : random.whole(1, size)),
  /** Filled each day, emptied on the first of the month. */
  monthly(random, size) {
    let now = random.whole(0, size);
    return (day) => (now = (firstOfMonth(day) ? 0 : now) + random.times((size / 30) * day.activity));
  },
  /** What happened in the last 30 days. */
  recent(random, size) {
    const days = Array.from({ length: 30 }, () => random.times(size / 30));
    return ({ activity }) => {
      days.shift();
      days.push(random.times((size / 30) * activity));
      return days.reduce((sum, of) => sum + of, 0);
    };
  },
  /** A log that somebody purges every few weeks, when it is too large. */
  purged(random, size) {
    let now = size;
    let left = random.whole(5, 60);
    return ({ activity }) => {
      now += random.times(size * 0.03 * activity);
      if (--left > 0) return now;
      left = random.whole(20, 60);
      return (now = Math.floor(now * random.between(0.1, 0.7)));
    };
  },
  /** A job moves the old ones elsewhere in the first night of a quarter. */
  quarterly(random, size) {
    let now = size;
    return (day) => {
      now += random.times(size * 0.005 * day.activity);
      if (firstOfMonth(day) && day.date.getUTCMonth() % 3 === 0)
        now = Math.floor(now * random.between(0.4, 0.8));
      return now;
    };
  },
  /** Prices of a supplier, imported anew each night. */
  imported: (random, size) => () => Math.round(size * random.between(0.9, 1.1)),
} satisfies Record<string, (random: Random, size: number) => Course>;

export type Habit = keyof typeof HABITS;

/** Those that have less only when a person deletes something: the others fluctuate. */
const STEADY: readonly Habit[] = ['grows', 'grows, tidied', 'booms', 'fixed'];
/** Those that empty and fill again by themselves. */
export const REFILLING: readonly Habit[] = ['varies', 'queue', 'monthly'];

/** A table or a folder: what it has tonight, and what can happen to it in the minute between a count and the dump. */
export class Amount {
  readonly habit: Habit;
  now: number;
  readonly #random: Random;
  readonly #next: Course;

  constructor(random: Random, habit: Habit, size: number) {
    this.habit = habit;
    this.now = Math.round(size);
    this.#random = random;
    this.#next = HABITS[habit](random, this.now);
  }

  get isSteady(): boolean {
    return STEADY.includes(this.habit);
  }

  pass(day: Day): void {
    this.now = this.#next(day);
  }

  /** What production counts up to a minute before or after the dump. */
  countInProduction(): number {
    if (this.habit === 'queue') return this.#random.chance(0.3) ? this.#random.whole(0, 20) : this.now;
    // Sessions come and go all the time; of the others, a day's growth is seldom more than a twentieth.
    const daily = this.habit === 'varies' ? this.now * 5 : this.now * 0.05;
    const written = this.#random.times(daily / (24 * 60));
    return Math.max(0, this.now + (this.#random.chance(0.5) ? written : -written));
  }
}
