// The figures of `npm run bench -- contents` in few years: a rule that is wrong more often is seen here first.
import { expect, test } from 'vitest';
import { measure } from '../../bench/contents/measure.ts';

/** The limits below hold for these years. The benchmark has others, which no test looks at while a rule is changed. */
const FIRST_SEED = 20_000;

test.for([
  { shop: 'friendly', basis: 'earlier backups', years: 3, falseAlarms: 12, noticed: 90 },
  { shop: 'rough', basis: 'earlier backups', years: 3, falseAlarms: 28, noticed: 90 },
  { shop: 'rough', basis: 'counts', years: 3, falseAlarms: 12, noticed: 95 },
  // Three years have only 300 losses, too few to tell 99 % from the benchmark's 99.5 %.
  { shop: 'rough', basis: 'manifest', years: 30, falseAlarms: 0.5, noticed: 99 },
] as const)(
  'losses are noticed in the $shop shop with few false alarms: $basis',
  { timeout: 600_000 },
  async ({ shop, basis, years, falseAlarms, noticed }) => {
    const shops = Array.from({ length: years }, (_, index) => ({
      isRough: shop === 'rough',
      seed: FIRST_SEED + index,
    }));
    const figures = await measure(shops, basis);
    expect(figures.falseAlarms).toBeLessThanOrEqual(falseAlarms);
    expect(new Set(Object.values(figures.major))).toEqual(new Set([100]));
    expect(figures.noticed).toBeGreaterThanOrEqual(noticed);
  },
);
