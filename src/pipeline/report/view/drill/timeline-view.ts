// The waterfall: every step on a time axis, by phase, with the recovery window in the background.
import { endTime, findCriticalPath, sumByStep } from '../../measure/critical-path.ts';
import type { Report, Step } from '../../schema.ts';
import { buildTicks, flagsOf, placeFlags } from '../axis.ts';
import { cssPercent, formatShare, formatTime, phaseLabel, pluralize } from '../format.ts';

/** In seconds. Shorter gaps between steps are not drawn. */
const SMALLEST_DRAWN = 0.25;
const WAITS_SHOWN = 3;
/** Share of the longest step on the critical path; shorter ones are not marked as critical. */
const SMALLEST_CRITICAL = 0.02;

export function buildWaterfall({ steps, totalSeconds: total, marks, harness }: Report) {
  if (steps.length === 0) return null;
  const { disaster, firstResponse, proven } = marks;
  const until = firstResponse ?? total;
  const longest = sumByStep(disaster === null ? [] : findCriticalPath(steps, disaster, until));
  const scene: Scene = {
    total,
    critical: new Set(
      longest
        .filter(({ seconds }) => seconds >= SMALLEST_CRITICAL * (longest[0]?.seconds ?? 0))
        .map(({ step }) => step),
    ),
    inWindow: (step) => disaster !== null && endTime(step) > disaster && step.offset < until,
  };
  const isTiny = (step: Step): boolean => step.gap && step.seconds < SMALLEST_DRAWN;
  /** Where a line is drawn; outside of what is visible if it is missing. */
  const place = (at: number | null): string => (at === null ? '-10%' : cssPercent(at, total));
  return {
    disaster: place(disaster),
    firstResponse: place(firstResponse),
    windowEnd: place(disaster === null ? null : until),
    proven: place(proven),
    ticks: buildTicks(total),
    flags: placeFlags([...flagsOf(marks), { tone: 'proven', label: 'proven', at: proven }], total),
    phases: [...Map.groupBy(steps, ({ phase }) => phase)].map(([phase, rows]) => {
      // A phase without steps is a single row that has its name.
      const [own] = rows.length === 1 && rows[0]?.name === phase ? rows : [];
      const seconds = rows.reduce((sum, step) => sum + step.seconds, 0);
      return {
        phase: phaseLabel(phase),
        seconds: formatTime(seconds),
        left: cssPercent(rows[0]?.offset ?? 0, total),
        width: cssPercent(seconds, total),
        own: own && buildStepRow(own, 0, scene),
        rows: own ? [] : rows.filter((step) => !isTiny(step)).map((step) => buildStepRow(step, 0, scene)),
      };
    }),
    total: formatTime(total),
    harness: `${formatTime(harness.seconds)}, ${formatShare(harness.seconds, total)}`,
  };
}

interface Scene {
  readonly total: number;
  readonly critical: ReadonlySet<Step>;
  readonly inWindow: (step: Step) => boolean;
}

function buildStepRow(step: Step, depth: number, scene: Scene): object {
  const waits = step.waits.toSorted((a, b) => b.seconds - a.seconds);
  const hidden = waits.splice(WAITS_SHOWN);
  return {
    ...step,
    depth,
    left: cssPercent(step.offset, scene.total),
    width: cssPercent(step.seconds, scene.total),
    at: `${formatTime(step.offset)} to ${formatTime(endTime(step))}`,
    tone: chooseTone(step, scene),
    causes: step.causes ?? [],
    waits,
    moreWaits: hidden.length > 0 && {
      count: pluralize(hidden.length, 'more reason'),
      seconds: hidden.reduce((sum, { seconds }) => sum + seconds, 0),
    },
    isOpen: !step.ok || scene.inWindow(step),
    isWhole: step.parts.length > 0,
    parts: step.parts.map((part) => buildStepRow(part, depth + 1, scene)),
  };
}

function chooseTone(step: Step, { critical, inWindow }: Scene): string {
  if (!step.ok) return 'failed';
  if (step.harness) return 'harness';
  if (critical.has(step)) return 'critical';
  return inWindow(step) ? 'window' : 'plain';
}
