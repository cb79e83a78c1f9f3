// Walks through the commands of a script for `listCalls`, and into the scripts, functions and loops that they lead to.
import { posix } from 'node:path';
import type { Command, For, SyntaxNode, Word } from 'unbash';
import type { Call, CallOptions } from './call.ts';
import { branchesOf, isLeftOut, returnsEarly } from './conditions.ts';
import { isArgument, Scope } from './scope.ts';
import { enclosing, type Located, nameOf, ShellScript } from './script.ts';
import { scriptIn, scriptPathIn, SOURCES, withoutWrappers, WRAPPERS } from './started.ts';

const DECLARES = ['export', 'readonly', 'local', 'declare'];
const DEEPEST_SHELL = 3;
/** Functions and loops multiply the calls. Beyond this number, they are no longer followed. */
const MOST_CALLS = 20_000;
const MOST_ENTERED = 50;
const MOST_ARGUMENTS = 200;

type Commands = readonly Located<Command>[];

/** Where some commands are being read. */
interface Place {
  /** The command that hands them to another shell, or calls their function. */
  readonly outer?: Call | undefined;
  /** How many shells and scripts lead there. */
  readonly depth: number;
  /** The functions and loops that are being followed. */
  readonly entered: readonly SyntaxNode[];
}

export class CallReader {
  readonly calls: Call[] = [];
  readonly #scope: Scope;
  readonly #options: CallOptions;
  readonly #functions = new Map<string, { readonly node: SyntaxNode; readonly body: Commands }>();
  #hasShifted = false;

  constructor(start: string, options: CallOptions) {
    this.#options = options;
    this.#scope = new Scope(start, options.values ?? {}, { knowsArguments: options.asRun === true });
  }

  read(text: string, place: Place = { depth: 0, entered: [] }): void {
    const commands = new ShellScript(text).all('Command');
    if (!this.#options.asRun) return this.#readAll(commands, place);
    const bodies = Map.groupBy(commands, (one) => enclosing(one, 'Function'));
    for (const [node, body] of bodies) if (node) this.#functions.set(node.name.value, { node, body });
    this.#readAll(bodies.get(undefined) ?? [], place);
  }

  #readAll(commands: Commands, place: Place): void {
    const scope = this.#scope;
    const calls = new Map<unknown, Call>();
    const repeated = new Set<SyntaxNode>();
    const outer = scope.branches;
    for (const located of commands) {
      if (located.above.some((node) => repeated.has(node))) continue;
      const own = branchesOf(located).filter((one) => !place.entered.includes(one) && !outer.includes(one));
      const loop = this.#findLoop(located, place);
      scope.moveTo([...outer, ...own.slice(0, loop && own.indexOf(loop))]);
      if (loop) {
        repeated.add(loop);
        this.#readLoop(loop, commands, place);
      } else if (!(this.#options.asRun && isLeftOut(located, scope))) {
        calls.set(located.node, this.#readOne(located, calls.get(commandBefore(located)), place));
        if (this.#options.asRun && returnsEarly(located, scope)) break;
      }
    }
    scope.moveTo(outer);
  }

  #readOne(located: Located<Command>, pipedFrom: Call | undefined, place: Place): Call {
    const { outer, depth } = place;
    const own = this.#toCall(located, outer);
    const path = depth < DEEPEST_SHELL ? scriptPathIn(own) : undefined;
    const included = path === undefined ? undefined : this.#options.include?.(path);
    const call = {
      ...own,
      pipedFrom,
      caller: outer,
      included: included === undefined ? undefined : path,
      within: outer?.included ?? outer?.within,
    };
    this.calls.push(call);
    this.#remember(call, located, place);
    const inner = included ?? (depth < DEEPEST_SHELL ? scriptIn(call) : undefined);
    if (inner !== undefined) this.#readInner(inner, call, { ...place, outer: call, depth: depth + 1 });
    // After `command` or `sudo`, the name means the program.
    else if (!WRAPPERS.test(nameOf(located.node))) this.#readFunction(call, place);
    return call;
  }

  /** A script that is run, and not sourced, has its own `$0` and arguments. */
  #readInner(text: string, { included, program, words, folder }: Call, place: Place): void {
    const scope = this.#scope;
    if (included === undefined) return this.read(text, place);
    using _source = scope.save((name) => name === 'BASH_SOURCE');
    scope.values.set('BASH_SOURCE', included);
    if (SOURCES.test(program)) return this.read(text, place);
    const args = words.slice(words.findIndex((word) => posix.resolve(folder, word) === included) + 1);
    const inner = new CallReader(scope.folder, {
      ...this.#options,
      values: {
        ...Object.fromEntries([...scope.values].filter(([name]) => !isArgument(name))),
        ...Object.fromEntries([included, ...args].entries()),
      },
      ...(this.calls.length > MOST_CALLS && { asRun: false }),
    });
    inner.read(text, place);
    this.calls.push(...inner.calls);
  }

  #readFunction(call: Call, place: Place): void {
    const [name = '', ...args] = call.words;
    const { node, body } = this.#functions.get(name) ?? {};
    const isTooMuch = this.calls.length > MOST_CALLS || place.entered.length > MOST_ENTERED;
    if (!node || !body || place.entered.includes(node) || isTooMuch) return;
    const locals = body
      .flatMap((one) => (/^(?:local|declare)$/.test(nameOf(one.node)) ? one.node.args : []))
      .map((word) => (word.type === 'Assignment' ? word.name : word.value));
    using _locals = this.#scope.save((one) => isArgument(one) || locals.includes(one));
    for (const local of locals) this.#scope.values.delete(local);
    this.#scope.arguments = args.slice(0, MOST_ARGUMENTS);
    this.#readAll(body, { ...place, outer: call, entered: [...place.entered, node] });
  }

