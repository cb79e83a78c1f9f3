// Runs the command that a command line names, and ends the process with its exit code: for the program, and for the file that `swarm bundle` writes.
import { Command } from 'commander';
import { usage } from '../support/errors.ts';
import { removePrivateFolders } from '../support/private-folder.ts';
import { readVersion } from '../support/version.ts';
import { reportError } from '../terminal/exit-codes.ts';
import { timeoutScale } from '../support/timeout-scale.ts';

/** By name. Only the module of the command that is used is loaded: a monitor that calls `status` must not wait for what runs drills. */
export type Commands = Readonly<Record<string, () => Promise<Command>>>;

/** A command's line in the help of the program. */
interface Listing {
  /** What follows its name, e.g. `[options] <drill>`. */
  readonly usage?: string;
  readonly description: string;
}

/** By name. A command without a listing is loaded to be listed. */
export type Listings = Readonly<Record<string, Listing>>;

/** By heading, the names of commands, in the order of the help. */
export type Groups = Readonly<Record<string, readonly string[]>>;

interface ProgramParts {
  readonly description: string;
  /** Printed after the usage, if the command or a top-level option is unknown. */
  readonly afterUsage?: string;
  readonly examples?: string;
  readonly commands: Commands;
  readonly listings?: Listings;
  readonly groups?: Groups;
  /** Changes help and usage errors before they are printed. */
  readonly reword?: (text: string) => string;
  /** Is called after an error was printed, unless it was only a request for help. */
  readonly onError?: (args: readonly string[], error: unknown, exitCode: number) => Promise<void>;
}

/** Does not return. */
export async function runCommandLine(args: readonly string[], parts: ProgramParts): Promise<never> {
  // A reader that is gone must not end a run before its cleanup: Ctrl-C also ends the `tee` that the output goes through.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  try {
    const program = await createProgram(args, parts);
    await program.parseAsync(args, { from: 'user' });
  } catch (error) {
    const exitCode = reportError(error);
    process.exitCode = exitCode;
    if (exitCode !== 0) await parts.onError?.(args, error, exitCode);
  }
  await removePrivateFolders();
  // A pipe takes 64 kB at a time, and `--json` may print more.
  for (const stream of [process.stdout, process.stderr])
    await new Promise<void>((done) => stream.write('', () => done()));
  process.exit();
}

async function createProgram(args: readonly string[], parts: ProgramParts): Promise<Command> {
  const { description, examples = '', afterUsage, reword = (text: string): string => text } = parts;
  const loaded = await loadCommands(args, parts);
  const root = new Command('swarm-drill')
    .description(description)
    .version(readVersion())
    .addHelpText('after', examples)
    .enablePositionalOptions()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => process.stdout.write(reword(text)),
      writeErr: (text) => process.stderr.write(reword(text)),
    })
    .hook('preAction', (_root, command) => requireNotEmpty(command))
    // A wait that met an invalid setting would take it for an answer.
    .hook('preAction', () => void timeoutScale());
  // A command without a description is for other programs.
  for (const command of inGroups(loaded, parts.groups))
    root.addCommand(command, { hidden: command.description() === '' });
  // Commander adds `help` itself.
  const lastGroup = Object.keys(parts.groups ?? {}).at(-1);
  if (lastGroup !== undefined) root.commandsGroup(lastGroup).helpCommand(true);
  configure(root);
  if (afterUsage !== undefined) root.showHelpAfterError(`${usageHint(root)}\n${afterUsage}`);
  return root;
}

/** Returns the command that `args` begin with. Without one it returns all, to list them, and loads those that are named, as in `help run`. */
async function loadCommands(
  args: readonly string[],
  { commands, listings = {} }: ProgramParts,
): Promise<Command[]> {
  const [first = ''] = args;
  if (first === '--version') return [];
  const used = Object.hasOwn(commands, first) ? commands[first] : undefined;
  if (used) return [await used()];
  return Promise.all(
    Object.entries(commands).map(async ([name, load]) => {
      const listing = listings[name];
      return listing && !args.includes(name) ? onlyListed(name, listing) : load();
    }),
  );
}

/** Gives each command its heading, and sorts them. Those without one come last. */
function inGroups(commands: readonly Command[], groups: Groups = {}): Command[] {
  const grouped = Object.entries(groups).flatMap(([heading, names]) =>
    names.flatMap((name) => commands.find((one) => one.name() === name)?.helpGroup(heading) ?? []),
  );
  return [...new Set([...grouped, ...commands])];
}

/** Returns a command that can only be listed. `[options]` is printed like an optional argument, so it is declared as one. */
function onlyListed(name: string, listing: Listing): Command {
  const command = new Command(name).description(listing.description);
  return listing.usage === undefined ? command : command.arguments(listing.usage);
}

/** Makes a command and its subcommands throw usage errors, with a hint about what is valid. */
function configure(command: Command): void {
  command.showHelpAfterError(usageHint(command));
  for (const subcommand of command.commands) configure(subcommand.copyInheritedSettings(command));
}

/** Returns what is valid, to print after a usage error. */
function usageHint(command: Command): string {
  const described = command.commands.filter((subcommand) => subcommand.description() !== '');
  const names = described.map((subcommand) => subcommand.name());
  const flags = command.options.map((option) => option.long).filter((flag) => flag !== undefined);
  return [
    `usage: ${[...pathOf(command), command.usage()].join(' ')}`,
    ...command.registeredArguments.flatMap((argument) =>
      argument.required && argument.description !== '' ? `${argument.name()}: ${argument.description}` : [],
    ),
    ...(names.length > 0 ? [`expected a command: ${names.join(', ')}`] : []),
    ...(flags.length > 0 ? [`options: ${flags.join(', ')}`] : []),
  ].join('\n');
}

/** Returns e.g. `swarm-drill ci init`, word by word. */
function pathOf(command: Command): string[] {
  return [...(command.parent ? pathOf(command.parent) : []), command.name()];
}

/** An empty value is mostly a variable of a script that was not set, and an empty path would be the current directory. @throws DrillError `usage` */
function requireNotEmpty(command: Command): void {
  const isEmpty = (name: string): boolean =>
    command.getOptionValueSource(name) === 'cli' && command.getOptionValue(name) === '';
  const option = command.options.find((one) => isEmpty(one.attributeName()));
  const argument = command.registeredArguments.find((_, index) => command.args[index] === '');
  const name = option?.flags ?? (argument && `<${argument.name()}>`);
  if (name === undefined) return;
  throw usage(
    `${pathOf(command).slice(1).join(' ')}: expected a value for ${name}, got an empty string`,
    'Pass a value. If you passed a shell variable, check that the variable is set.',
  );
}
