// Lists the programs that a script calls, with the values that the script itself gives its variables: `BACKUPS=${BACKUPS:-/srv/backups}`.
import { posix } from 'node:path';
import type { Assignment, Command, CommandArgument, CommandExpansionPart, SyntaxNode, Word } from 'unbash';
import { expandWord, type Unexpanded } from './expand.ts';
import { enclosing, type Located, nameOf, ShellScript } from './script.ts';

/** Stands for the directory of the script. It is deep, so that a path stays below it with `..`. */
export const OWN_FOLDER = '/@script/4/3/2/1';
/** Stands for `$0`. No file has this name. */
export const OWN_SCRIPT = `${OWN_FOLDER}/script`;

/** A simple command. In its words, `$?` stands for what only a run would tell. */
export interface Call {
  readonly line: number;
  /** Without its directory, and without `sudo` and its like. Empty for a command that only assigns. */
  readonly program: string;
  /** The program as it is written, and its arguments. */
  readonly words: readonly string[];
  /** `NAME=value` in front of the program, or after `export` and its like. */
  readonly assignments: readonly {
    readonly name: string;
    readonly value: string;
    readonly isPassedOn: boolean;
  }[];
  /** The files of `<`, and those of `>` and `>>`. */
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  /** The texts of `<<` and `<<<`, as they are written. */
  readonly documents: readonly string[];
  /** The working directory, as far as `cd` with a known path says. */
  readonly folder: string;
  readonly isInFunction: boolean;
  /** The loops, branches and functions that contain it, the nearest first, also those around the call of its script. */
  readonly above: readonly SyntaxNode[];
  /** Whether it is in a branch of `case "$1"` that the argument does not select. */
  readonly isSkipped: boolean;
  /** The call whose output it reads through `|`. */
  readonly pipedFrom?: Call | undefined;
  /** The absolute path of the script that it runs or sources, if `include` has its text. */
  readonly included?: string | undefined;
  /** The included script that has this call. */
  readonly within?: string | undefined;
}

export interface CallOptions {
  /** The variables with which it starts. */
  readonly values?: Readonly<Record<string, string>>;
  /** Returns the text of a script that it runs or sources. The calls of that script then follow the call. */
  readonly include?: (path: string) => string | undefined;
}

const UNKNOWN = '$?';

/** Python names its programs and paths in quotes. */
export const isPython = (script: string): boolean =>
  /^(?:import \w+|from [\w.]+ import )/m.test(script) && !/^#!.*sh\b/.test(script);

/** @param start the working directory in which it begins @returns them in the order of the text */
export function listCalls(script: string, start = OWN_FOLDER, options: CallOptions = {}): Call[] {
  const reader = new CallReader(start, options);
  reader.read(isPython(script) ? stringsByLine(script) : script);
  return reader.calls;
}

/** Returns the values of an option, written as `--name value` or `--name=value`. */
export const optionOf = ({ words }: Call, ...names: readonly string[]): string[] =>
  words.flatMap((word, index) => {
    const [name = '', joined] = word.split(/=(.*)/s);
    return names.includes(name) ? (joined ?? words[index + 1] ?? []) : [];
  });

