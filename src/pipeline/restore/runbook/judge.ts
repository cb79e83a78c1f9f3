// Says what went wrong in a runbook, line by line, and whether that is its own fault or one of the lab.
import { adviceOf, type Finding } from '../../../model/finding.ts';
import { RUNBOOK_CONTINUED } from '../../../model/runbook.ts';
import { DrillError, finding } from '../../../support/errors.ts';
import type { PlannedRunbook } from './plan.ts';
import { limitOfLab } from './limits.ts';
import type { Ended } from './run.ts';
import { reasonSaid, reasonTold } from './said.ts';
import { shortenLine, shownLines, shownRunbook } from './shown-line.ts';
import type { Failure } from './trace.ts';
import { ScriptText } from './asked.ts';
import { type CommandAt, type FailedCommand, found, NOTES } from './wording.ts';

/** Its text is one sentence, such as `restore.sh, line 12: …`. It has advice if `isOfLab`. */
export interface Trouble extends Finding {
  readonly line: number;
  /** For the line itself. */
  readonly note: string;
  readonly exitCode: number | null;
  /** Whether it says nothing about the runbook: the lab can't do what the line wants. */
  readonly isOfLab: boolean;
}

const textsOfScripts = new WeakMap<object, ScriptText>();

/** A page also has lines for people, which are no shell. */
function textOf(runbook: PlannedRunbook): ScriptText {
  const { steps, script, lines } = runbook;
  const text = textsOfScripts.get(runbook) ?? new ScriptText(steps.length > 0 ? script.split('\n') : lines);
  textsOfScripts.set(runbook, text);
  return text;
}

/** Returns all lines of the command, as the user has written them. */
function wholeCommand(runbook: PlannedRunbook, line: number): string {
  const { first, next } = textOf(runbook).whole(line);
  return runbook.lines.slice(first - 1, next - 1).join('\n');
}

/** Whether the user says that this line may end with an error. */
export function mayFail(runbook: PlannedRunbook, line: number): boolean {
  const { fields, lines, steps } = runbook;
  // A pipe on several lines is one command.
  const whole = wholeCommand(runbook, line);
  const text = whole.includes('&&') ? (lines[line - 1] ?? '') : whole;
  return (
    [fields['may-fail']].flat().some((part) => text.includes(part)) ||
    steps.some((step) => step.mayFail && step.first <= line && line <= step.last)
  );
}

/**
 * Returns what went wrong, in the order in which it happened.
 * @param options.hasFile false for a script that swarm-drill generated, whose name and line numbers mean nothing to the user
 */
export function findTrouble(runbook: PlannedRunbook, ended: Ended, { hasFile = true } = {}): Trouble[] {
  const { traced, exitCode, stopped, seconds } = ended;
  const shown = shownRunbook(runbook);
  const where = (line: number): CommandAt => ({
    ...(hasFile && { subject: runbook.name }),
    line,
    command: shortenLine(shown[line - 1]),
  });
  const known = traced.failures.filter(({ line }) => !mayFail(runbook, line));
  const last = traced.last ?? 1;
  const hasFailed = exitCode !== null && exitCode !== 0 && !traced.isComplete;
  const trouble = known.map((failure, index) => {
    const isEnd = hasFailed && index === known.length - 1 && failure.line === last;
    return judgeFailure(runbook, failure, { ...where(failure.line), continued: !isEnd });
  });
  if (stopped === 'asks') {
    const asks = found('runbook-waits-for-input', where(last));
    trouble.push({ ...asks, line: last, note: NOTES.asks, exitCode, isOfLab: false });
  }
  if (stopped === 'hangs') {
    const line = textOf(runbook).waitingFor(last);
    const hangs = found('runbook-hangs', { ...where(line), stoppedAfterSeconds: seconds });
    trouble.push({ ...hangs, line, note: NOTES.hangs, exitCode, isOfLab: false });
  }
  const isExplained = trouble.at(-1)?.note === NOTES.ended || mayFail(runbook, last);
  if (hasFailed && !isExplained)
    trouble.push(
      judgeFailure(runbook, { line: last, exitCode, said: ended.said }, { ...where(last), continued: false }),
    );
  return trouble;
}

const IN_CONTAINER = /(?:\bdocker\b|\$\{?\w*(?:DC|COMPOSE|DOCKER)\w*)[^|;&]*\s(?:exec|run)\s/i;
const REMOVES =
  /\bdocker\s+(?:(?:container|image|volume|network|secret|config|service|stack)\s+)?(?:rm|rmi|remove|stop|kill)\b/;
const NEVER_THERE =
  /no such (?:volume|container|image|network|secret|config|service)|not found|nothing found in stack/i;

function judgeFailure(
  runbook: PlannedRunbook,
  { line, exitCode, said = '', told = '', inside, command, ran }: Failure,
  where: CommandAt & Pick<FailedCommand, 'continued'>,
): Trouble {
  const own = command ?? [wholeCommand(runbook, line), ran ?? []].flat().join('\n');
  const limit = limitOfLab(exitCode, said, IN_CONTAINER.test(own) && !said.includes(`${runbook.path}: `));
  const [removes] = (NEVER_THERE.test(said) && REMOVES.exec(own)) || [];
  // Of a line of Python, reports may show nothing.
  const other = command ?? (where.command === '…' ? ran : undefined);
  const failed: FailedCommand = {
    ...where,
    exitCode,
    ...(inside && { inside }),
    ...(inside === undefined && other && { innerCommand: shortenLine(shownLines([other])[0]) }),
    ...(removes && { removes }),
  };
  const error = limit ? undefined : (reasonSaid(said, own) ?? reasonTold(told))?.replace(/\.$/, '');
  return {
    ...(limit?.(failed) ?? found('runbook-command-failed', { ...failed, error })),
    line,
    note: where.continued ? RUNBOOK_CONTINUED : NOTES.ended,
    exitCode,
    isOfLab: limit !== undefined,
  };
}

/** Whether the runbook came to its end. */
export const isComplete = (runbook: PlannedRunbook, { exitCode, traced }: Ended): boolean =>
  exitCode === 0 || traced.isComplete === true || (exitCode !== null && mayFail(runbook, traced.last ?? 1));

/**
 * For a runbook that did not come to its end: what it would have brought back is not there.
 * @param remark what else is known
 */
export function stoppedError(trouble: readonly Trouble[], remark?: string): DrillError {
  // What came before may be the reason.
  const [first] = trouble;
  const end = trouble.at(-1);
  // After a mistake, what the lab seems to lack may be its consequence: a function of a file that was not read.
  const isOfLab = first?.isOfLab === true;
  const texts = [...new Set([first?.text, end?.text, remark])].filter((one) => one !== undefined);
  const text = texts.join('; ');
  const findings = [...new Set([first, end])].filter((one) => one !== undefined);
  const hint = isOfLab
    ? `${adviceOf(first)} Then run the drill again. This result says nothing about the backup.`
    : 'Fix the cause of the first error, and run the drill again. The report shows the result of each line of the runbook.';
  return isOfLab
    ? new DrillError(text, { code: 'runbook-stopped', blame: 'lab', hint, findings })
    : finding(text, { code: 'runbook-stopped', hint, findings });
}
