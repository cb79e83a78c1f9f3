// Parses a journal's text into events. A crash may cut the last line anywhere, so nothing here throws.
import type { EventName, JournalEvent } from '../../drill/events.ts';
import { parseLoosely } from '../../support/parse-loosely.ts';

export type EventOf<N extends EventName> = Extract<JournalEvent, { event: N }>;

export const selectEvents = <N extends EventName>(events: readonly JournalEvent[], name: N): EventOf<N>[] =>
  events.filter((event): event is EventOf<N> => event.event === name);

/** Returns what these events say, without their name and time. */
export const selectFacts = <N extends EventName>(
  events: readonly JournalEvent[],
  name: N,
): Omit<EventOf<N>, 'event' | 't'>[] =>
  selectEvents(events, name).map(
    ({ event: _event, t: _t, ...fact }) => fact as Omit<EventOf<N>, 'event' | 't'>,
  );

/** Returns the acknowledged writes that were there after the restore; null if the drill never asked. */
export function findSurviving(events: readonly JournalEvent[]): ReadonlySet<string> | null {
  const answers = selectEvents(events, 'surviving');
  return answers.length === 0 ? null : new Set(answers.flatMap(({ ids }) => ids));
}

/** Parses the lines it can. Makes times monotonic: a line is never earlier than the one before it. */
export function parseJournal(text: string) {
  const lines = text.split('\n');
  const events = lines.map(parseLine);
  let now = 0;
  return {
    events: events
      .filter((event) => event !== undefined)
      .map((event) => ({ ...event, t: (now = Math.max(now, event.t)) })),
    /** Lines that can't be parsed. A last line without a line break was cut off by a crash and doesn't count. */
    damagedLines: lines.slice(0, -1).filter((line, index) => line.trim() !== '' && !events[index]).length,
  };
}

/** Returns undefined for a line that is not an event. */
function parseLine(line: string): JournalEvent | undefined {
  const value = parseLoosely(line) as Partial<JournalEvent> | null | undefined;
  const isEvent = Number.isFinite(value?.t) && typeof value?.event === 'string';
  return isEvent ? (value as JournalEvent) : undefined;
}
