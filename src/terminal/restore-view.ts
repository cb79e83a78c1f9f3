// What a real restore prints: its plan, each step with the time that it took in the last drill, and how it has ended.
import { join } from 'node:path';
import type { CheckOnlyResult } from '../operations/restore/check-only.ts';
import type { Finished } from '../operations/restore/several/progress.ts';
import type { Outcome } from '../operations/restore/outcome/outcome.ts';
import { publishedTasks, SIGNS, type TimedStep } from '../operations/restore/outcome/report.ts';
import type { RestorePlan } from '../restorer/plan/plan.ts';
import type { Row } from '../restorer/plan/row.ts';
import { statusOf } from '../pipeline/report/check-status.ts';
import { formatDate } from '../sources/wording.ts';
import { formatSeconds, monotonic, roundToThousandths, utcNow } from '../support/clock.ts';
import { type DrillError, shownOutput } from '../support/errors.ts';
import { asReachedHere } from '../support/project.ts';
import { forTerminal } from '../support/redaction/left-out.ts';
import type { TraceSink } from '../support/trace.ts';
import { audienceOf, PERSON } from './audience.ts';
import { colourOfCheck, colourOfTone } from './check-colour.ts';
import { followSteps } from './command-outcome.ts';
import type { LastTimes } from './last-times.ts';
import { createPalette } from './palette.ts';
import { withoutDigests } from './redacted.ts';
import { wrapWords } from './wrap-words.ts';
import type { Drill } from '../drill/plan.ts';

/** Somebody reads a restore also through `tee` or `ssh`: only CI and `--redact` hide what programs say. */
const audience = () => audienceOf({ isTTY: true });

/** Commands are never wrapped. */
const print = (text: string): void =>
  console.log(wrapWords(withoutDigests(audience().show(asReachedHere(text))), process.stdout.columns));

export function printPlan({ request, sections }: RestorePlan): void {
  const { bold, green, yellow, red } = createPalette(process.stdout);
  const paint = { ok: green, note: yellow, stop: red };
  const printRow = ({ state, subject, detail, fix }: Row): void => {
    const label = state === 'stop' ? 'error' : state;
    print(`  ${paint[state](label.padEnd(5))}  ${subject}: ${detail}`);
    if (fix !== undefined) console.log(`         ${asReachedHere(fix)}`);
  };
  print(bold(`\nRestore plan for ${request.name}`));
  for (const { title, rows } of sections) {
    print(bold(`\n${title}`));
    rows.forEach(printRow);
  }
  print('');
}

export function printSkipped(name: string, { result, at }: Finished, reports: string): void {
  print(
    `skipped ${name}: ${SIGNS[result].word.toLowerCase()} (${formatDate(new Date(at))}). This run resumes an unfinished command`,
  );
  print(
    `  Its report in ${join(reports, 'restores')} lists what is left to do. To restore it again, run \`swarm-drill restore ${name} --set-aside\`.`,
  );
}

/** Returns all that the program of the error has printed, without the passwords that are known. */
export const outputInFull = (error: DrillError): string =>
  audience() === PERSON ? (error.output ?? '').split('\n').map(forTerminal).join('\n') : shownOutput(error);

export const showInFull = (text: string): string => audience().show(text);

const WORDS_OF_CHECK_ONLY = { restored: 'Passed', 'check-failed': 'A check failed', unproven: 'Not proven' };

export const printCheckOnly = (checked: CheckOnlyResult): void =>
  printVerdict(checked, WORDS_OF_CHECK_ONLY[checked.result]);

function printVerdict(
  { result, reason, error, checks, remarks }: Omit<Outcome, 'plan' | 'leftToDo'>,
  word: string,
): void {
  const colours = createPalette(process.stdout);
  const { bold, yellow } = colours;
  print('');
  const width = Math.max('unproven'.length, ...checks.map((check) => statusOf(check).length));
  for (const check of checks) {
    const paint = colourOfCheck(check, colours);
    print(`  ${paint(statusOf(check).padEnd(width))}  ${check.claim ?? check.name}: ${check.detail}`);
  }
  for (const remark of remarks) print(`  ${yellow('note'.padEnd(width))}  ${remark}`);
  const { tone } = SIGNS[result];
  print(`${checks.length > 0 ? '\n' : ''}${bold(colourOfTone(tone, colours)(word))}: ${reason}`);
  const said = error?.output
    ? [outputInFull(error)]
    : audience()
        .lastLines(reason)
        .map(({ of, lines }) => [`last lines of ${of}:`, ...lines].join('\n'));
  for (const text of said) console.log(text.replaceAll(/^/gm, '  | '));
}

export function printOutcome(outcome: Outcome): void {
  printVerdict(outcome, SIGNS[outcome.result].word);
  print(createPalette(process.stdout).bold('\nLeft to do'));
  for (const [index, { text, commands }] of (audience() === PERSON
    ? outcome.leftToDo
    : publishedTasks(outcome)
  ).entries()) {
    print(`  ${index + 1}. ${text}`);
    for (const command of commands) console.log(`       ${command}`);
  }
}

/** Prints the outermost steps as they begin and end, and keeps their times. */
export function followRestore(
  { name, plan: { inOwnWords = (text) => text } }: Pick<Drill, 'name' | 'plan'>,
  last: LastTimes | undefined,
): TraceSink & Disposable & { readonly steps: TimedStep[] } {
  const lines = followSteps(name, { last, audience: audience() });
  const running = new Map<number, Omit<TimedStep, 'seconds'> & { readonly began: number }>();
  const steps: TimedStep[] = [];
  return {
    ...lines,
    steps,
    stepStarted(id, parent, inFull, options) {
      // As the drill has called it, which ran in another folder.
      const step = inOwnWords(inFull);
      lines.stepStarted(id, parent, step, options);
      if (parent !== undefined || options.harness) return;
      const inDrill = last?.steps.get(step) ?? null;
      running.set(id, { name: step, startedAt: utcNow(), inDrill, began: monotonic() });
      if (inDrill !== null)
        console.error(`${name}:   ${step}: begun, ${formatSeconds(inDrill)} in the last drill`);
    },
    waiting(step, because) {
      // Outside of the steps there is only the restore's own housekeeping.
      if (step !== undefined) lines.waiting(step, because);
    },
    stepEnded(id, error) {
      lines.stepEnded(id, error);
      const ended = running.get(id);
      if (!ended) return;
      const { began, ...step } = ended;
      steps.push({ ...step, seconds: roundToThousandths(monotonic() - began) });
    },
  };
}
