// Nights of one check of the application, with what each has found as data.
import { dirname, join } from 'node:path';
import type { Reason } from '../../src/model/finding.ts';
import { readPast } from '../../src/pipeline/verify/application/findings.ts';
import { reasonsOf } from '../support/findings.ts';
import { openNights } from '../support/past.ts';

export async function openNightsWithReasons() {
  const nights = await openNights();
  // `nights` returns only text. Without reports, this makes the same observation, and remembers nothing.
  const drillFile = join(dirname(nights.file), 'shop.drill.yml');
  const { conclude } = await readPast('/subject', { drillFile, reports: undefined });
  return {
    ...nights,
    /** Returns `pass`, `fail`, `unproven` or `open`, with the findings, or else with why nothing was checked. */
    night: async (judge: Parameters<typeof nights.night>[0]) => {
      let all: Reason[] = [];
      const summary = await nights.night(async (past) => {
        const judged = await judge(past);
        all = reasonsOf(await conclude(judged));
        return judged;
      });
      const [result, ...detail] = summary.split(': ');
      const findings = all.filter(({ is }) => is !== 'not-checked');
      return { result, detail: detail.join(': '), reasons: findings.length > 0 ? findings : all };
    },
  };
}
