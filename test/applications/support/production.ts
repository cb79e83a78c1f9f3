// Five weeks in the life of an application, for the script that fills it: people work on each day, and some nights are kept.
import { mkdir, readdir, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { StandInImage } from '../../support/image-archive.ts';
import { Container, type ContainerOptions } from './container.ts';
import type { NightName } from './nights.ts';
import { textOf } from './recipes.ts';

export const DAYS = 35;
const KEPT: Readonly<Record<number, NightName>> = { 12: 'three-weeks-ago', 33: 'first', 34: 'next' };
const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

export interface Day {
  /** From 0. */
  readonly number: number;
  /** When people have worked. */
  readonly time: Date;
  /** The names of its files in `Production.uploads`. */
  readonly uploads: readonly string[];
}

export interface Routine {
  /** Does what people do on that day, and gives the rows its time. */
  work(day: Day): Promise<void>;
  /** Returns the dump of the database, if there is one. */
  dump?(time: Date): Promise<string>;
}

export class Production {
  /** The application's volume. */
  readonly files: string;
  readonly uploads: string;
  /** What is here is kept for the tests. */
  readonly out: string;
  readonly #scratch: string;
  readonly #began = new Date();

  private constructor(scratch: string, out: string) {
    this.#scratch = scratch;
    this.out = out;
    this.files = join(scratch, 'files');
    this.uploads = join(scratch, 'uploads');
  }

  /** For a script that `makeNights` has started. */
  static async open(): Promise<Production> {
    const [scratch, out] = process.argv.slice(2);
    if (process.pid !== 1 || !scratch || !out) throw new Error('only makeNights can start this script');
    const production = new Production(scratch, out);
    await execa('ip', ['link', 'set', 'lo', 'up']);
    for (const folder of [production.files, production.uploads, out]) await mkdir(folder);
    const mounts = { '/uploads': production.uploads };
    const tools = await production.container('tools', { names: [], base: toolsRecipe }, { mounts });
    await tools.run(['python3', '-', '/uploads', String(DAYS)], { input: textOf('support/uploads.py') });
    return production;
  }

  container(name: string, image: StandInImage, options: ContainerOptions): Promise<Container> {
    return Container.create(join(this.#scratch, name), image, options);
  }

  async live(routine: Routine): Promise<void> {
    for (let number = 0; number < DAYS; number++) {
      const time = this.timeOf(number);
      const names = await readdir(join(this.uploads, String(number)));
      await routine.work({ number, time, uploads: names.map((name) => `${number}/${name}`) });
      await this.#dateNewFiles(time);
      const night = KEPT[number];
      if (night) await this.#keep(night, new Date(time.getTime() + 5 * MINUTE), routine);
    }
  }

  /** The last day has just ended. The one before it was 20 hours ago, so that its backup is young enough for some hours. */
  timeOf(day: number): Date {
    const hoursAgo = Math.max(0, (DAYS - 1 - day) * 24 - 4);
    const time = new Date(this.#began.getTime() - hoursAgo * HOUR - 10 * MINUTE);
    time.setMilliseconds(0);
    return time;
  }

  async #dateNewFiles(time: Date): Promise<void> {
    const touch = ['touch', '--no-create', '--no-dereference', `--date=${time.toISOString()}`];
    const newer = ['-ignore_readdir_race', '-newermt', this.#began.toISOString()];
    await execa('find', [this.files, ...newer, '-exec', ...touch, '{}', '+']);
  }

  async #keep(night: NightName, time: Date, routine: Routine): Promise<void> {
    const folder = join(this.out, night);
    await mkdir(folder);
    await execa('cp', ['--archive', this.files, join(folder, 'files')]);
    await writeFile(join(folder, 'time'), time.toISOString());
    if (!routine.dump) return;
    await writeFile(join(folder, 'dump.sql'), await routine.dump(time), 'latin1');
    await utimes(join(folder, 'dump.sql'), time, time);
  }
}

/** As faketime and restic read it, in UTC. */
export const plainTime = (time: Date): string => time.toISOString().slice(0, 19).replace('T', ' ');

/** As `fetch`, but throws for a status of 400 or more. */
export async function ask(url: string, options?: RequestInit): Promise<Response> {
  const answer = await fetch(url, options);
  if (answer.status >= 400) throw new Error(`${url}: status ${answer.status}: ${await answer.text()}`);
  return answer;
}
