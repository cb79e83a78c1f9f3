// The steps that concern the user's data, in their order. The timeline has all the others.
import type { Phase } from '../../../../drill/events.ts';
import { ungroup } from '../../measure/timeline.ts';
import type { Report } from '../../schema.ts';
import { cssPercent, phaseLabel } from '../format.ts';
import { OWN_CODE } from '../../../../formats/released-words.ts';

const OF_FIXTURES: readonly Phase[] = ['seed', 'backup', 'disaster', 'restore', 'first-response'];
const OF_STORED: readonly Phase[] = ['backup', 'restore', 'first-response'];
const MOST = 16;

/** Of too many, the failed and the longest ones are shown. Null if there are none. */
export function buildSteps({ steps, stored }: Report) {
  const phases = stored ? OF_STORED : OF_FIXTURES;
  const own = ungroup(steps).filter(
    ({ phase, harness, gap, name, ok }) =>
      phases.includes(phase) && !harness && !gap && (name !== OWN_CODE || !ok),
  );
  if (own.length === 0) return null;
  const shown = own.toSorted((a, b) => Number(a.ok) - Number(b.ok) || b.seconds - a.seconds).slice(0, MOST);
  const total = own.reduce((sum, { seconds }) => sum + seconds, 0);
  return {
    rows: own
      .filter((step) => shown.includes(step))
      .map(({ name, phase, seconds, error }, index, all) => ({
        phase: all[index - 1]?.phase === phase ? '' : phaseLabel(phase),
        name,
        seconds,
        error,
        width: cssPercent(seconds, total),
      })),
    more: own.length - shown.length,
  };
}
