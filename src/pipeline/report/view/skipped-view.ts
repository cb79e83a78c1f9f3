// The failures that `disaster` left out. Every drill of a file records the same ones, and a page lists them once.
import type { DisasterFact } from '../../../model/failure.ts';

interface OfDrill extends Pick<DisasterFact, 'skipped'> {
  readonly file: string;
}

/** Returns what skipped.mustache shows: for each drill file, its failures, joined where the reason is the same. */
export function listSkipped(drills: readonly OfDrill[]) {
  const all = drills.flatMap(({ file, skipped = [] }) => skipped.map((one) => ({ ...one, file })));
  return [...Map.groupBy(all, ({ file }) => file)].map(([file, own]) => ({
    file,
    failures: [...Map.groupBy(own, ({ reason, line }) => `${reason}\0${line}`).values()].map((same) => ({
      names: [...new Set(same.map(({ name }) => name))].join(', '),
      reason: same[0]?.reason,
      line: same[0]?.line ?? false,
    })),
  }));
}
