// Measures a drill's actuals: how long until the application answered (RTA), and which acknowledged writes were lost (RPA).
import type { JournalEvent, Mark } from '../../../drill/events.ts';
import { roundToThousandths } from '../../../support/clock.ts';
import { findSurviving, selectEvents } from '../../../formats/journal/reader.ts';
import type { Report } from '../schema.ts';

/** Returns the seconds from the start of the drill to its marks: the first disaster, the first response after it, the last check. */
export function findMarks(events: readonly JournalEvent[]): Report['marks'] {
  const marks = selectEvents(events, 'mark');
  const disaster = marks.find(({ mark }) => mark === 'disaster')?.t ?? null;
  const after = (name: Mark): number[] =>
    marks.filter(({ mark, t }) => mark === name && disaster !== null && t >= disaster).map(({ t }) => t);
  const [firstResponse, proven] = [after('first-response')[0], after('proven').at(-1)];
  return { disaster: round(disaster), firstResponse: round(firstResponse), proven: round(proven) };
}

export function measureActuals(events: readonly JournalEvent[], marks: Report['marks']): Report['actual'] {
  const since = (t: number | null): number | null =>
    t === null || marks.disaster === null ? null : round(t - marks.disaster);
  const writes = measureWrites(events, marks.disaster);
  return {
    rtaSeconds: since(marks.firstResponse === null ? null : marks.firstResponse - measurePauses(events)),
    provenSeconds: since(marks.proven),
    ...writes,
    ...(!selectEvents(events, 'plan')[0]?.job && measureStoredAge(events, writes)),
  };
}

export const measurePauses = (events: readonly JournalEvent[]): number =>
  roundToThousandths(selectEvents(events, 'paused').reduce((sum, { seconds }) => sum + seconds, 0));

type Writes = Omit<Report['actual'], 'rtaSeconds' | 'provenSeconds'>;

/**
 * Of a drill that restores a stored backup, the RPA is the age that its oldest part had when the recovery began. Such a backup is recorded when
 * it is read, and one that the drill makes before the disaster. Once any part was read, the unread ones count too.
 */
function measureStoredAge(events: readonly JournalEvent[], writes: Writes): Partial<Writes> {
  const began = selectEvents(events, 'mark').find(({ mark }) => mark === 'disaster');
  if (!began) return {};
  const read = selectEvents(events, 'artifact').filter(({ t }) => t >= began.t);
  if (read.length === 0) return {};
  const created = [
    ...read.map(({ artifact }) => artifact.createdAt),
    ...selectEvents(events, 'saved').map(({ savedAt }) => savedAt),
  ].map((time) => Date.parse(time));
  const age = round(Math.max(0, (Date.parse(began.at) - Math.min(...created)) / 1000));
  const { lostWrites, acknowledgedWrites, lostBeforeBackup } = writes;
  return {
    rpaSeconds: Math.max(age ?? 0, writes.rpaSeconds ?? 0),
    rpaIsLowerBound: false,
    // It is older than all of them.
    lostBeforeBackup: lostWrites === acknowledgedWrites && lostWrites > 0 ? 0 : lostBeforeBackup,
  };
}

/**
 * Measures the RPA back to the last write before the first lost one. When the first write was lost, no write shows how far the loss
 * reaches back: the RPA is at least the time since then. Continuous writes may be acknowledged after the disaster and lost: the time
 * up to the last of them counts, too.
 */
function measureWrites(events: readonly JournalEvent[], disaster: number | null): Writes {
  const batches = listAcknowledged(events, disaster);
  const acknowledged = new Set(batches.flatMap(({ ids }) => ids));
  const surviving = findSurviving(events);
  const unknown = { lostWrites: null, lostBeforeBackup: null, rpaSeconds: null, rpaIsLowerBound: false };
  if (disaster === null || !surviving || acknowledged.size === 0)
    return { acknowledgedWrites: acknowledged.size, ...unknown };

  const backup = selectEvents(events, 'phase').find(({ phase }) => phase === 'backup')?.t;
  const lost = batches.flatMap(({ t, ids }) =>
    ids.filter((id) => !surviving.has(id)).map((id) => ({ id, t })),
  );
  const early = backup === undefined ? null : lost.filter(({ t }) => t < backup);
  const firstLost = lost[0]?.t;
  const intact = batches.findLast(({ t }) => firstLost !== undefined && t < firstLost);
  const good = intact ?? batches[0];
  // The disaster is marked only once the nodes have stopped.
  const end = Math.max(selectEvents(events, 'power-cut')[0]?.t ?? disaster, lost.at(-1)?.t ?? 0);
  return {
    acknowledgedWrites: acknowledged.size,
    lostWrites: new Set(lost.map(({ id }) => id)).size,
    lostBeforeBackup: early && new Set(early.map(({ id }) => id)).size,
    rpaSeconds: firstLost === undefined || !good ? 0 : round(end - good.t),
    rpaIsLowerBound: firstLost !== undefined && !intact,
  };
}

/** Lists the acknowledged writes in the order of their time: those up to the disaster, and every continuous one. */
const listAcknowledged = (events: readonly JournalEvent[], disaster: number | null) =>
  events.flatMap((event) => {
    if (event.event === 'written' && (disaster === null || event.t <= disaster))
      return [{ t: event.t, ids: event.ids }];
    return event.event === 'attempt' && event.error === null ? [{ t: event.t, ids: [event.id] }] : [];
  });

const round = (seconds: number | null | undefined): number | null =>
  seconds == null ? null : roundToThousandths(seconds);
