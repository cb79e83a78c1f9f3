// How often the comparison with earlier backups and with production is wrong, in simulated years; SHOPS=n says how many of each kind.
import { ALARMS, BASES } from './drills.ts';
import { HELD_OUT, measure } from './measure.ts';

const SHOPS = Number(process.env['SHOPS'] ?? 30);

/** Prints the figures of both shops. */
export async function contents(): Promise<void> {
  console.log(`${SHOPS} years of each`);
  for (const isRough of [false, true])
    for (const basis of BASES) {
      const shops = Array.from({ length: SHOPS }, (_, index) => ({ isRough, seed: HELD_OUT + index }));
      const { noticed, alarms, missed, major } = await measure(shops, basis);
      const losses = basis === 'earlier backups' ? 'a tenth or more' : 'any kind';
      console.log(`${isRough ? 'rough' : 'friendly'} shop, ${basis}:`);
      for (const kind of ALARMS) {
        const names = alarms.flatMap(({ is, name }) => (is === kind ? name : []));
        console.log(
          `  ${(names.length / SHOPS).toFixed(2)} nights with a ${kind} in a year: ${mostFrequent(names)}`,
        );
      }
      const rates = Object.entries(major).map(([occasion, rate]) => `${occasion} ${rate.toFixed(1)}`);
      console.log(`  of 100 losses of over half noticed: ${rates.join(', ')}`);
      console.log(
        `  ${noticed.toFixed(1)} of 100 losses of ${losses} noticed; missed: ${mostFrequent(missed)}`,
      );
    }
}

const mostFrequent = (names: readonly string[]): string =>
  [...Map.groupBy(names, (name) => name)]
    .sort(([, one], [, other]) => other.length - one.length)
    .slice(0, 6)
    .map(([name, { length }]) => `${length} ${name}`)
    .join(', ');