  /** Returns the outermost loop around it that is not followed yet, and whose words are all known. */
  #findLoop({ above }: Located<Command>, { entered }: Place): For | undefined {
    if (!this.#options.asRun || this.calls.length > MOST_CALLS) return undefined;
    return above.findLast(
      (node): node is For => node.type === 'For' && !entered.includes(node) && this.#wordsOf(node).length > 0,
    );
  }

  #wordsOf({ wordlist }: For): string[] {
    const words = (wordlist ?? []).flatMap((word) => this.#scope.split(word));
    // `db-$DAY.sql` is one word, and `$(ls)` any number.
    return words.some((word) => /^\$|[*?{[]/.test(word.replaceAll(/(?<=.)\$\?/g, ''))) ? [] : words;
  }

  #readLoop(loop: For, commands: Commands, place: Place): void {
    const body = commands.filter(({ above }) => above.includes(loop));
    const words = this.#wordsOf(loop);
    for (const [index, word] of words.entries()) {
      if (this.calls.length > MOST_CALLS) return;
      // What a branch of one round has set would outlast that branch in the next.
      using _round = this.#scope.save(() => index < words.length - 1);
      this.#scope.values.set(loop.name.value, word);
      this.#readAll(body, { ...place, entered: [...place.entered, loop] });
    }
  }

  #toCall(located: Located<Command>, outer: Call | undefined): Call {
    const scope = this.#scope;
    const { name, prefix, args } = located.node;
    const declares = DECLARES.includes(nameOf(located.node));
    const assigned = [...prefix, ...(declares ? args : [])].filter((one) => one.type === 'Assignment');
    const written = name ? [name, ...(declares ? [] : args)] : [];
    const words = withoutWrappers(written.flatMap((word) => scope.split(word)));
    // `done <list` belongs to each command of the loop.
    const redirects = [...located.node.redirects, ...(enclosing(located, 'Redirected')?.redirects ?? [])];
    const filesOf = (operator: RegExp): string[] =>
      redirects.flatMap((one) =>
        one.type === 'Redirect' && one.target && operator.test(one.operator) ? scope.expand(one.target) : [],
      );
    const isPassedOn = name !== undefined && (!declares || name.value === 'export');
    return {
      line: outer?.line ?? located.line,
      program: posix.basename(words[0] ?? '').replace(/^[@-]/, ''),
      words,
      assignments: assigned.map((one) => ({ name: one.name, value: scope.valueOf(one), isPassedOn })),
      inputs: filesOf(/^<$/),
      outputs: filesOf(/^&?>[>|]?$/),
      documents: redirects.flatMap((one) =>
        one.type === 'HereDoc'
          ? scope.expand({ text: one.body.text, value: one.body.text, parts: one.body.parts })
          : one.type === 'HereString' && one.target
            ? scope.expand(one.target)
            : [],
      ),
      folder: scope.folder,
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
    const argument = this.#scope.expand(choice.word);
    const differs = ({ value }: Word): boolean => /^[\w-]+$/.test(value) && value !== argument;
    return !argument.includes('$') && branch.pattern.every(differs);
  }

  #remember(
    { program, words, assignments, included }: Call,
    located: Located<Command>,
    { entered }: Place,
  ): void {
    const scope = this.#scope;
    this.#hasShifted ||=
      (program === 'shift' || words.join(' ').startsWith('set --')) &&
      !enclosing(located, 'Case', 'Function');
    scope.hasUnseen ||=
      /^(?:eval|read|getopts)$/.test(program) ||
      (SOURCES.test(program) && included === undefined) ||
      (program === 'export' && located.node.args.some((one) => one.type === 'Word' && /[$`]/.test(one.text)));
    const isNested = branchesOf(located).some((node) => !entered.includes(node));
    if (this.#options.asRun && program === 'shift' && !isNested)
      scope.arguments = scope.arguments.slice(Number(words[1] ?? 1));
    // `if [ $# -gt 0 ]; then FILE=$1; else …` takes the other branch.
    const lacksArgument = (): boolean =>
      this.#options.asRun === true && scope.arguments.length === 0 && assignsArgument(located.node);
    if ((program === '' || DECLARES.includes(program)) && !(isNested && lacksArgument()))
      for (const { name, value } of assignments) scope.set(name, value);
    // `: "${DIR:=/backups}"`
    for (const [index, { text }] of program === ':' ? located.node.args.entries() : []) {
      const [, name] = /^"?\$\{(\w+):?=.*\}"?$/.exec(text) ?? [];
      if (name) scope.set(name, words[index + 1]);
    }
    const to =
      program === 'cd' ? words.findLast((word, index) => index > 0 && !word.startsWith('-')) : undefined;
    if (to !== undefined && !to.includes('$') && !enclosing(located, 'CommandExpansion'))
      scope.folder = posix.resolve(scope.folder, to);
  }
}

const assignsArgument = ({ prefix }: Command): boolean =>
  prefix.some((one) => one.type === 'Assignment' && /^\w+="?\$\{?[1-9]\}?"?$/.test(one.text));

/** Returns the command that pipes into this one. */
function commandBefore(located: Located<Command>): unknown {
  const pipeline = enclosing(located, 'Pipeline');
  const commands: readonly unknown[] = pipeline?.commands ?? [];
  return commands[commands.indexOf(located.node) - 1];
}
