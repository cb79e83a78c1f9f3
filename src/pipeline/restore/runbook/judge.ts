// Says what went wrong in a runbook, line by line, and whether that is its own fault or one of the lab.
import { RUNBOOK_CONTINUED } from '../../../model/runbook.ts';
import { formatSeconds } from '../../../support/clock.ts';
import { DrillError, finding } from '../../../support/errors.ts';
import { yamlLine } from '../../../support/yaml.ts';
import type { PlannedRunbook } from './plan.ts';
import { limitOfLab } from './limits.ts';
import type { Ended } from './run.ts';
import { reasonSaid, reasonTold } from './said.ts';
import { quoteLine, shownLines, shownRunbook } from './shown-line.ts';
import type { Failure } from './trace.ts';
import { ScriptText } from './asked.ts';

export interface Trouble {
  readonly line: number;
  /** `restore.sh, line 12: …`, one sentence. */
  readonly text: string;
  /** For the line itself. */
  readonly note: string;
  readonly exitCode: number | null;
  /** Whether it says nothing about the runbook: the lab can't do what the line wants. */
  readonly isOfLab: boolean;
  /** Set if `isOfLab`. */
  readonly advice?: string;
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
  const where = (line: number): string =>
    (hasFile ? `${runbook.name}, line ${line}: ` : '') + quoteLine(shown[line - 1]);
  const known = traced.failures.filter(({ line }) => !mayFail(runbook, line));
  const last = traced.last ?? 1;
  const hasFailed = exitCode !== null && exitCode !== 0 && !traced.isComplete;
  const found = known.map((failure, index): Trouble => {
    const isEnd = hasFailed && index === known.length - 1 && failure.line === last;
    const note = isEnd ? 'the runbook ended here' : RUNBOOK_CONTINUED;
    return {
      ...describe(
        runbook,
        failure,
        where(failure.line),
        isEnd ? '' : '. The runbook continued after this error',
      ),
      note,
    };
  });
  if (stopped === 'asks') {
    const note = 'it waits for input';
    const text = `${where(last)} waits for input: add the answer to the list \`runbook.answers\` in the drill file`;
    found.push({ line: last, text, note, exitCode, isOfLab: false });
  }
  if (stopped === 'hangs') {
    const note = 'it did not end';
    const line = textOf(runbook).waitingFor(last);
    const text = `${where(line)} did not end: it made no more progress, so the runbook was stopped after ${formatSeconds(seconds)}`;
    found.push({ line, text, note, exitCode, isOfLab: false });
  }
  const isExplained = found.at(-1)?.note === 'the runbook ended here' || mayFail(runbook, last);
  if (hasFailed && !isExplained)
    found.push({
      ...describe(runbook, { line: last, exitCode, said: ended.said }, where(last), ''),
      note: 'the runbook ended here',
    });
  return found;
}

const IN_CONTAINER = /(?:\bdocker\b|\$\{?\w*(?:DC|COMPOSE|DOCKER)\w*)[^|;&]*\s(?:exec|run)\s/i;
const REMOVES =
  /\bdocker\s+(?:(?:container|image|volume|network|secret|config|service|stack)\s+)?(?:rm|rmi|remove|stop|kill)\b/;
const NEVER_THERE =
  /no such (?:volume|container|image|network|secret|config|service)|not found|nothing found in stack/i;

/** @param where its line, for people @param more what the script did then */
function describe(
  runbook: PlannedRunbook,
  { line, exitCode, said = '', told = '', inside, command, ran }: Failure,
  where: string,
  more: string,
): Omit<Trouble, 'note'> {
  const own = command ?? [wholeCommand(runbook, line), ran ?? []].flat().join('\n');
  const limit = limitOfLab(exitCode, said, IN_CONTAINER.test(own) && !said.includes(`${runbook.path}: `));
  const reason = limit?.reason ?? reasonSaid(said, own) ?? reasonTold(told);
  const [removes] = (NEVER_THERE.test(said) && REMOVES.exec(own)) || [];
  const advice =
    removes &&
    `. On a new machine, there is nothing to remove or stop. To ignore this error, add \`${yamlLine({ 'may-fail': [removes] })}\` to \`runbook\``;
  // Of a line of Python, reports may show nothing.
  const other = command ?? (where.endsWith(quoteLine('…')) ? ran : undefined);
  const place = inside ?? (other && quoteLine(shownLines([other])[0]));
  const text = `${where} exited with code ${exitCode}${place ? ` (${place})` : ''}${reason === undefined ? '' : `: ${reason.replace(/\.$/, '')}`}${more}${advice ?? ''}`;
  return { line, text, exitCode, isOfLab: limit !== undefined, ...(limit && { advice: limit.advice }) };
}

/** Whether the runbook came to its end. */
export const isComplete = (runbook: PlannedRunbook, { exitCode, traced }: Ended): boolean =>
  exitCode === 0 || traced.isComplete === true || (exitCode !== null && mayFail(runbook, traced.last ?? 1));

/** Something was not ready yet, such as a database server that was still starting. */
export const WORKS_AGAIN =
  'the drill ran the runbook a second time, and then no line failed, so the runbook probably has to wait for something before this line';

/**
 * For a runbook that did not come to its end: what it would have brought back is not there.
 * @param remark what else is known
 */
export function stoppedError(trouble: readonly Trouble[], remark?: string): DrillError {
  // What came before may be the reason.
  const [first] = trouble;
  const end = trouble.at(-1);
  // After a mistake, what the lab seems to lack may be its consequence: a function of a file that was not read.
  const isOfLab = first?.advice !== undefined;
  const texts = [...new Set([first?.text, end?.text, remark])].filter((one) => one !== undefined);
  const text = texts.join('; ');
  const hint = isOfLab
    ? `${first.advice} Then run the drill again. This result says nothing about the backup.`
    : 'Fix the cause of the first error, and run the drill again. The report shows the result of each line of the runbook.';
  return isOfLab
    ? new DrillError(text, { code: 'runbook-stopped', blame: 'lab', hint })
    : finding(text, { code: 'runbook-stopped', hint });
}
