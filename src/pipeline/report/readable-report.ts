// Makes sure that every journal has a report. What no report can show is left out, and the drill is inconclusive with the reason: the other
// drills of its run don't suffer from it.
import type { JournalEvent } from '../../drill/events.ts';
import { firstMistake } from '../../support/parse-file.ts';
import { buildReport } from './build.ts';
import { renderReport } from './html.ts';
import { selectEvents } from '../../formats/journal/reader.ts';
import { Report } from './schema.ts';

type Around = Parameters<typeof buildReport>[1];

const HINT =
  'A function in the drill returned a value that does not match its TypeScript type. Correct the return value, and run the drill again.';

/** Builds the report of a journal, without the events that have no place in one. */
export function buildReadableReport(events: readonly JournalEvent[], around: Around): Report {
  try {
    return buildValidReport(events, around);
  } catch (error) {
    const mistakes = events.map((event) => mistakeIn([event], around));
    const first = events.find((_, index) => mistakes[index] !== undefined);
    const mistake = mistakes.find((one) => one !== undefined) ?? firstMistake(error);
    const what = first ? `what it recorded as "${first.event}"` : 'its journal';
    const reason = `no report can show ${what}: ${mistake}`;
    const valid = events.filter((_, index) => mistakes[index] === undefined);
    const whole = withFailure(valid, reason);
    return mistakeIn(whole, around) === undefined
      ? buildReport(whole, around)
      : buildReport(withFailure(selectEvents(valid, 'plan'), reason), around);
  }
}

/** Builds the report of a drill of whose journal nothing is known. @param reason lower case */
export const reportUnreadable = (reason: string, around: Around): Report =>
  buildReport(withFailure([], reason, 'Make the file readable, then build the report again.'), around);

function mistakeIn(events: readonly JournalEvent[], around: Around): string | undefined {
  try {
    buildValidReport(events, around);
    return undefined;
  } catch (error) {
    return firstMistake(error);
  }
}

/** @throws if the report does not fit its schema, or has no page */
function buildValidReport(events: readonly JournalEvent[], around: Around): Report {
  const report = buildReport(events, around);
  Report.parse(report);
  renderReport(report);
  return report;
}

/** Returns the events with one that says why the drill has no result. */
function withFailure(events: readonly JournalEvent[], reason: string, hint = HINT): JournalEvent[] {
  const t = events.at(-1)?.t ?? 0;
  const phase = selectEvents(events, 'phase').at(-1)?.phase ?? 'plan';
  return [...events, { t, event: 'failed', phase, blame: 'harness', reason, detail: reason, hint }];
}
