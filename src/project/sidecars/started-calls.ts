// Follows a container from its command through the scripts and crontabs that it starts, as far as they can be read.
import { posix } from 'node:path';
import type { CompoundList, SyntaxNode } from 'unbash';
import { commandLine } from '../../support/program/shell.ts';
import type { Call, CallOptions } from '../../support/shell/call.ts';
import { listCalls } from '../../support/shell/calls.ts';
import { scriptWordIn } from '../../support/shell/started.ts';
import { enclosing } from '../../support/shell/script.ts';
import { BACKUP_TOOLS } from '../compose/roles.ts';
import { isWithin } from '../mounts/project.ts';
import { type Container, listDirectory, readFile } from './container.ts';
import {
  CRON_DAEMONS,
  CRON_PATHS,
  hasSchedule,
  isCronPath,
  listCommands,
  PERIODIC,
  toScript,
} from './crontab.ts';

export interface StartedCall extends Call {
  /** Whether cron runs it, or a loop that sleeps. */
  readonly isScheduled: boolean;
  /** Whether it may depend on a condition. */
  readonly isConditional: boolean;
  /** How many texts lead to it. */
  readonly depth: number;
}

/** What a text inherits from whatever starts it. */
type Origin = Pick<StartedCall, 'folder' | 'within' | 'isScheduled' | 'isConditional' | 'depth'>;

type TraceOptions = Pick<CallOptions, 'asRun'>;

/** These run a command that begins at one of their arguments. */
const RUNNERS =
  /^(?:flock|gosu|su-exec|setpriv|runuser|chronic|tini|dumb-init|busybox|go-cron|docker(?:-compose)?|ssh|xargs|wait-for.*|.*entrypoint.*)$/;
/** These start programs that only the image names. */
const SUPERVISORS = /^(?:supervisord|init|my_init|runsvdir|s6-svscan)$/;
const ON_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];
/** A script that calls itself with a longer argument each time would never end. */
const DEEPEST = 8;
const MOST_CALLS = 20_000;
const MENTIONS_TOOL = new RegExp(BACKUP_TOOLS);
const OTHER_LANGUAGE = /^#!(?!.*sh\b)/;

/** @param isApplication whether the program of its image, if that is unknown, is something other than cron */
export const listStartedCalls = (
  container: Container,
  isApplication: boolean,
  options: TraceOptions = {},
): StartedCall[] => trace(container, isApplication, options).calls;

/** Returns the commands of the entries in its crontabs, and the paths of the scripts in directories such as /etc/cron.daily. */
export const listCronCommands = (container: Container): string[] => [...trace(container, false).entries];

