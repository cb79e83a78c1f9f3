// The recovery of a backup job drill as numbered steps for real machines. Its page and the recovery plan show the same.
import type { Report, Step } from '../../schema.ts';

export interface ProcedureStep {
  readonly number: number;
  readonly note: string;
  /** Empty if there is nothing to type. */
  readonly line: string;
}

export interface Procedure {
  /** The machine on which everything is typed. */
  readonly on: string;
  readonly steps: readonly ProcedureStep[];
  /** What each shell variable stands for. */
  readonly variables: Readonly<Record<string, string>>;
}

/** Returns undefined if the report has no command for real machines. */
export function findProcedure({ steps }: Pick<Report, 'steps'>): Procedure | undefined {
  const typed = steps
    .filter(({ phase, harness }) => ['restore', 'first-response', 'verify'].includes(phase) && !harness)
    .flatMap(outermost)
    .filter(({ phase, command }) => phase === 'restore' || command.variables)
    .sort((a, b) => a.offset - b.offset);
  const real = typed.flatMap(({ command }) => (command.variables ? command : []));
  if (!real[0]) return undefined;
  return {
    on: real[0].on,
    steps: typed.map(({ name, parts, command: { on, note, line } }, index) => ({
      number: index + 1,
      note:
        (note ?? `The drill's own code does this on ${on} of its lab (${name}). Adapt it to your machines.`) +
        (parts.some(restartsEngine) ? ` In the drill, this step needed \`${RESTART}\`.` : ''),
      line,
    })),
    variables: Object.assign({}, ...real.map(({ variables }) => variables)) as Procedure['variables'],
  };
}

const RESTART = 'systemctl restart docker';

/** Only some runs need it, and the commands that released reports have for a lost quorum lack it. */
const restartsEngine = ({ command, parts }: Step): boolean =>
  command?.line === RESTART || parts.some(restartsEngine);

/** The command of a step stands for all its parts. */
const outermost = (step: Step): (Step & { readonly command: NonNullable<Step['command']> })[] =>
  step.command ? [{ ...step, command: step.command }] : step.parts.flatMap(outermost);

/** Returns the lines that set the variables, with those values that are known. */
export function formatVariables(
  variables: Procedure['variables'],
  values: Readonly<Record<string, string>> = {},
): string {
  const lines = Object.entries(variables).map(([name, about]) => ({
    assignment: `${name}=${values[name] ?? "''"}`,
    about: about.replaceAll(/\s+/g, ' '),
  }));
  const width = Math.max(...lines.map(({ assignment }) => assignment.length));
  return lines.map(({ assignment, about }) => `${assignment.padEnd(width)}  # ${about}`).join('\n');
}

export function buildProcedure(report: Report) {
  const found = findProcedure(report);
  return found && { ...found, variables: formatVariables(found.variables) };
}
