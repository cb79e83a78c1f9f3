// Watches the free space of some places, and gives the alarm while each still has a reserve.
import { setTimeout as sleep } from 'node:timers/promises';
import { type DrillError, labFailure } from '../errors.ts';
import { formatRoughly } from '../size.ts';
import { Gauge } from './gauge.ts';
import type { Place, Space } from './places.ts';

/** In bytes a second: no writer is expected to be faster. */
const FASTEST = 5e9;
/** Between two readings, in milliseconds. With much free space, nothing can happen in the longest. */
const PAUSE = { shortest: 10, longest: 200 };
/** A server on a disk with less than this is about to fail. */
const LEAST_FOR_NODES = 32e6;

const NOT_THE_BACKUP = 'This result says nothing about the backup.';

/** What a drill will certainly write to its nodes. */
export interface LeastSpace {
  readonly bytes: number;
  /** Returns how the drill can make do with this many bytes, if it can. */
  readonly reduce?: (free: number) => string | undefined;
}

interface Watched {
  readonly place: Place;
  readonly bytes: Gauge;
  readonly inodes: Gauge;
  last: Space;
}

const freeOf = ({ bavail, bsize }: Space): number => bavail * bsize;

export class SpaceGuard implements Disposable {
  readonly #watched: Watched[] = [];
  readonly #alarm: (error: DrillError) => void;
  #isOver = false;

  constructor(alarm: (error: DrillError) => void) {
    this.#alarm = alarm;
  }

  /** Watches these places from now on. Each has its own pace: a slow engine must not delay the readings of this machine. */
  async watch(places: readonly Place[]): Promise<void> {
    const spaces = await Promise.all(places.map(async (place) => place.read()));
    for (const [index, place] of places.entries()) {
      const last = spaces[index];
      if (!last) continue;
      const bytes = new Gauge(freeOf(last), { least: place.hasNodes ? LEAST_FOR_NODES : 0, most: 1e9 });
      const watched = { place, last, bytes, inodes: new Gauge(last.ffree, { least: 0, most: 10_000 }) };
      this.#watched.push(watched);
      void this.#follow(watched);
    }
  }

  /** Whether the nodes could use up their disk within a second. */
  get isTight(): boolean {
    return this.#watched.some(({ place, last }) => place.hasNodes && freeOf(last) < FASTEST);
  }

  /** Reads every place now. */
  async look(): Promise<void> {
    await Promise.all(this.#watched.map((one) => this.#read(one)));
  }

  /** @throws DrillError `disk-full` if this does not fit on the disks of the nodes */
  async require({ bytes: needed, reduce }: LeastSpace): Promise<void> {
    const watched = this.#watched.find((one) => one.place.hasNodes);
    if (!watched) return;
    const { place, bytes } = watched;
    const last = (await place.read()) ?? watched.last;
    const usable = freeOf(last) - bytes.reserve;
    if (needed <= usable) return;
    throw labFailure(
      `not enough disk space: the drill needs at least ${formatRoughly(needed + bytes.reserve)} in ${place.name}, which has ${formatRoughly(freeOf(last))} free`,
      { code: 'disk-full', hint: `${reduce?.(usable) ?? place.advice} ${NOT_THE_BACKUP}` },
    );
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
  }

  async #follow(watched: Watched): Promise<void> {
    for (let margin = await this.#read(watched); margin !== undefined; margin = await this.#read(watched)) {
      const pause = Math.min(PAUSE.longest, Math.max(PAUSE.shortest, (margin / FASTEST) * 1000));
      await sleep(pause, undefined, { ref: false });
    }
  }

  /** Returns the margin in bytes; undefined if there is nothing more to watch. */
  async #read(watched: Watched): Promise<number | undefined> {
    const space = this.#isOver ? undefined : await watched.place.read();
    if (!space || this.#isOver) return undefined;
    watched.last = space;
    const { bytes, inodes } = watched;
    const margin = bytes.margin(freeOf(space));
    if (margin < 0) this.#stop(watched, formatRoughly(freeOf(space)), formatRoughly(bytes.first));
    else if (inodes.margin(space.ffree) < 0) this.#stop(watched, `${space.ffree} inodes`, `${inodes.first}`);
    return margin;
  }

  #stop(watched: Watched, left: string, first: string): void {
    this.#isOver = true;
    // The cache may share its file system with the engine, and moving the cache would not help then.
    const { place } =
      this.#watched.find(({ place: one, last }) => one.hasNodes && last.blocks === watched.last.blocks) ??
      watched;
    this.#alarm(
      labFailure(
        `the disk is almost full, so the drill was stopped: ${place.name} has ${left} free, of ${first} at the start`,
        { code: 'disk-full', hint: `${place.advice} ${NOT_THE_BACKUP}` },
      ),
    );
  }
}