function trace(container: Container, isApplication: boolean, options: TraceOptions = {}): Tracer {
  const tracer = new Tracer(container, options);
  const { command, workingDirectory: folder, files } = container;
  const start = { folder, isScheduled: false, isConditional: false, depth: 0 };
  tracer.follow(command, start);
  const isOfImage = /^\s*(?:'?-|$)/.test(command);
  // A mount may replace the entrypoint of the image.
  for (const { target } of isOfImage ? files : [])
    if (/^(?:\/usr\/local\/bin)?\/(?:docker-)?entrypoint(?:\.sh)?$/.test(target))
      tracer.follow(target, start);
  const mayStartCron =
    isOfImage ||
    tracer.calls.some(
      ({ program, included }) =>
        SUPERVISORS.test(program) || (program.endsWith('.sh') && included === undefined),
    );
  if (tracer.calls.some(startsCron) || (mayStartCron && !isApplication))
    tracer.followCron({ ...start, isScheduled: true });
  return tracer;
}

/** `service cron start` has it as an argument. */
export const startsCron = ({ program, words }: Call): boolean =>
  CRON_DAEMONS.test(program === 'service' ? (words[1] ?? '') : program);

class Tracer {
  readonly calls: StartedCall[] = [];
  readonly entries = new Set<string>();
  readonly #container: Container;
  readonly #followed = new Set<string>();
  readonly #options: TraceOptions;

  constructor(container: Container, options: TraceOptions) {
    this.#container = container;
    this.#options = options;
  }

  follow(text: string, origin: Origin): void {
    const key = JSON.stringify([text, origin.isScheduled, origin.isConditional]);
    if (this.#followed.has(key) || origin.depth === DEEPEST || this.calls.length > MOST_CALLS) return;
    this.#followed.add(key);
    const calls = this.#list(text, origin.folder);
    const reached = withFunctions(calls, (call) => !call.isInFunction);
    const loops = findSleepingLoops(calls);
    const repeated = withFunctions(calls, ({ above }) => above.some((node) => loops.has(node)));
    // A function such as `retry` runs `"$@"`.
    const wrappers = calls.flatMap((call) => (call.program.startsWith('$') ? (functionOf(call) ?? []) : []));
    for (const call of calls.filter((one) => reached.has(one))) {
      const started = {
        ...call,
        within: call.within ?? origin.within,
        depth: origin.depth + 1,
        isScheduled: origin.isScheduled || repeated.has(call) || call.program === 'go-cron',
        isConditional: origin.isConditional || enclosing(call, 'If', 'Case', 'Function') !== undefined,
      };
      this.calls.push(started);
      if (RUNNERS.test(call.program) || wrappers.includes(call.program)) this.#followArguments(started);
      if (call.included === undefined) this.#followProgram(started);
    }
  }

  /** Follows the crontabs at cron's own paths, and those that a command or the Dockerfile installs. */
  followCron(origin: Origin): void {
    const before = this.calls.length;
    const built = this.#container.buildSteps.flatMap((step) => this.#list(step, origin.folder));
    for (const call of [...this.calls, ...built].filter(installsCrontab)) {
      const target = [...call.outputs, ...call.words].find(isCronPath);
      for (let one: Call | undefined = call; one; one = one.pipedFrom) {
        const operands = one.words.slice(1).filter((word) => !word.startsWith('-'));
        const texts = [operands.join(' '), ...operands, ...one.documents].map((text) =>
          text.replaceAll('\\n', '\n').replaceAll('\\t', '\t'),
        );
        for (const text of texts.filter(hasSchedule)) this.#followCrontab(text, target, origin);
        for (const word of [...operands, ...one.inputs])
          this.#followCrontabs(posix.resolve(one.folder, word), origin, target);
      }
    }
    for (const path of CRON_PATHS) this.#followCrontabs(path, origin);
    // Cron runs, with a crontab that only the image has. As for `init --job`, the candidates are then the mounted scripts.
    if (this.calls.length === before && this.calls.some(startsCron))
      for (const { target } of this.#container.files)
        if (this.#readScript(target)?.startsWith('#!') || target.endsWith('.sh'))
          this.follow(commandLine([target]), { ...origin, isScheduled: false, isConditional: true });
  }

  #followCrontab(text: string, installedAt: string | undefined, origin: Origin): void {
    for (const command of text.startsWith('#!') ? [] : listCommands(text, installedAt))
      this.entries.add(command);
    this.follow(toScript(text, installedAt), origin);
  }

  #followCrontabs(path: string, origin: Origin, installedAt = path, depth = 0): void {
    const text = readFile(this.#container, path);
    if (text !== undefined && PERIODIC.test(posix.dirname(installedAt))) this.entries.add(installedAt);
    if (text !== undefined) return this.#followCrontab(text, installedAt, { ...origin, within: path });
    for (const inner of depth < 2 && path !== '/' ? listDirectory(this.#container, path) : [])
      this.#followCrontabs(inner, origin, inner, depth + 1);
  }

  /** Nothing says at which argument the command begins, so each is tried. */
  #followArguments(call: StartedCall): void {
    for (const [at, word] of call.words.entries())
      if (/\s/.test(word)) this.follow(word, call);
      else if (at > 0 && !word.startsWith('-')) this.follow(commandLine(call.words.slice(at)), call);
  }

  /** Follows a script that `listCalls` does not find: one on the `PATH` or in an unknown working directory, or one in Python. */
  #followProgram(call: StartedCall): void {
    const { program, words } = call;
    const run = (argv: readonly string[]): void => this.follow(commandLine(argv), call);
    for (const directory of program === 'run-parts' ? words.filter((word) => word.startsWith('/')) : [])
      for (const path of listDirectory(this.#container, directory)) run([path]);
    const isPython = /^python[\d.]*$/.test(program);
    const word = isPython ? words.find((one) => one.endsWith('.py')) : scriptWordIn(call);
    const path = this.#find(word ?? program, word === undefined ? undefined : call.folder);
    if (path === undefined) return;
    const text = readFile(this.#container, path) ?? '';
    if (!isPython && !/^#!.*python/.test(text))
      return run([path, ...words.slice(words.indexOf(word ?? program) + 1)]);
    // Only the strings of a Python program are read, so nothing says when it uses them. One in the image is usually the application.
    const isMounted = this.#container.mounts.some((mount) => isWithin(path, mount));
    if ((call.isScheduled || isMounted) && MENTIONS_TOOL.test(text))
      this.follow(text, { ...call, within: path, isConditional: true });
  }

  /** @param folder undefined for a program on the `PATH`. The image may set another one, so each mounted directory is tried, too */
  #find(word: string, folder: string | undefined): string | undefined {
    const { environment, files } = this.#container;
    const folders =
      folder === undefined
        ? [...(environment['PATH']?.split(':') ?? []), ...ON_PATH]
        : [folder, ...files.flatMap(({ target }) => [target, posix.dirname(target)])];
    return folders
      .map((one) => posix.resolve('/', one, word))
      .find((path) => word !== '' && readFile(this.#container, path) !== undefined);
  }

  #list(text: string, folder: string): Call[] {
    const options = {
      ...this.#options,
      values: this.#container.environment,
      include: (path: string) => this.#readScript(path),
    };
    return listCalls(text, folder, options).filter(({ isSkipped }) => !isSkipped);
  }

  #readScript(path: string): string | undefined {
    const text = readFile(this.#container, path);
    return text === undefined || OTHER_LANGUAGE.test(text) ? undefined : text;
  }
}

const installsCrontab = ({ program, words, outputs }: Call): boolean =>
  program === 'crontab' || CRON_DAEMONS.test(program) || [...words, ...outputs].some(isCronPath);

/** Leaves out `until …` and `while ! …`, which only retry a command until it works. */
const findSleepingLoops = (calls: readonly Call[]): Set<SyntaxNode> =>
  new Set(
    calls
      .filter(({ program }) => program === 'sleep')
      .flatMap(({ above }) => above)
      .filter((node) => node.type === 'While' && (node.kind === 'while') !== isNegated(node.clause)),
  );

const isNegated = ({ commands: [first] }: CompoundList): boolean =>
  first?.command.type === 'Pipeline' && first.command.prefixes.some(({ type }) => type === 'Negation');

/** Returns the calls that are selected, and those in the functions that these name, directly or through others. */
function withFunctions(calls: readonly Call[], isSelected: (call: Call) => boolean): Set<Call> {
  const functions = Map.groupBy(calls, functionOf);
  const found = new Set(calls.filter(isSelected));
  for (const { words } of found)
    for (const call of words.flatMap((word) => functions.get(word) ?? [])) found.add(call);
  return found;
}

const functionOf = (call: Call): string | undefined => enclosing(call, 'Function')?.name.value;
