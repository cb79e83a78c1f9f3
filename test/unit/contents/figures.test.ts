// The figures of `npm run bench -- contents` in few years: a rule that is wrong more often is seen here first.
import { expect, test } from 'vitest';
import { HELD_OUT, measure } from '../../../bench/contents/measure.ts';

test.for([
  { shop: 'friendly', basis: 'earlier backups', falseAlarms: 2, noticed: 90 },
  { shop: 'rough', basis: 'earlier backups', falseAlarms: 10, noticed: 90 },
  { shop: 'rough', basis: 'counts', falseAlarms: 5, noticed: 95 },
  { shop: 'rough', basis: 'manifest', falseAlarms: 1, noticed: 99 },
] as const)(
  'losses are noticed in the $shop shop with few false alarms: $basis',
  { timeout: 300_000 },
  async ({ shop, basis, falseAlarms, noticed }) => {
    const shops = Array.from({ length: 3 }, (_, index) => ({
      isRough: shop === 'rough',
      seed: HELD_OUT + index,
    }));
    const figures = await measure(shops, basis);
    expect(figures.falseAlarms).toBeLessThanOrEqual(falseAlarms);
    expect(figures.noticed).toBeGreaterThanOrEqual(noticed);
  },
);
