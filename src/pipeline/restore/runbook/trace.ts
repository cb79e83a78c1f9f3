// What a runbook did, by its lines: how long each took, and which failed.
import { ScriptText } from './asked.ts';
import { type Blamed, explainEnd, findFailure } from './blame.ts';
import { type RanCommand, readCommands } from './commands.ts';
import { KEPT, type TraceEvent } from './events.ts';

export interface LineRun {
  /** In the runbook, from 1. */
  readonly line: number;
  readonly seconds: number;
  /** How often the script came to it. */
  readonly times: number;
}

/** Never show its texts as they are: they may have rows and passwords. */
export interface Failure {
  readonly line: number;
  /** Of the command, or the first other than 0 in a pipe. */
  readonly exitCode: number;
  /** What the command printed last, if anything. */
  readonly said?: string;
  /** What the script itself has said of it before it gave up. */
  readonly told?: string;
  /** The command, if it does not stand on that line. */
  readonly command?: string;
  /** The command as it ran, if its line has only a part of it, as in Python. */
  readonly ran?: string;
  /** The script that the runbook has started, if the command stands there: `migrate.sh, line 3`. */
  readonly inside?: string;
}

export interface Traced {
  readonly lines: readonly LineRun[];
  /** In the order in which they came. */
  readonly failures: readonly Failure[];
  /** The line that runs, or is why the runbook has ended. */
  readonly last: number | undefined;
  /** Set if its exit code is no error: it is the answer to a question on its last line, or that of its cleanup. */
  readonly isComplete?: true;
}

export interface Followed {
  /** Path of the runbook on the manager. */
  readonly script: string;
  readonly lines: readonly string[];
  /** When it ended or was stopped, in seconds since 1970. */
  readonly until: number;
  /** Null if it was stopped. */
  readonly exitCode: number | null;
  /** What the terminal has shown after the last event. */
  readonly said: string;
}

/** Commands. Behind `exec > >(tee log)`, what one prints comes a moment later. */
const LATE = 8;

export function readTrace(events: readonly TraceEvent[], followed: Followed): Traced {
  const { script, exitCode, until } = followed;
  const text = new ScriptText(followed.lines);
  const textOf = (source: string): ScriptText | undefined => (source === script ? text : undefined);
  const { commands, end } = readCommands(events, ({ source, line, command }) =>
    Boolean(textOf(source)?.continuesPipe(line, command)),
  );
  /** For each command, the line of the runbook itself that runs: it may have started another script. */
  const ownLines = new Map<RanCommand, number | undefined>();
  let own: number | undefined;
  for (const one of commands)
    ownLines.set(one, (own = one.source === script && one.line > 0 ? one.line : own));
  const afterEnd =
    events.flatMap(({ at, said }) => (end && at > end.at ? said : [])).join('') + followed.said;
  const isLate = followed.lines.some((line) => /\bexec\s.*>\s*>\(/.test(line));

  // Only bash tells its own commands.
  const isOfOther = events[0]?.kind === 'BEGAN';

  const toFailure = (
    { command, line, source, exitCode: code, ...blamed }: Blamed,
    index: number,
  ): Failure => {
    const later = commands.slice(index + 1, index + LATE).map((one) => one.said);
    // Outside of bash, a script may have last words of its own when it gives up.
    const late =
      (isLate || (!end && exitCode !== 0)) && index + LATE >= commands.length
        ? [...later, afterEnd]
        : isLate
          ? later
          : [];
    const said = (blamed.said + late.join('')).slice(-KEPT).trim();
    const isHere = source === script && line > 0;
    const name = source.split('/').at(-1);
    return {
      line: isHere ? line : (ownLines.get(command) ?? 1),
      exitCode: code,
      ...(said !== '' && { said }),
      ...(blamed.told.trim() !== '' && { told: blamed.told.trim() }),
      ...(!isHere && { command: command.text }),
      ...(isHere && isOfOther && { ran: command.text }),
      ...(source !== script && name && line > 0 && { inside: `${name}, line ${line}` }),
    };
  };

  const found = new Map<string, Failure>();
  for (const index of commands.keys()) {
    const blamed = findFailure(commands, index, textOf);
    if (!blamed) continue;
    // A loop may come to the same line again.
    if (!found.has(placeOf(blamed))) found.set(placeOf(blamed), toFailure(blamed, index));
  }
  const lines = timeLines(commands, script, end?.at ?? until);
  const status = end?.status ?? exitCode ?? 0;
  const newest = commands.at(-1);
  if (exitCode === null || exitCode === 0 || !newest)
    return { lines, failures: [...found.values()], last: own };
  const ending = status === 0 ? undefined : explainEnd(commands, status, textOf);
  // Outside of bash, the script may have ended by itself after its last program.
  if (ending && !end && newest.codes.every((code) => code === 0))
    return { lines, failures: [...found.values()], last: lineIn(followed) ?? own };
  if (!ending) return { lines, failures: [...found.values()], last: own, isComplete: true };
  const failure = found.get(placeOf(ending)) ?? toFailure(ending, commands.length - 1);
  found.delete(placeOf(ending));
  const told = ending.told.trim();
  return {
    lines,
    failures: [...found.values(), { ...failure, ...(told !== '' && { told }) }],
    last: failure.line,
  };
}

const placeOf = ({ source, line, command }: Blamed): string => `${source}:${line || command.text}`;

/** Returns the line that dash or Python names when it stops. */
function lineIn({ said, script }: Followed): number | undefined {
  const named = said
    .split(script)
    .slice(1)
    .map((after) => /^(?:: |", line |: line )(\d+)/.exec(after)?.[1]);
  const line = named.findLast((one) => one !== undefined);
  return line === undefined ? undefined : Number(line);
}

function timeLines(commands: readonly RanCommand[], script: string, until: number): LineRun[] {
  const own = commands.filter(({ source, line }) => source === script && line > 0);
  const all = new Map<number, LineRun>();
  for (const [index, { line, at }] of own.entries()) {
    const { seconds = 0, times = 0 } = all.get(line) ?? {};
    const taken = Math.max(0, (own[index + 1]?.at ?? until) - at);
    // Parts of a pipe, and commands behind each other on a line, are one time.
    all.set(line, { line, seconds: seconds + taken, times: times + Number(own[index - 1]?.line !== line) });
  }
  return [...all.values()].sort((a, b) => a.line - b.line);
}
