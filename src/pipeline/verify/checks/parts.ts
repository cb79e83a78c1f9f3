// Checks of a backup that is restored in parts: whether tonight's has arrived, and whether all of it would in time.
import { effectiveRto } from '../../../drill/rto.ts';
import type { Check, Observation } from '../../../model/check.ts';
import type { PartFact } from '../../../model/part.ts';
import { formatSeconds } from '../../../support/clock.ts';
import { reportFact } from '../../../support/trace.ts';
import { describePart } from '../../../drill/describe-part.ts';
import { timeStartUp } from '../../restore/bring-part.ts';
import type { RestoredStacks } from './restored.ts';

/** By so much, an estimate may be too long. */
const TOLERANCE = 0.25;

export function partsCameBack(restored: RestoredStacks): Check[] {
  const { found, data, session, drill, answers } = restored;
  const measured: { readonly fact: PartFact; readonly seconds: number }[] = [];
  const checks = found.stored.flatMap((one): Check[] => {
    const { target, part } = one;
    const { name } = target;
    const entry = data.entries.get(name);
    if (!part || target.kind !== 'files' || !entry || !('partSeconds' in entry)) return [];
    const { compared, differences, partSeconds } = entry;
    const check: Check = {
      kind: 'part-arrived',
      subject: name,
      name: `${name}: the selected part was restored`,
      required: true,
      doesNotProve: 'that the other files can be restored: they have their turn in other drills',
      covers: ['volume contents'],
      async observe() {
        const hasArrived = differences.length === 0;
        const fact = await (hasArrived
          ? part.cameBack(partSeconds, await timeStartUp(session, { ...one, target }))
          : part.failed());
        reportFact({ event: 'part', ...fact });
        measured.push({ fact, seconds: partSeconds });
        return {
          compared,
          differences: differences.map((difference) => `${name}: ${difference}`),
          // The fact counts no file of a failed part, so that later drills restore them again.
          ...(hasArrived
            ? { detail: describePart(fact) }
            : { data: { name, unit: 'files', restored: part.files } }),
          excluded: [
            {
              what: 'files that other drills restore in rotation',
              count: fact.all.files - fact.restored.files,
            },
          ],
        };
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
      name: 'a full restore would meet the RTO',
      required: false,
      doesNotProve: 'that it does: its time is estimated from those of the parts',
      covers: [],
      async observe() {
        if (measured.length < checks.length) return { unproven: 'a part was not measured' };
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
    if (!fact.estimate) return { unproven: 'a part was not restored' };
    whole += Math.max(0, fact.estimate.seconds - seconds);
  }
  const isLowerBound = parts.some(({ fact }) => fact.estimate?.isLowerBound);
  const estimate = `${isLowerBound ? 'at least' : 'about'} ${formatSeconds(whole)}`;
  const text = `a full recovery would take ${estimate}, ${whole > rto ? 'but' : 'and'} the RTO is ${formatSeconds(rto)}`;
  if (whole > rto * (1 + TOLERANCE)) {
    const full = whole > tonight * 1.05 ? estimate : 'at least as long';
    const detail =
      tonight > rto
        ? `even this partial recovery missed the RTO of ${formatSeconds(rto)}, and a full one would take ${full}`
        : text;
    return { compared: 1, differences: [detail], detail };
  }
  if (whole > rto) return { unproven: `${text}: the estimate is not exact enough to decide` };
  return isLowerBound
    ? { unproven: `${text}: only a full restore of the tar archive shows how much longer` }
    : { compared: 1, differences: [], detail: text };
}
