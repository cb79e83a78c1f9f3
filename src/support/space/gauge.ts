// Follows one resource of a file system, its bytes or its inodes, and says when a drill has to stop so that some of it stays free.
import { monotonic } from '../clock.ts';

/** In seconds: how long a writer may go on after the last reading that was fine. */
const REACTION = 0.25;

export class Gauge {
  /** What was free when the drill began. */
  readonly first: number;
  /** What the drill leaves to others. */
  readonly reserve: number;
  /** The newest last. Only the first is older than `REACTION`. */
  readonly #readings: { readonly at: number; readonly free: number }[] = [];

  /** The reserve is a tenth of what is free, within these limits: a share of the size would rule out a large disk that is mostly used. */
  constructor(free: number, { least, most }: { readonly least: number; readonly most: number }) {
    this.first = free;
    this.reserve = Math.min(most, Math.max(least, free / 10));
  }

  /**
   * Returns what would be free beyond the reserve if the writers took as much again as they just have. Below 0, they have to stop.
   * @param at in seconds
   */
  margin(free: number, at: number = monotonic()): number {
    const readings = this.#readings;
    readings.push({ at, free });
    while ((readings[1]?.at ?? at) <= at - REACTION) readings.shift();
    const taken = Math.max(...readings.map((one) => one.free)) - free;
    return free - taken - this.reserve;
  }
}