const stringsByLine = (python: string): string =>
  python
    .split('\n')
    .map((line) => (/^\s*(?:#|print\b)/.test(line) ? [] : [...line.matchAll(/"([^"]*)"|'([^']*)'/g)]))
    .map((found) =>
      found.map(([, double, single = '']) => (double ?? single).replaceAll(/["'`#()]/g, ' ')).join(' '),
    )
    .join('\n');

const DECLARES = ['export', 'readonly', 'local', 'declare'];
/** These run the command that follows their options. */
const WRAPPERS = /^(?:sudo|doas|env|exec|command|nice|ionice|nohup|time|timeout)$/;
const DEEPEST_SHELL = 3;
/** In characters: each line may double a variable. */
const LONGEST_VALUE = 10_000;

class CallReader {
  readonly calls: Call[] = [];
  readonly #values = new Map([
    ['HOME', '/root'],
    ['0', OWN_SCRIPT],
  ]);
  readonly #include: CallOptions['include'];
  #folder: string;
  #hasShifted = false;

  constructor(start: string, { values = {}, include }: CallOptions) {
    this.#folder = start;
    this.#include = include;
    for (const [name, value] of Object.entries(values)) this.#values.set(name, value);
  }

  /** @param outer the command that hands this text to another shell */
  read(text: string, outer?: Call, depth = 0): void {
    const script = new ShellScript(text);
    const calls = new Map<unknown, Call>();
    for (const located of script.all('Command')) {
      const own = this.#toCall(located, outer);
      const path = depth < DEEPEST_SHELL ? scriptPathIn(own) : undefined;
      const included = path === undefined ? undefined : this.#include?.(path);
      const call = {
        ...own,
        pipedFrom: calls.get(commandBefore(located)),
        included: included === undefined ? undefined : path,
        within: outer?.included ?? outer?.within,
      };
      calls.set(located.node, call);
      this.calls.push(call);
      this.#remember(call, located);
      const inner = included ?? (depth < DEEPEST_SHELL ? scriptIn(call) : undefined);
      if (inner !== undefined) this.#readInner(inner, call, depth + 1);
    }
  }

  /** A script that is run, and not sourced, has its own `$0` and arguments. */
  #readInner(text: string, call: Call, depth: number): void {
    const { included, program, words } = call;
    if (included === undefined || SOURCES.test(program)) return this.read(text, call, depth);
    const args = words.slice(words.findIndex((word) => posix.resolve(call.folder, word) === included) + 1);
    const inner = new CallReader(this.#folder, {
      values: {
        ...Object.fromEntries([...this.#values].filter(([name]) => !/^\d/.test(name))),
        ...Object.fromEntries([included, ...args].entries()),
      },
      ...(this.#include && { include: this.#include }),
    });
    inner.read(text, call, depth);
    this.calls.push(...inner.calls);
  }

  #toCall(located: Located<Command>, outer: Call | undefined): Call {
    const { name, prefix, args } = located.node;
    const declares = DECLARES.includes(nameOf(located.node));
    const assigned = [...prefix, ...(declares ? args : [])].filter((one) => one.type === 'Assignment');
    const written = name ? [name, ...(declares ? [] : args)] : [];
    const words = withoutWrappers(written.flatMap((word) => this.#split(word)));
    // `done <list` belongs to each command of the loop.
    const redirects = [...located.node.redirects, ...(enclosing(located, 'Redirected')?.redirects ?? [])];
    const filesOf = (operator: RegExp): string[] =>
      redirects.flatMap((one) =>
        one.type === 'Redirect' && one.target && operator.test(one.operator) ? this.#expand(one.target) : [],
      );
    const isPassedOn = name !== undefined && (!declares || name.value === 'export');
    return {
      line: outer?.line ?? located.line,
      program: posix.basename(words[0] ?? '').replace(/^[@-]/, ''),
      words,
      assignments: assigned.map((one) => ({ name: one.name, value: this.#valueOf(one), isPassedOn })),
      inputs: filesOf(/^<$/),
      outputs: filesOf(/^&?>[>|]?$/),
      documents: redirects.flatMap((one) =>
        one.type === 'HereDoc' ? one.body.text : one.type === 'HereString' ? (one.target?.value ?? []) : [],
      ),
      folder: this.#folder,
      isInFunction: outer?.isInFunction === true || enclosing(located, 'Function') !== undefined,
      above: [...located.above, ...(outer?.above ?? [])],
      isSkipped: outer?.isSkipped === true || this.#isSkipped(located),
    };
  }

  #isSkipped(located: Located<Command>): boolean {
    // There, `$1` is not the first argument of the script.
    if (this.#hasShifted || enclosing(located, 'Function', 'While', 'For')) return false;
    const [choice, branch] = [enclosing(located, 'Case'), enclosing(located, 'CaseItem')];
    if (!choice || !branch || !/^"?\$\{?1\b/.test(choice.word.text)) return false;
    const argument = this.#expand(choice.word);
    const differs = ({ value }: Word): boolean => /^[\w-]+$/.test(value) && value !== argument;
    return !argument.includes('$') && branch.pattern.every(differs);
  }

  #remember({ program, words, assignments }: Call, located: Located<Command>): void {
    this.#hasShifted ||=
      (program === 'shift' || words.join(' ').startsWith('set --')) &&
      !enclosing(located, 'Case', 'Function');
    const isNested = enclosing(located, 'If', 'Case', 'While', 'For', 'Function') !== undefined;
    if (program === '' || DECLARES.includes(program))
      for (const { name, value } of assignments) {
        // A later value in a branch holds only with an option, or in some case.
        if (isNested && this.#values.has(name)) continue;
        if (value === '' || value.length > LONGEST_VALUE) this.#values.delete(name);
        else this.#values.set(name, value);
      }
    const to =
      program === 'cd' ? words.findLast((word, index) => index > 0 && !word.startsWith('-')) : undefined;
    if (to !== undefined && !to.includes('$') && !enclosing(located, 'CommandExpansion'))
      this.#folder = posix.resolve(this.#folder, to);
  }

  #valueOf({ value }: Assignment): string {
    return value.type === 'Word'
      ? this.#expand(value)
      : value.elements.map((one) => this.#expand(one)).join(' ');
  }

  /** `$DC` may stand for `docker compose -f a.yml`, and so may `"${DC[@]}"`. */
  #split(word: CommandArgument): string[] {
    if (word.type === 'Assignment') return [`${word.name}=${this.#valueOf(word)}`];
    const expanded = this.#expand(word);
    const [, variable] =
      /^\$\{?(\w+)[^\s"']*$/.exec(word.text) ?? /^"\$\{(\w+)\[@\]\}"$/.exec(word.text) ?? [];
    if (variable === undefined) return [expanded];
    // The name may still tell that it is Compose.
    return expanded === UNKNOWN ? [`$${variable}`] : expanded.trim().split(/\s+/);
  }

  #expand(word: Word): string {
    return expandWord(word, {
      lookUp: (name) => this.#lookUp(name),
      otherwise: (part) => this.#work(part) ?? UNKNOWN,
    });
  }

  #lookUp(name: string): string | undefined {
    return name === 'PWD' ? this.#folder : this.#values.get(name === 'BASH_SOURCE' ? '0' : name);
  }

  /** Knows the usual ways in which a script finds its own directory. */
  #work(part: Unexpanded): string | undefined {
    if (part.type === 'CommandExpansion') return this.#print(part);
    if (part.type !== 'ParameterExpansion' || part.prefix !== undefined) return undefined;
    const value = this.#lookUp(part.parameter);
    if (!part.operation || value === undefined) return value;
    const removed = part.operation.type === 'Remove' && part.operation.operator + part.operation.operand.text;
    if (removed === '%/') return value.replace(/\/$/, '');
    return removed === '%/*' && !value.includes('$') ? posix.dirname(value) : undefined;
  }

  #print({ script }: CommandExpansionPart): string | undefined {
    const commands = (script?.commands ?? []).flatMap(({ command }) =>
      command.type === 'AndOr' ? command.commands : command,
    );
    let folder = this.#folder;
    for (const command of commands) {
      if (command.type !== 'Command') return undefined;
      const [path = ''] = command.args.flatMap((one) =>
        one.type === 'Word' && !one.text.startsWith('-') ? this.#expand(one) : [],
      );
      const name = nameOf(command);
      if (path.includes('$')) return undefined;
      if (name === 'dirname') return posix.dirname(path);
      if (['pwd', 'realpath', 'readlink'].includes(name)) return posix.resolve(folder, path);
      if (name !== 'cd') return undefined;
      folder = posix.resolve(folder, path);
    }
    return undefined;
  }
}

function withoutWrappers(words: readonly string[]): readonly string[] {
  if (!WRAPPERS.test(words[0] ?? '') || (words[0] === 'command' && /^-[vV]$/.test(words[1] ?? '')))
    return words;
  const start = words.findIndex(
    (word, index) =>
      index > 0 && !/^-|^\w+=|^\d+[smh]?$/.test(word) && !/^-[ug]$/.test(words[index - 1] ?? ''),
  );
  return start < 0 ? words : withoutWrappers(words.slice(start));
}

export const SOURCES = /^(?:source|\.)$/;

const SHELLS = /^(?:ba|da|a)?sh$/;

/** Returns the word that names the file which it would run as a script. Without a slash, a program is on the `PATH` instead. */
export function scriptWordIn({ program, words }: Call): string | undefined {
  if (!SOURCES.test(program) && !SHELLS.test(program)) return words[0]?.includes('/') ? words[0] : undefined;
  if (words.some((word) => /^-[a-z]*c$/.test(word))) return undefined;
  return words.find((one, at) => at > 0 && !one.startsWith('-') && !/^-[a-z]*o$/.test(words[at - 1] ?? ''));
}

function scriptPathIn(call: Call): string | undefined {
  const word = scriptWordIn(call);
  return word === undefined ? undefined : posix.resolve(call.folder, word);
}

/** Returns the command that pipes into this one. */
function commandBefore(located: Located<Command>): unknown {
  const pipeline = enclosing(located, 'Pipeline');
  const commands: readonly unknown[] = pipeline?.commands ?? [];
  return commands[commands.indexOf(located.node) - 1];
}

/** Returns the commands that it hands to another shell on the same machine. */
function scriptIn({ program, words }: Call): string | undefined {
  if (program === 'eval') return words.slice(1).join(' ');
  if (program === 'trap') return words[1];
  const option =
    SHELLS.test(program) || program === 'su' ? words.findIndex((word) => /^-[a-z]*c$/.test(word)) : -1;
  return option < 0 ? undefined : words[option + 1];
}
