// How often a rule is wrong: false alarms in undamaged years, and losses that it does not notice.
import { type Alarm, type Basis, Drills } from './drills.ts';
import { anyLoss, largeLoss, majorLoss, OCCASIONS } from './losses.ts';
import { recordManifests } from './manifest.ts';
import { Random } from './random.ts';
import { type Night, type Shop, simulateYear } from './year.ts';

export interface Figures {
  /** Nights with a false alarm in a year. */
  readonly falseAlarms: number;
  /**
   * Of a hundred losses, those that are named in the same night. With earlier backups alone, they are losses of a tenth or more of what does
   * not fluctuate. With production's numbers, they are of any kind.
   */
  readonly noticed: number;
  /** Each night with a good backup that is not green. */
  readonly alarms: readonly Alarm[];
  /** By occasion, how many of a hundred losses of over half are named in the same night. */
  readonly major: Readonly<Record<string, number>>;
  /** The kind of each missed loss. */
  readonly missed: readonly string[];
}

/** The rule was written with seeds below this one, and is measured with those from here on. */
export const HELD_OUT = 40_000;

const LOSSES = 100;
/** In a year, for each occasion. */
const MAJOR_LOSSES = 10;

/** One year of each shop, with a hundred losses, each in a night of its own. */
export async function measure(shops: readonly Shop[], basis: Basis): Promise<Figures> {
  const alarms: Alarm[] = [];
  const major: Record<string, boolean[]> = {};
  const missed: string[] = [];
  for (const shop of shops) {
    const nights = simulateYear(shop);
    const drills = new Drills(nights, recordManifests(nights, new Random(shop.seed + 2_000_000)), basis);
    alarms.push(...(await drills.run()));
    const random = new Random(shop.seed + 1_000_000);
    for (let drawn = 0; drawn < LOSSES; drawn++) {
      const [large, any] = [draw(random, nights, largeLoss), draw(random, nights, anyLoss)];
      const { index, loss } = basis === 'earlier backups' ? large : any;
      if (!(await drills.notices(index, loss))) missed.push(`${loss.what} (${loss.part})`);
    }
    for (const [occasion, isOccasion] of Object.entries(OCCASIONS)) {
      // A migration may have dropped the growing table at once.
      const isPossible = nights
        .slice(1)
        .some((night, index) => night.steady.database.some((name) => isOccasion(night, index + 1, name)));
      for (let drawn = 0; isPossible && drawn < MAJOR_LOSSES; drawn++) {
        const { index, loss } = draw(random, nights, majorLoss(isOccasion));
        (major[occasion] ??= []).push(await drills.notices(index, loss));
      }
    }
  }
  const noticed = 100 * (1 - missed.length / (shops.length * LOSSES));
  const rates = Object.entries(major).map(
    ([occasion, all]) => [occasion, (100 * all.filter(Boolean).length) / all.length] as const,
  );
  const falseAlarms = alarms.filter(({ is }) => is === 'false alarm').length / shops.length;
  return { falseAlarms, noticed, alarms, missed, major: Object.fromEntries(rates) };
}

/** Draws a night that has a backup before it, and what is missing there. */
function draw(random: Random, nights: readonly Night[], damage: typeof anyLoss) {
  for (;;) {
    const index = random.whole(1, nights.length - 1);
    const loss = damage(random, nights, index);
    if (loss !== undefined) return { index, loss };
  }
}
