// Builds the steps of a report from those of the journal: one after the other, without gaps, so that they add up to the drill's total.
import { HARNESS_PHASES, type JournalEvent, type Phase } from '../../../drill/events.ts';
import type { StepCommand, StepOperation } from '../../../support/trace.ts';
import type { Step } from '../schema.ts';
import { BETWEEN_STEPS, nameOfGroup, OWN_CODE, UNFINISHED } from '../../../formats/released-words.ts';

/** In seconds. A shorter gap belongs to the step after it. */
const SMALLEST_GAP = 0.001;

/** In seconds. So much of the drill's own code is a step like any other. */
const WORTH_A_STEP = 0.25;

/** A step or a whole phase. Times are in seconds since the drill started. */
interface Span {
  readonly name: string;
  readonly harness: boolean;
  readonly gap?: boolean;
  readonly operation?: StepOperation | undefined;
  readonly command?: StepCommand | undefined;
  readonly target?: string | undefined;
  readonly start: number;
  end: number;
  ok: boolean;
  error: string | null;
  readonly waits: Wait[];
  readonly parts: Span[];
}
type PhaseSpan = Span & { readonly name: Phase };

interface Wait {
  readonly t: number;
  readonly because: string;
  /** When it was over, if the journal says so. */
  until?: number;
}

/** @param utcAt returns the UTC time of a moment given in seconds since the drill started */
export function buildTimeline(events: readonly JournalEvent[], utcAt: (t: number) => string): Step[] {
  const rows: Step[] = [];
  let now = 0;
  for (const phase of collectPhases(events)) {
    const add = (span: Span): void => {
      rows.push(toStep(span, phase.name, utcAt));
      now = span.end;
    };
    const steps = groupParallel(phase.parts.map((step) => clampSpan(step, phase.start, phase.end)));
    for (const span of steps) {
      if (span.start - now >= SMALLEST_GAP) add(createFiller(phase, BETWEEN_STEPS, now, span.start));
      add({ ...span, start: now, end: Math.max(now, span.end) });
    }
    if (phase.end - now >= SMALLEST_GAP)
      add(createFiller(phase, steps.length === 0 ? phase.name : BETWEEN_STEPS, now, phase.end));
  }
  return rows;
}

/** Returns phases that follow each other from 0 to the last event. What has not ended by then ends there, and is not ok. */
function collectPhases(events: readonly JournalEvent[]): PhaseSpan[] {
  const phases: PhaseSpan[] = [];
  const steps = new Map<number | null, Span>();
  const last = events.at(-1);
  const end = last?.t ?? 0;
  const open = (name: Phase, start: number): PhaseSpan => {
    const phase = { name, harness: false, start, end, ok: true, error: null, waits: [], parts: [] };
    phases.push(phase);
    return phase;
  };
  /** A journal may begin without a phase. */
  const current = (): PhaseSpan => phases.at(-1) ?? open('plan', 0);

  for (const event of events) {
    const { t } = event;
    if (event.event === 'phase') {
      const before = phases.at(-1);
      if (before) before.end = t;
      open(event.phase, before ? t : 0);
    } else if (event.event === 'step') {
      const { id, parent, name, harness, operation, command, target } = event;
      const state = { start: t, end, ok: false, error: UNFINISHED, waits: [], parts: [] };
      const span = { name, harness, operation, command, target, ...state };
      (steps.get(parent) ?? current()).parts.push(span);
      steps.set(id, span);
    } else if (event.event === 'step-end') {
      const span = steps.get(event.id);
      if (span) Object.assign(span, { end: t, ok: event.error === null, error: event.error });
    } else if (event.event === 'wait' || event.event === 'wait-end') {
      const { waits } = steps.get(event.step) ?? current();
      const { because } = event;
      const begun = waits.findLast((wait) => wait.because === because);
      if (event.event === 'wait') waits.push({ t, because });
      else if (begun) begun.until = t;
    } else if (event.event === 'failed') {
      (phases.findLast(({ name }) => name === event.phase) ?? current()).ok = false;
    }
  }
  if (last?.event !== 'end') current().ok = false;
  return phases;
}
/** Creates a row for time that no step accounts for: a phase without steps, the drill's own code, or the runner's work between two steps. */
function createFiller(phase: PhaseSpan, name: string, start: number, end: number): Span {
  const waits = phase.waits.filter((wait) => wait.t >= start && wait.t < end);
  const ok = phase.ok || end < phase.end;
  const isGap = name === BETWEEN_STEPS;
  const isOwn = isGap && !HARNESS_PHASES.includes(phase.name);
  const shown = isOwn ? OWN_CODE : name;
  const gap = isGap && !(isOwn && end - start >= WORTH_A_STEP);
  return { name: shown, harness: isGap && !isOwn, gap, start, end, ok, error: null, waits, parts: [] };
}

