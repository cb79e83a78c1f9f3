// The steps that the recovery waited for, longest first. The timeline shows where each of them is.
import { findCriticalPath, sumByStep } from '../../measure/critical-path.ts';
import type { Report } from '../../schema.ts';
import { cssPercent, formatShare, formatTime } from '../format.ts';

/** How many of the longest steps get a row each. */
const MOST_ROWS = 6;

export function buildRecovery({ marks, actual, steps, job }: Report) {
  const { disaster, firstResponse } = marks;
  if (disaster === null || firstResponse === null || actual.rtaSeconds === null) return null;
  const rta = firstResponse - disaster - (job?.pausedSeconds ?? 0);
  const path = findCriticalPath(
    job ? steps.filter(({ harness }) => !harness) : steps,
    disaster,
    firstResponse,
  ).filter(({ step }) => !step.gap);
  const longest = sumByStep(path).slice(0, MOST_ROWS);
  const rest = rta - longest.reduce((sum, { seconds }) => sum + seconds, 0);
  return {
    rta: formatTime(actual.rtaSeconds),
    rows: longest.map(({ step, within, seconds }) => ({
      name: step.name,
      within: within.join(' › '),
      seconds,
      share: formatShare(seconds, rta),
      width: cssPercent(seconds, rta),
      causes: step.causes ?? [],
      waits: step.waits.toSorted((a, b) => b.seconds - a.seconds),
    })),
    rest: rest > 0.0005 && { seconds: rest, share: formatShare(rest, rta) },
  };
}
