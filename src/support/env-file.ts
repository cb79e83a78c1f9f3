// Reads files of variables as people write them for a shell (`export NAME="value"`), for systemd or for Docker.
import { usage } from './errors.ts';
import { readText } from './read-text.ts';
import { isSecret } from './redaction/passwords.ts';
import { knowSecrets } from './redaction/names.ts';

/** @throws DrillError `usage` that names file and line, never a value */
export async function readEnvFile(file: string): Promise<Readonly<Record<string, string>>> {
  const values = parseEnvFile(await readText(file), file);
  knowSecrets(Object.entries(values).flatMap(([name, value]) => (isSecret(name) ? value : [])));
  return values;
}

/** A quoted value may span lines. In any other value, an unclosed quote is an ordinary character. */
const VALUE = [
  /'[^']*'|"(?:[^"\\]|\\[^])*"/,
  /(?:'[^'\n]*'|"(?:[^"\\\n]|\\.)*"|\\.|[^\s'"\\]|[ \t]+(?![#\s]|$))*/,
  /\S(?:.*\S)?/,
];
const ASSIGNMENTS = VALUE.map(
  ({ source }) =>
    new RegExp(
      `[ \\t]*(?:export[ \\t]+)?([A-Za-z_]\\w*)[ \\t]*=[ \\t]*((?!(?<=[ \\t])#)(?:${source}))(?:[ \\t]+#.*|[ \\t]*)$`,
      'my',
    ),
);
const WORD = String.raw`(?:'[^']*'|"(?:[^"\\]|\\[^])*"|\\.|[^\s'"\\;])*`;
const NEXT = String.raw`(?:[ \t]*;[ \t]*(?:export[ \t]+)?|[ \t]+)`;
/** A line that only a shell reads, by its `export` or its quotes. It may set several variables, and end with a semicolon. */
const SHELL_LINE = new RegExp(
  String.raw`[ \t]*(?:export[ \t]+|(?=\w+=["']))(\w+=${WORD}(?:${NEXT}\w+=${WORD})*)(?:[ \t]*;(?:[ \t]*export[ \t]+[\w \t]+;?)?)?(?:[ \t]+#.*|[ \t]*)$`,
  'my',
);
const IN_SHELL_LINE = new RegExp(String.raw`(\w+)=(${WORD})`, 'g');
/** Lines that set nothing: comments, `set -a`, `export NAME`. */
const OTHER_LINE = /[ \t]*(?:#.*|set[ \t].*|export[ \t]+[\w \t]+)?$/my;

/**
 * Fills in known variables as a shell does. Any other `$` stays: in a file for Docker it is part of a password.
 * @param name of the file, for messages
 * @param outer the variables that are known before its first line
 */
export function parseEnvFile(
  text: string,
  name: string,
  outer: NodeJS.ProcessEnv = process.env,
): Readonly<Record<string, string>> {
  const values: Record<string, string> = {};
  for (let at = 0, number = 1; at < text.length;) {
    const place = `${name}, line ${number}`;
    const ofShell = matchAt(SHELL_LINE, text, at);
    const match =
      ofShell ?? [OTHER_LINE, ...ASSIGNMENTS].map((line) => matchAt(line, text, at)).find(Boolean);
    if (!match) throw usage(`${place}: expected NAME=value`, 'Write one variable a line.');
    for (const [, variable, value = ''] of ofShell?.[1]?.matchAll(IN_SHELL_LINE) ?? [match])
      if (variable !== undefined)
        values[variable] = valueOf(value, `${place}: ${variable}`, (one) => values[one] ?? outer[one]);
    at += match[0].length + 1;
    number += match[0].split('\n').length;
  }
  return values;
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** Quoted pieces, a letter behind a backslash, and the rest. */
const PIECE = /'([^']*)'|"((?:[^"\\]|\\[^])*)"|\\(.)|([^'"\\]+|.)/gs;

function valueOf(text: string, place: string, lookUp: (variable: string) => string | undefined): string {
  const fill = (part: string): string => {
    if (/\$\(|^`.*`$/s.test(part))
      throw usage(`${place} is the output of a command`, 'Write the value: this file is read, not run.');
    return part.replaceAll(/\$(?:(\w+)|\{(\w+)\})/g, (whole, plain?: string, braced?: string) => {
      const variable = plain ?? braced ?? '';
      return lookUp(variable) ?? whole;
    });
  };
  return [...text.matchAll(PIECE)]
    .map(
      ([, single, double, escaped, plain]) =>
        single ?? escaped ?? fill(double?.replaceAll(/\\(["\\$`])/g, '$1') ?? plain ?? ''),
    )
    .join('');
}
