// What a script of the host reads, and only production may have: a variable of its crontab, an env file, or another path.
import { existsSync } from 'node:fs';
import { posix, relative } from 'node:path';
import { BACKUP_TOOLS } from '../../../project/compose/roles.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { isFinding, labFailure } from '../../../support/errors.ts';
import { TRACE } from '../../../support/redaction/job-output.ts';
import type { Call } from '../../../support/shell/call.ts';
import { contains, enclosing, ShellScript } from '../../../support/shell/script.ts';
import { dockerCallOf } from '../../scripts/docker-call.ts';

export interface Unmet {
  readonly word: string;
  /** How an error of the script names it. Default: as that word. */
  readonly said?: RegExp;
  readonly hint: string;
}

/** Other programs print a usage, too. */
const argumentsOf = (text: string): Unmet => ({
  word: "the script's arguments",
  said: new RegExp(
    String.raw`: \$?1: (?:unbound|parameter)|line \d+: 1: ${/usage/i.test(text) ? String.raw`|^\W*usage:(?! +docker)` : ''}`,
    'i',
  ),
  hint: 'add them under `backup`: `arguments: [daily]`',
});

export interface OuterVariable {
  readonly name: string;
  /** Whether the script ends without it: `${NAME:?}`. */
  readonly isRequired: boolean;
  /** Whether a backup program gets it as an argument. */
  readonly isForTool: boolean;
}

const TOOL = new RegExp(`^(?:${BACKUP_TOOLS})$`);

/** Returns the variables to which neither the script nor a file that it sources gives a value. */
export function listOuterVariables(text: string, calls: readonly Call[]): OuterVariable[] {
  const script = new ShellScript(text);
  const reads = script.references().flatMap(({ name, node, above }) => {
    const { operation } = node.type === 'ParameterExpansion' ? node : { operation: undefined };
    const isRequired = operation?.type === 'Default' && operation.operator.endsWith('?');
    const hasDefault = operation?.type === 'Default' && !isRequired && operation.operand.value !== '';
    const { name: program, args = [] } = enclosing({ above }, 'Command') ?? {};
    const isForTool = !operation && [program, ...args].some((word) => TOOL.test(word?.text ?? ''));
    return /^[A-Z][A-Z\d_]+$/.test(name) && !hasDefault ? { name, node, isRequired, isForTool } : [];
  });
  const assigned = new Set([
    ...['HOME', 'PATH', 'PWD', 'USER', 'HOSTNAME'],
    ...script
      .all('Assignment')
      .filter(({ node }) => !reads.some((one) => one.name === node.name && contains(node, one.node)))
      .map(({ node }) => node.name),
    ...script.all('For').map(({ node }) => node.name.value),
    ...script
      .all('ParameterExpansion')
      .flatMap(({ node: { parameter, operation } }) =>
        operation?.type === 'Default' && operation.operator.endsWith('=') ? parameter : [],
      ),
    ...calls
      .flatMap(({ within, assignments }) => (within === undefined ? [] : assignments))
      .flatMap(({ name, value }) => (value === '' ? [] : name)),
  ]);
  const outer = Map.groupBy(
    reads.filter(({ name }) => !assigned.has(name)),
    ({ name }) => name,
  );
  return [...outer].map(([name, all]) => ({
    name,
    isRequired: all.some((one) => one.isRequired),
    isForTool: all.some((one) => one.isForTool),
  }));
}

/** The script's container has these, or the script may fill them itself. */
const OF_EACH_MANAGER =
  /^\/(?:$|(?:s?bin|dev|lib|proc|run|sys|tmp|usr|var\/(?:lib\/docker|lock|run|tmp))(?:\/|$))/;

interface Provided {
  /** The directory of the drill file. */
  readonly base: string;
  readonly root: string;
  /** The names of the drill's variables. */
  readonly variables: readonly string[];
  readonly hasArguments: boolean;
  /** The paths that the lab has besides the project's files. */
  readonly paths: readonly string[];
}

export function listUnmet(text: string, calls: readonly Call[], provided: Provided): Unmet[] {
  const { base, root } = provided;
  const variables = listOuterVariables(text, calls)
    .filter(({ name }) => !provided.variables.includes(name))
    .map(({ name }) => ({ word: name, hint: `give it a test value: \`env: { ${name}: … }\`` }));
  const had = [
    ...provided.paths,
    ...calls.flatMap(({ program, words, outputs, folder }) =>
      [...(/^(?:mkdir|tee|touch)$/.test(program) ? words.slice(1) : []), ...outputs].map((one) =>
        posix.resolve(folder, one),
      ),
    ),
  ];
  // The paths of a Docker command may be those of a container.
  const paths = calls
    .filter((call) => !dockerCallOf(call))
    .flatMap(({ words, inputs, assignments, folder }) =>
      [...words.slice(1), ...inputs, ...assignments.flatMap((one) => (one.isPassedOn ? one.value : []))]
        .filter((word) => /^[\w./@+-]+$/.test(word))
        .map((word) => ({ word, path: posix.resolve(folder, word) })),
    )
    .filter(({ path }) => !had.some((one) => isWithin(path, one) || isWithin(one, path)))
    .flatMap(({ word, path }): Unmet | [] => {
      if (isWithin(path, root))
        return /(?:^|\.)env(?:\.|$)/.test(posix.basename(path)) && word !== 'env' && !existsSync(path)
          ? { word, hint: `give it test values: \`env-files: { ${relative(base, path)}: … }\`` }
          : [];
      return word.startsWith('/') && !OF_EACH_MANAGER.test(path)
        ? { word, hint: `put a file or directory there: \`place: { ${path}: … }\` under \`backup\`` }
        : [];
    });
  return [...(provided.hasArguments ? [] : [argumentsOf(text)]), ...variables, ...paths];
}

/** Turns a failed job into a failure of the lab, if its last lines name one of these. */
export function blameUnmet(error: unknown, unmet: readonly Unmet[]): unknown {
  if (!isFinding(error)) return error;
  const { message, node, output = '', isOwnOutput } = error;
  const lines = output.split(/[\r\n]+/).filter((line) => !TRACE.test(line));
  // Beside the error of a program, the script's own lines may only be remarks: `WEBHOOK is not set`.
  const ofPrograms = lines.filter((line) => OF_PROGRAM.test(line));
  const last = (ofPrograms.length > 0 ? ofPrograms : lines).slice(-LAST_LINES);
  const named = unmet.find(({ word, said }) => {
    const pattern = said ?? new RegExp(String.raw`(?<![\w/.-])${RegExp.escape(word)}(?![\w/-]|\.\w)`);
    return last.some((line) => pattern.test(line));
  });
  if (!named) return error;
  return labFailure(`the lab does not have ${named.word}, and ${message}`, {
    code: 'job-needs-more',
    node,
    output,
    isOwnOutput,
    hint: `If production has that, ${named.hint}. Otherwise the job fails there, too.`,
  });
}

const LAST_LINES = 5;
const OF_PROGRAM =
  /^[\w./-]+: (?:line \d+|\d+|error|Got error):|^[a-z/.][\w./-]*: .*(?:No such file|[Cc]annot|denied)|^Error response from daemon|^Fatal: /;
