// Which commands of a runbook have failed without the script asking for it, and which one is why it has ended.
import { type ScriptText, tellsWithCode } from './asked.ts';
import type { RanCommand } from './commands.ts';
import { reasonSaid } from './said.ts';
import { KEPT } from './events.ts';

export interface Blamed {
  readonly command: RanCommand;
  readonly line: number;
  readonly source: string;
  readonly exitCode: number;
  /** What the command printed, and what the script then said of it. */
  readonly said: string;
  readonly told: string;
}

/** Returns the text of a script; undefined for one that the runbook starts. */
export type TextOf = (source: string) => ScriptText | undefined;

/** A program whose output nobody reads any longer ends with it: `yes | head`. */
const NO_READER = 141;

const LEAVES = /^(?:exit|return)\b/;
/** What only tells people, or notes a value. */
const TALKS =
  /^(?:(?:echo|printf|logger|date|tput|exit|return|local|shift)\b|cat\b.*<<|tee\s+-a|\w+=(?!.*(?:\$\(|`)))/;
const TESTS = /^(?:\[|\(\(|(?:test|case)\s)/;
/** A function that ends the script with a message, whatever else it does. */
const DIES = /^\w*(?:die|fail|fatal|error|err|abort|give_up|bail|panic|usage|help|cleanup)\w*(?:\s|$)/i;

const hasFailed = ({ code, one }: { readonly code: number; readonly one: RanCommand }): boolean =>
  code !== 0 && code !== NO_READER && !tellsWithCode(one.text, code);

/** Returns what is wrong with the command, unless the script expects it. */
export function findFailure(
  commands: readonly RanCommand[],
  index: number,
  textOf: TextOf,
): Blamed | undefined {
  const command = commands[index] as RanCommand;
  const { failed, codes, callers } = command;
  if (!failed && codes.every((code) => code === 0)) return undefined;
  const said = saidBy(commands, index);
  const { line, source } = failed ?? command;
  const isOwn = line === command.line;
  // Also of the function or subshell that it has ended.
  if (
    [command, failed ?? command].some((one) =>
      textOf(one.source)?.isRead(one.line, codes.at(-1) === 0 && !failed),
    )
  )
    return undefined;
  const parts = partsOf(command);
  const part = parts.find(hasFailed);
  const blamed = (exitCode: number, at = (part ?? parts[0])?.one ?? command): Blamed => ({
    command,
    exitCode,
    said,
    told: '',
    ...(isOwn || codes.at(-1) !== 0 ? { line: at.line, source: at.source } : { line, source }),
  });
  if (failed) {
    if (LEAVES.test(command.text)) return explainLeaving(commands, index, failed.status);
    const isExpected =
      codes.length > 1 ? !part : tellsWithCode(command.text, failed.status) || failed.status === NO_READER;
    return isExpected ? undefined : blamed(failed.status);
  }
  // bash says nothing of the first parts of a pipe, and of what stands before `&&`.
  if (!part || [command, ...callers].some((one) => textOf(one.source)?.isAsked(one.line))) return undefined;
  const whole = textOf(command.source)?.whole(command.line).text;
  const isSeen = reasonSaid(said, parts.map(({ one }) => one.text).join(' ')) !== undefined;
  const isBeforeAnd = [command, ...callers].some((one) =>
    textOf(one.source)?.whole(one.line).text.includes('&&'),
  );
  if (isBeforeAnd) return isSeen && whole !== undefined ? blamed(part.code) : undefined;
  if (codes.length < 2 || codes.at(-1) !== 0) return undefined;
  return isSeen || (whole !== undefined && !command.endsSubshell) ? blamed(part.code) : undefined;
}

/** The parts of a pipe print at the same time, and so do the scripts and subshells that it starts. */
function saidBy(commands: readonly RanCommand[], index: number): string {
  const command = commands[index] as RanCommand;
  const first = commands.lastIndexOf(partsOf(command)[0]?.one ?? command, index);
  let end = index + 1;
  while (
    command.codes.length > 1 &&
    commands[end] &&
    commands[end]?.process !== command.process &&
    end < index + LONGEST_PIPE
  )
    end++;
  return commands
    .slice(first, end)
    .map(({ said }) => said)
    .join('')
    .slice(-KEPT);
}

/** In commands. */
const LONGEST_PIPE = 200;

/** Returns the commands of the pipe that this one ends. A part in braces or a loop has none of its own: the nearest stands for it. */
function partsOf(last: RanCommand): { readonly code: number; readonly one: RanCommand }[] {
  const parts = [last];
  for (let one = last.before; one && parts.length < last.codes.length; one = one.before) {
    const [next = last] = parts;
    if (one.depth !== last.depth || next.line - one.line > 1 || next.line < one.line) break;
    parts.unshift(one);
  }
  return last.codes.map((code, index) => ({
    code,
    one: parts.at(index - last.codes.length) ?? parts[0] ?? last,
  }));
}

/** Returns why the script has ended with an error; undefined if that is only the answer to a question on its last line. */
export function explainEnd(
  commands: readonly RanCommand[],
  exitCode: number,
  textOf: TextOf,
): Blamed | undefined {
  const last = withoutArguments(commands.at(-1) as RanCommand);
  const index = commands.lastIndexOf(last);
  if (LEAVES.test(last.text)) return explainLeaving(commands, index, exitCode);
  const frames = [...last.callers, last];
  const isAtEnd = frames.every((one, depth) => textOf(one.source)?.isLast(one.line, depth > 0));
  const parts = partsOf(last);
  const isQuestion =
    tellsWithCode(last.text, exitCode) &&
    parts.every(({ code, one }) => code === 0 || tellsWithCode(one.text, code));
  if (isQuestion && isAtEnd) return undefined;
  const { line, source } = (parts.find(hasFailed) ?? parts[0])?.one ?? last;
  return { command: last, line, source, exitCode, said: saidBy(commands, index), told: '' };
}

/** A `$(…)` begins after the command that has it. Returns that command if it is the one that failed. */
function withoutArguments(newest: RanCommand): RanCommand {
  let one: RanCommand | undefined = newest;
  while (one?.process === newest.process) one = one.before;
  return one?.failed && !newest.failed ? one : newest;
}

/** For `exit 1` and `return 1`: blames the command that failed before, else the line that called `die`, else that of `exit`. */
function explainLeaving(commands: readonly RanCommand[], index: number, exitCode: number): Blamed {
  const leaves = commands[index] as RanCommand;
  const dies = leaves.callers.find(({ text }) => DIES.test(text));
  let told = '';
  let cause: RanCommand | undefined;
  for (let at = index; at >= 0 && !cause; at--) {
    const one = commands[at] as RanCommand;
    const readsCode = [one, one.before].some((near) => /\$\?|PIPESTATUS/.test(near?.text ?? ''));
    const isInDie = dies !== undefined && one.callers.includes(dies);
    if (isInDie || one.isCall || TALKS.test(one.text) || (TESTS.test(one.text) && readsCode))
      told = one.said + told;
    else cause = one;
  }
  const [code] =
    (cause && partsOf(cause).filter((part) => part.code !== 0 && !TESTS.test(part.one.text))) ?? [];
  if (cause && code) {
    const { line, source } = code.one;
    return {
      command: cause,
      line,
      source,
      exitCode: code.code,
      said: saidBy(commands, commands.lastIndexOf(cause, index)),
      told,
    };
  }
  const caller =
    dies ?? leaves.callers.find((call) => cause !== undefined && !cause.callers.includes(call)) ?? leaves;
  return { command: leaves, line: caller.line, source: caller.source, exitCode, said: '', told };
}
