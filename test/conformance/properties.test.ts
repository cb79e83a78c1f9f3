// A seeded property test: a real backup of random data passes in both kinds of drill, and fails with the same finding after one mutation.
// SEED draws other cases, and RUNS multiplies their number.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { reasonsOf } from '../support/findings.ts';
import { needs } from '../support/needs.ts';
import { MARIADB, POSTGRES, SQLITE } from './random/dialects.ts';
import { schemasOf } from './random/schemas.ts';
import { trees } from './random/trees.ts';
import { Host, resultOf } from './support/host.ts';
import { afterRestore } from './support/row.ts';
import { describeChecks, NEEDS } from './support/test-rows.ts';

const RUNS = Number(process.env['RUNS'] ?? 1);
/** Without shrinking: each attempt is a real round trip. */
const OPTIONS = {
  seed: Number(process.env['SEED'] ?? 1),
  numRuns: 3 * RUNS,
  endOnFailure: true,
  unbiased: true,
};

const KINDS = [
  ['trees', 'files', NEEDS.files, trees],
  ['SQLite schemas', 'files', NEEDS.sqlite, schemasOf(SQLITE)],
  ['Postgres schemas', 'postgres', NEEDS.postgres, schemasOf(POSTGRES)],
  ['MariaDB schemas', 'mariadb', NEEDS.mariadb, schemasOf(MARIADB)],
] as const;

for (const [name, kind, needed, cases] of KINDS)
  test(
    `random ${name} pass, and fail after one mutation`,
    { ...needs(...needed), timeout: 300_000 * RUNS },
    async () => {
      await using host = await Host.start(kind);
      const property = fc.property(cases, async ({ trip, mutation }) => {
        const good = await host.drill(trip);
        const mutated = await host.drill(afterRestore(trip, mutation));
        const [ofJob, ofTypeScript] = (['job', 'typescript'] as const).map((drill) => {
          expect(resultOf(good[drill]), describeChecks(drill, good[drill])).toBe('pass');
          expect(resultOf(mutated[drill]), describeChecks(drill, mutated[drill])).toBe('fail');
          return reasonsOf({ checks: mutated[drill] }).find(({ is }) => is === 'fault')?.code;
        });
        expect(ofJob).toBeDefined();
        expect(ofTypeScript).toBe(ofJob);
      });
      await fc.assert(property, OPTIONS);
    },
  );
