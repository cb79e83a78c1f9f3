// Every command of the program with its arguments and flags.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './program.ts';

/** A command of Commander, as far as it is read here. */
interface Command {
  readonly parent: Command | null;
  readonly commands: readonly Command[];
  readonly registeredArguments: readonly {
    readonly required: boolean;
    readonly variadic: boolean;
    name(): string;
  }[];
  readonly options: readonly { readonly long?: string; readonly mandatory: boolean }[];
  name(): string;
  helpInformation(): string;
}

const isCommand = (value: unknown): value is Command =>
  typeof value === 'object' && value !== null && 'registeredArguments' in value;

export interface CommandShape {
  /** E.g. `<run>`, `[drill...]`. */
  readonly arguments: readonly string[];
  /** As the help lists them, e.g. `--tag <tag>`. */
  readonly flags: readonly string[];
  /** Those that must be given. */
  readonly mandatory: readonly string[];
}

/** Returns the commands by their words, e.g. `swarm backup`. */
export async function readCommands(): Promise<Record<string, CommandShape>> {
  const found: unknown[] = [];
  for (const file of globSync(join(ROOT, 'src/cli/commands/**/*.ts')))
    found.push(...Object.values((await import(file)) as object));
  const shapes: Record<string, CommandShape> = {};
  // Only now does each command know whether it is below another one.
  for (const command of found)
    if (isCommand(command) && !command.parent) addShapes(command, command.name(), shapes);
  return shapes;
}

function addShapes(command: Command, words: string, shapes: Record<string, CommandShape>): void {
  shapes[words] = {
    arguments: command.registeredArguments.map((argument) => {
      const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
      return argument.required ? `<${name}>` : `[${name}]`;
    }),
    flags: [...command.helpInformation().matchAll(/^ +(--[\w-]+(?: <[^>]+>)?)/gm)].map(
      ([, flag = '']) => flag,
    ),
    mandatory: command.options.filter(({ mandatory }) => mandatory).map(({ long }) => long ?? ''),
  };
  for (const below of command.commands) addShapes(below, `${words} ${below.name()}`, shapes);
}
