// A year of a simulated shop: what each night's backup contains, and what production had in that minute.
import type { Contents, Counted } from '../../src/model/contents.ts';
import { Database } from './database.ts';
import type { Day, Habit } from './habits.ts';
import { Random } from './random.ts';
import { Uploads } from './uploads.ts';

/** What is restored: a drill compares each with its own history. */
export const PARTS = ['database', 'uploads'] as const;
export type Part = (typeof PARTS)[number];

export interface Night {
  readonly backup: Readonly<Record<Part, Contents>>;
  readonly production: Readonly<Record<Part, Counted>>;
  /** Names of what has less only when a person deletes something. */
  readonly steady: Readonly<Record<Part, readonly string[]>>;
  /** Whether the database was migrated since the backup before. */
  readonly isMigrated: boolean;
  /** By table or folder. */
  readonly habits: Readonly<Record<string, Habit>>;
}

export interface Shop {
  readonly isRough: boolean;
  readonly seed: number;
}

const DAY = 86_400_000;

/** Returns the nights that have a backup: some have none. */
export function simulateYear({ isRough, seed }: Shop): Night[] {
  const random = new Random(seed);
  const start = Date.UTC(2025, 0, 1) + random.whole(0, 364) * DAY;
  const database = new Database(random, isRough);
  const uploads = new Uploads(random, isRough, new Date(start));
  const nights: Night[] = [];
  let release = 0;
  let untilMigration = random.whole(1, 40);
  let withoutBackup = 0;
  let isMigrated = false;
  for (let index = 0; index < 365; index++) {
    const day = dayAt(new Date(start + index * DAY));
    database.pass(day);
    uploads.pass(day);
    const isWorkingDay = day.date.getUTCDay() % 6 !== 0;
    if (isWorkingDay && random.chance(isRough ? 1 / 5 : 1 / 12)) release++;
    if (--untilMigration <= 0 && isWorkingDay) {
      database.migrate();
      isMigrated = true;
      untilMigration = isRough ? random.whole(7, 28) : random.whole(20, 45);
      if (!isRough || random.chance(0.85)) release++;
    }
    if (isRough && random.chance(1 / 120)) database.changeByHand();
    if (random.chance(isRough ? 0.05 : 0.02)) withoutBackup = random.chance(0.1) ? random.whole(2, 10) : 1;
    if (withoutBackup-- > 0) continue;
    nights.push({ ...nightOf(day, `release ${release}`, database, uploads), isMigrated });
    isMigrated = false;
  }
  return nights;
}

function dayAt(date: Date): Day {
  const isWeekend = date.getUTCDay() % 6 === 0;
  const isBeforeChristmas = date.getUTCMonth() === 11 && date.getUTCDate() < 24;
  return { date, activity: (isWeekend ? 0.25 : 1) * (isBeforeChristmas ? 2 : 1) };
}

function nightOf(
  { date }: Day,
  release: string,
  database: Database,
  uploads: Uploads,
): Omit<Night, 'isMigrated'> {
  const takenAt = date.toISOString();
  const of = { takenAt, backup: `backup of ${takenAt.slice(0, 10)}`, release };
  return {
    backup: { database: { ...database.count(), ...of }, uploads: { ...uploads.count(), ...of } },
    production: { database: database.countInProduction(), uploads: uploads.countInProduction() },
    habits: Object.fromEntries([
      ...[...uploads.folders].map(([name, { files }]) => [name, files.habit] as const),
      ...[...database.tables].map(([name, { rows }]) => [name, rows.habit] as const),
    ]),
    steady: {
      database: [...database.tables].filter(([, { rows }]) => rows.isSteady).map(([name]) => name),
      uploads: [...uploads.folders].filter(([, { files }]) => files.isSteady).map(([name]) => name),
    },
  };
}
