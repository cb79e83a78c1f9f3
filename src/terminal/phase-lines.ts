// The progress of a drill without `--verbose`: a line for each phase when it ends, and for each check or step that fails.
import type { JournalEvent, Phase } from '../drill/events.ts';
import { detailOf } from '../model/check-messages.ts';
import { statementOf } from '../model/finding.ts';
import { labelCheck } from '../model/check.ts';
import { RUNBOOK_CONTINUED, type RunbookFact } from '../model/runbook.ts';
import { isRequiredButUnproven } from '../pipeline/report/check-status.ts';
import { phaseLabel } from '../pipeline/report/view/format.ts';
import { formatSeconds } from '../support/clock.ts';
import { count } from '../support/count.ts';
import type { Palette } from './palette.ts';

/** Of `service answers`, and of `failed` with `59 min 59 s`. */
const WIDTHS = { phase: 15, resultAndTime: 17 };
/** A phase that did nothing gets no line. */
const SHORTEST_SECONDS = 0.05;

type Result = 'ok' | 'warning' | 'unproven' | 'failed';
type Labels = Readonly<Partial<Record<Phase, string>>>;

/** A drill of a stored backup makes no backup, and destroys nothing. */
const OF_STORED: Labels = { backup: 'find backup', disaster: 'nodes are empty' };

const NO_ANSWER =
  'the drill did not get the expected answers from the application (see the summary at the end)';

/** A check judges these errors only in a later phase. */
function describeIgnoredErrors({ file, lines }: RunbookFact): string | undefined {
  const { length } = lines.filter(({ note }) => note === RUNBOOK_CONTINUED);
  return length > 0 ? `${count(length, 'line')} of ${file} failed, but the runbook continued` : undefined;
}

/** Returns what turns each event of one drill into lines, without the drill's name. */
export function createPhaseLines({ green, red, yellow }: Palette): (event: JournalEvent) => string[] {
  let current: { readonly phase: Phase; readonly start: number; result: Result } | undefined;
  let labels: Labels = {};
  const endPhase = (end: number): string[] => {
    if (!current || (current.result === 'ok' && end - current.start < SHORTEST_SECONDS)) return [];
    const { phase, start, result } = current;
    const paint = { ok: green, warning: yellow, unproven: yellow, failed: red }[result];
    return [
      `${(labels[phase] ?? phaseLabel(phase)).padEnd(WIDTHS.phase)} ${paint(result)} ${formatSeconds(end - start).padStart(WIDTHS.resultAndTime - result.length)}`,
    ];
  };
  const fail = (text: string): string[] => {
    if (current) current.result = 'failed';
    return [red(`  ${text}`)];
  };
  let hasAnswered = false;
  return (event) => {
    if (event.event === 'plan' && event.stored) labels = OF_STORED;
    if (event.event === 'mark' && event.mark === 'first-response') hasAnswered = true;
    if (event.event === 'failed') return fail(event.reason);
    const ignored = event.event === 'runbook' && describeIgnoredErrors(event);
    if (ignored) {
      if (current?.result === 'ok') current.result = 'warning';
      return [yellow(`  ${ignored}`)];
    }
    if (event.event === 'check' && event.check.result === 'fail')
      // The advice follows in the summary, with the commands that it refers to.
      return fail(`${labelCheck(event.check)} failed: ${statementOf(detailOf(event.check))}`);
    if (event.event === 'check' && isRequiredButUnproven(event.check) && current?.result === 'ok')
      current.result = 'unproven';
    if (event.event !== 'phase' && event.event !== 'end') return [];
    // A drill without expectations asks nothing, so this phase takes no time.
    const hasAsked = current?.phase === 'first-response' && event.t - current.start >= SHORTEST_SECONDS;
    const reason = hasAsked && !hasAnswered && current?.result !== 'failed' ? fail(NO_ANSWER) : [];
    const lines = [...reason, ...endPhase(event.t)];
    current = event.event === 'phase' ? { phase: event.phase, start: event.t, result: 'ok' } : undefined;
    return lines;
  };
}
