// Reads an env file as bash would source it, without running anything.
import { type Assignment, parse, type Statement } from 'unbash';
import { usage } from '../errors.ts';
import { expandWord, type Unexpanded } from '../shell/expand.ts';

type Values = Record<string, string>;

/** Limits the work for a quote that is never closed. */
const MOST_QUOTED_LINES = 2000;

/** Without `export` or a quote, `A=a b=c` and `A=a;` are single values: the file may be for systemd or Docker. */
const ONLY_FOR_SHELL = /^\s*(?:export\s|\w+=\$?["'])/;

/** An unknown variable stays as it is written: in a file for Docker, `$word` is part of a password. @throws DrillError `usage` */
export function parseForShell(text: string, name: string, outer: NodeJS.ProcessEnv): Values {
  const values = new Map<string, string>();
  const lookUp = (variable: string): string | undefined =>
    values.get(variable) ?? (Object.hasOwn(outer, variable) ? outer[variable] : undefined);
  const lines = text.split('\n');
  for (let at = 0; at < lines.length; at++) {
    const place = `${name}, line ${at + 1}`;
    const read = readAsShell(lines, at) ?? readAsPlain(lines, at);
    if (!read) throw usage(`${place}: expected NAME=value`, 'Write one variable per line.');
    for (const { name: variable, value, append } of read.assignments) {
      if (value.type !== 'Word')
        throw usage(
          `${place}: ${variable} is an array`,
          `Give ${variable} a single value, in quotes and without parentheses.`,
        );
      const expanded = expandWord(value, { lookUp, otherwise: keepOrRefuse(`${place}: ${variable}`, value) });
      values.set(variable, (append ? (lookUp(variable) ?? '') : '') + expanded);
    }
    at = read.last;
  }
  return Object.fromEntries(values);
}

const keepOrRefuse =
  (subject: string, { text: whole }: { readonly text: string }) =>
  (part: Unexpanded): string => {
    const hint =
      'Write the literal value instead: swarm-drill parses this file, and does not run it in a shell.';
    // A password may contain two backticks.
    const isInPassword = part.text.startsWith('`') && ![part.text, `"${part.text}"`].includes(whole);
    if (part.type === 'SimpleExpansion' || isInPassword) return part.text;
    if (part.type !== 'ParameterExpansion')
      throw usage(`${subject} gets its value from a shell command`, hint);
    if (!part.operation) return part.text;
    throw usage(`${subject} has a \${…} that only a shell can expand`, hint);
  };

interface ReadLines {
  readonly assignments: readonly Assignment[];
  /** Index of the last line: a quoted value may span several. */
  readonly last: number;
}

function readAsShell(
  lines: readonly string[],
  first: number,
  start = lines[first] ?? '',
): ReadLines | undefined {
  const isForShell = ONLY_FOR_SHELL.test(start);
  let source = start;
  for (let last = first; last < first + MOST_QUOTED_LINES; source += `\n${lines[++last]}`) {
    const hasNext = isForShell && last + 1 < lines.length;
    // Only a quote can close the value.
    if (hasNext && last > first && !/["']/.test(lines[last] ?? '')) continue;
    const { commands, errors = [] } = parse(source);
    if (errors.length > 0 && hasNext) continue;
    const each = commands.map(assignmentsIn);
    if (errors.length > 0 || each.includes(undefined)) return undefined;
    const assignments = each.flatMap((some) => some ?? []);
    const [only] = assignments;
    const isWhole = !only || (assignments.length === 1 && /^(?:\s+#.*|\s*)$/.test(source.slice(only.end)));
    return isForShell || isWhole ? { assignments, last } : undefined;
  }
  return undefined;
}

/** Returns undefined for a statement that would run a program. */
function assignmentsIn({ command, background }: Statement): readonly Assignment[] | undefined {
  if (command.type !== 'Command' || background || command.redirects.length > 0) return undefined;
  const { name, prefix, args } = command;
  if (!name) return prefix.filter((one) => one.type === 'Assignment');
  if (prefix.length > 0) return undefined;
  if (name.value === 'set') return [];
  const onlyDeclares = args.every((one) => one.type === 'Assignment' || /^-?\w+$/.test(one.text));
  return ['export', 'readonly', 'declare'].includes(name.value) && onlyDeclares
    ? args.filter((one) => one.type === 'Assignment')
    : undefined;
}

const PLAIN_LINE = /^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=(.*)$/s;
/** Quoted text, an escaped character, the start of an expansion, a comment, or one character. */
const TOKEN = /'[^']*'|"(?:[^"\\]|\\.)*"|\\.|\$\{[^}]*\}|\$\(.*\)|[ \t]+#.*|./gs;

/** Reads `A = x`, `A=two words`, `A=a&b` and `A=it's`, by escaping what a shell would take for syntax. */
function readAsPlain(lines: readonly string[], at: number): ReadLines | undefined {
  const [, name, written = ''] = PLAIN_LINE.exec(lines[at] ?? '') ?? [];
  if (name === undefined) return undefined;
  const value = written.replace(/^[ \t]+(?![ \t#])/, '').trimEnd();
  const quoted = /^["']/.test(value) ? readAsShell(lines, at, `${name}=${value}`) : undefined;
  if (quoted) return quoted;
  const tokens = value.match(TOKEN) ?? [];
  // After a quote that is never closed, `#` is an ordinary character.
  const isUnclosed = tokens.some((token) => token === "'" || token === '"');
  const escaped = tokens.map((token) => {
    if (/^[ \t]+#/.test(token)) return isUnclosed ? token.replaceAll(/[^]/gu, '\\$&') : '';
    return /^[\s;&|<>()'"`\\]$/.test(token) ? `\\${token}` : token;
  });
  const read = readAsShell([], 0, `${name}=${escaped.join('')}`);
  return read && { ...read, last: at };
}
