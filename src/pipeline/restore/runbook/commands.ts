// The commands that a runbook has run, with what each printed and how it ended. bash tells that only when the next one begins.
import { KEPT, type TraceEvent } from './events.ts';

export interface RanCommand extends Pick<TraceEvent, 'at' | 'process' | 'line' | 'depth' | 'source'> {
  /** Its beginning. Never show it as it is. */
  readonly text: string;
  /** The calls of the functions that it is in, the outermost first. */
  readonly callers: readonly RanCommand[];
  /** The command before it in its shell. */
  readonly before: RanCommand | undefined;
  /** Whether it calls a function, whose commands follow. */
  isCall: boolean;
  said: string;
  /** One for each part of the pipe that it ends. */
  codes: readonly number[];
  /** Set if it has failed and the script has not asked for that. It may also be the function or subshell that it has ended. */
  failed?: Pick<TraceEvent, 'line' | 'status' | 'source'>;
  /** Whether it is the last one of a subshell. */
  endsSubshell?: boolean;
}

export interface Ran {
  readonly commands: readonly RanCommand[];
  /** When the script was at its end, before its own cleanup, and with which exit code. Undefined if it was stopped, or is no bash. */
  readonly end: Pick<TraceEvent, 'at' | 'status'> | undefined;
}

interface Shell {
  last: RanCommand | undefined;
  /** As its last event had them, and how many commands have begun since they were new. */
  codes: string;
  since: number;
  /** Only its cleanup runs from then on. */
  hasEnded: boolean;
}

/** @param continuesPipe whether the script has a `|` before this command */
export function readCommands(
  events: readonly TraceEvent[],
  continuesPipe: (event: TraceEvent) => boolean,
): Ran {
  const commands: RanCommand[] = [];
  const shells = new Map<string, Shell>();
  const ofTraps = findThoseOfTraps(events);
  const [first] = events;
  const main = first?.kind === 'BEGAN' ? undefined : first?.parent || first?.process;

  /** A pipe that has ended stays in PIPESTATUS while the parts of the next one begin. */
  const noteCodes = (shell: Shell, event: TraceEvent): void => {
    const { codes } = event;
    const isOld =
      codes.length > 1 &&
      codes.join() === shell.codes &&
      (shell.since < codes.length || continuesPipe(event));
    if (isOld || !shell.last) return;
    Object.assign(shell, { codes: codes.join(), since: 0 });
    if (shell.last.codes.length < 2 && !shell.last.isCall) shell.last.codes = codes;
  };

  /** What the terminal shows is of the newest command; after a `$(…)`, of the command that has it. */
  let speaker: RanCommand | undefined;
  for (const event of events) {
    const { kind, process, at, line, depth, source, status } = event;
    const newest = commands.at(-1);
    if (speaker) speaker.said = (speaker.said + event.said).slice(-KEPT);
    if (ofTraps.has(event)) continue;
    const parent = shells.get(event.parent);
    const isNew = !shells.has(process);
    const shell = shells.get(process) ?? { last: undefined, codes: '', since: 0, hasEnded: false, ...parent };
    shells.set(process, shell);
    if (shell.hasEnded) continue;
    const { last } = shell;
    const isEntry = kind === 'DEBUG' && last !== undefined && depth > last.depth;
    if (isEntry) last.isCall = true;
    // A subshell begins without an event in its parent.
    if (!isNew) noteCodes(shell, event);
    else if (parent && event.codes.length > 1) noteCodes(parent, event);
    if (isNew) Object.assign(shell, { codes: event.codes.join(), since: 0 });

    if (kind === 'EXIT' && process === main) return { commands, end: { at, status } };
    if (kind === 'EXIT') {
      shell.hasEnded = true;
      if (last?.process === process && event.parent !== '') last.endsSubshell = true;
      if (parent?.last && speaker?.process === process) speaker = parent.last;
    } else if (kind === 'ERR') {
      const failed = newest && isWhyItFailed(newest, last, event) ? newest : last;
      if (failed) failed.failed ??= failed.process === process ? event : { ...failed, status };
    } else if (kind === 'FAILED' && last) {
      last.failed = event;
      // The next part of its pipe has begun meanwhile.
      const since = commands.slice(commands.lastIndexOf(last));
      last.said = since
        .map(({ said }) => said)
        .join('')
        .slice(-KEPT);
    }
    // bash also says when it enters a function.
    else if (kind === 'BEGAN' || (kind === 'DEBUG' && !(isEntry && event.command === last.text))) {
      const above = last ? [...last.callers, last] : [];
      const callers = above.filter((one) => one.depth < depth);
      shell.last = {
        at,
        process,
        line,
        depth,
        source,
        callers,
        text: event.command,
        before: last,
        isCall: false,
        said: '',
        codes: [],
      };
      shell.since++;
      commands.push((speaker = shell.last));
    }
  }
  return { commands, end: undefined };
}

/** Whether the command of another process has ended the subshell or script whose failure this event tells. @param last of that event's shell */
function isWhyItFailed(
  command: RanCommand,
  last: RanCommand | undefined,
  { process, command: text }: TraceEvent,
): boolean {
  if (command.process === process) return false;
  let first = command;
  while (first.before && first.before.process !== process) first = first.before;
  const isOfScript = first.before === undefined && last !== undefined;
  if (isOfScript) return command.codes.some((code) => code !== 0) || command.text.startsWith('exit');
  // Not a job in the background, and not what has only given a command its arguments.
  return (last === undefined || first.before === last) && (text !== last?.text || /^\w+=/.test(text));
}

/** What writes that a command has failed, or that something ends, is a command, too, and is traced before it. */
function findThoseOfTraps(events: readonly TraceEvent[]): ReadonlySet<TraceEvent> {
  const found = new Set<TraceEvent>();
  const last = new Map<string, TraceEvent>();
  for (const event of events) {
    const before = last.get(event.process);
    if (['ERR', 'RETURN', 'EXIT'].includes(event.kind) && before?.kind === 'DEBUG') found.add(before);
    last.set(event.process, event);
  }
  return found;
}
