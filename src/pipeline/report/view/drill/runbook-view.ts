// The commands of the restore as an operator types them, in the order in which they began, each with the time it took.
import { endTime } from '../../measure/critical-path.ts';
import type { Report, Step } from '../../schema.ts';
import { formatTime, pluralize } from '../format.ts';

/** In seconds. Commands that overlap for less are one after the other. */
const OVERLAP = 0.01;

/** Returns null if no step of the restore has a command. */
export function buildRunbook({
  steps,
  marks,
  stored,
  job,
}: Pick<Report, 'steps' | 'marks' | 'stored' | 'job'>) {
  const commands = steps
    .filter(({ phase, harness }) => phase === 'restore' && !harness)
    .flatMap((step) => collectCommands(step, [], job ? 'outermost' : 'all'))
    .sort((a, b) => a.step.offset - b.step.offset);
  if (commands.length === 0) return null;
  return {
    count: pluralize(commands.length, 'command'),
    rows: commands.map(({ step, within, command }, index) => ({
      ...command,
      on: (stored ?? job)?.isProject ? 'the machine' : command.on,
      number: index + 1,
      purpose: [...within, step.name].join(' › '),
      at: marks.disaster === null ? '' : formatTime(Math.max(0, step.offset - marks.disaster)),
      seconds: formatTime(step.seconds),
      overlaps: commands.slice(0, index).some((other) => endTime(other.step) - step.offset > OVERLAP),
      error: step.error,
    })),
  };
}

interface Command {
  readonly step: Step;
  readonly command: NonNullable<Step['command']>;
  /** Names of the steps around it, outermost first. */
  readonly within: readonly string[];
}

/** @param which `outermost`: the command of a step stands for all its parts, as in a backup job drill */
function collectCommands(step: Step, within: readonly string[], which: 'all' | 'outermost'): Command[] {
  const own = step.command ? [{ step, within, command: step.command }] : [];
  if (step.command && which === 'outermost') return own;
  return [...own, ...step.parts.flatMap((part) => collectCommands(part, [...within, step.name], which))];
}
