// Checks of a backup that is restored in parts: whether tonight's has arrived, and whether all of it would in time.
import { effectiveRto } from '../../../drill/rto.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { observed, unproven } from '../../../model/observation.ts';
import type { PartFact } from '../../../model/part.ts';
import { reportFact } from '../../../support/trace.ts';
import { describePart } from '../../../drill/describe-part.ts';
import { timeStartUp } from '../../restore/bring-part.ts';
import { judgeMismatches } from '../../restore/files.ts';
import type { RestoredStacks } from './restored.ts';
import { ABOUT_WHOLE, aboutPart, describeInTime, found, OTHER_PARTS } from './wording/parts.ts';

/** By so much, an estimate may be too long. */
const TOLERANCE = 0.25;

export function partsCameBack(restored: RestoredStacks): Check[] {
  const { data, session, drill, answers } = restored;
  const measured: { readonly fact: PartFact; readonly seconds: number }[] = [];
  const checks = restored.found.stored.flatMap((one): Check[] => {
    const { target, part } = one;
    const { name } = target;
    const entry = data.entries.get(name);
    if (!part || target.kind !== 'files' || !entry || !('partSeconds' in entry)) return [];
    const { compared, differences, partSeconds } = entry;
    const check: Check = {
      kind: 'part-arrived',
      subject: name,
      ...aboutPart(name),
      required: true,
      covers: ['volume contents'],
      async observe() {
        const hasArrived = differences.length === 0;
        const fact = await (hasArrived
          ? part.cameBack(partSeconds, await timeStartUp(session, { ...one, target }))
          : part.failed());
        reportFact({ event: 'part', ...fact });
        measured.push({ fact, seconds: partSeconds });
        return observed({
          compared,
          mismatched: differences.length,
          differences: judgeMismatches(name, differences),
          // The fact counts no file of a failed part, so that later drills restore them again.
          ...(hasArrived
            ? { detail: describePart(fact) }
            : { data: { name, unit: 'files', restored: part.files } }),
          excluded: [{ what: OTHER_PARTS, count: fact.all.files - fact.restored.files }],
        });
      },
    };
    return [check];
  });
  const rto = effectiveRto(drill.rto);
  if (checks.length === 0 || rto === undefined) return checks;
  return [
    ...checks,
    {
      kind: 'whole-in-time',
      ...ABOUT_WHOLE,
      required: false,
      covers: [],
      async observe() {
        if (measured.length < checks.length) return unproven(found('part-not-measured'));
        const tonight = restored.seconds + Math.max(0, ...answers.map(({ seconds }) => seconds));
        return judgeEstimate(measured, { tonight, rto });
      },
    },
  ];
}

/** @param parts with how long each took tonight @param times.tonight of this recovery, in seconds */
export function judgeEstimate(
  parts: readonly { readonly fact: Pick<PartFact, 'estimate'>; readonly seconds: number }[],
  { tonight, rto }: { readonly tonight: number; readonly rto: number },
): Observation {
  let whole = tonight;
  for (const { fact, seconds } of parts) {
    if (!fact.estimate) return unproven(found('part-not-restored'));
    whole += Math.max(0, fact.estimate.seconds - seconds);
  }
  const isLowerBound = parts.some(({ fact }) => fact.estimate?.isLowerBound);
  const estimate = { estimateSeconds: whole, isLowerBound, rtoSeconds: rto };
  if (whole > rto * (1 + TOLERANCE)) {
    const fault =
      tonight > rto
        ? found('partial-recovery-missed-rto', { ...estimate, isFullLonger: whole > tonight * 1.05 })
        : found('full-recovery-would-miss-rto', estimate);
    return observed({ compared: 1, differences: [fault], detail: fault });
  }
  if (whole > rto) return unproven(found('full-recovery-may-miss-rto', estimate));
  return isLowerBound
    ? unproven(found('full-recovery-time-unknown', estimate))
    : observed({ compared: 1, differences: [], detail: describeInTime(estimate) });
}