/** Cuts off a step that was left running (its sibling failed) at the end of what it belongs to. */
function clampSpan(span: Span, from: number, to: number): Span {
  const start = clamp(span.start, from, to);
  const end = clamp(span.end, start, to);
  return { ...span, start, end, parts: span.parts.map((part) => clampSpan(part, start, end)) };
}
const clamp = (value: number, low: number, high: number): number => Math.min(Math.max(value, low), high);

/** Turns top-level steps that overlap into the parts of one row. */
function groupParallel(spans: readonly Span[]): Span[] {
  const groups: Span[][] = [];
  for (const span of spans) {
    const group = groups.at(-1);
    const end = Math.max(0, ...(group ?? []).map((member) => member.end));
    if (group && end - span.start >= SMALLEST_GAP) group.push(span);
    else groups.push([span]);
  }
  return groups.map((group) => (group.length === 1 && group[0] ? group[0] : mergeParallel(group)));
}

/** Returns the steps that the drill itself took: those in a group of parallel ones are listed one by one. */
export const ungroup = (steps: readonly Step[]): Step[] =>
  steps.flatMap((step) => (step.name === nameOfGroup(step.parts) ? step.parts : step));

const mergeParallel = (group: readonly Span[]): Span => ({
  name: nameOfGroup(group),
  harness: group.every((span) => span.harness),
  start: Math.min(...group.map((span) => span.start)),
  end: Math.max(...group.map((span) => span.end)),
  ok: group.every((span) => span.ok),
  error: group.find((span) => span.error !== null)?.error ?? null,
  waits: [],
  parts: [...group],
});

function toStep(span: Span, phase: Phase, utcAt: (t: number) => string): Step {
  const { name, harness, gap = false, operation, command, target, ok, error, start, end } = span;
  return {
    name,
    phase,
    startedAt: utcAt(start),
    offset: toMilliseconds(start) / 1000,
    seconds: (toMilliseconds(end) - toMilliseconds(start)) / 1000,
    ok,
    harness,
    gap,
    ...(operation && { operation }),
    ...(command && { command: { ...command } }),
    ...(target !== undefined && { target }),
    error,
    waits: sumWaits(span.waits, end),
    parts: span.parts.map((part) => toStep(part, phase, utcAt)),
  };
}
const toMilliseconds = (t: number): number => Math.round(t * 1000);

/** Adds up waits by reason. A wait lasts until it is over, or until the next one of its step. */
function sumWaits(marks: readonly Wait[], end: number): Step['waits'] {
  const lasted = new Map<string, number>();
  marks.forEach(({ t, because, until: over = end }, index) => {
    const until = Math.min(marks[index + 1]?.t ?? end, over, end);
    lasted.set(because, (lasted.get(because) ?? 0) + Math.max(0, toMilliseconds(until) - toMilliseconds(t)));
  });
  return [...lasted].map(([because, ms]) => ({ because, seconds: ms / 1000 }));
}
