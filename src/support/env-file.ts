// Reads files of variables as people write them for a shell (`export NAME="value"`), for systemd or for Docker.
import { usage } from './errors.ts';
import { readText } from './read-text.ts';
import { isSecret } from './redact-passwords.ts';
import { knowSecrets } from './said/names.ts';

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
/** Lines that set nothing: comments, `set -a`, `export NAME`. */
const OTHER_LINE = /[ \t]*(?:#.*|set[ \t].*|export[ \t]+[\w \t]+)?$/my;

/**
 * Fills in known variables as a shell does. Any other `$` stays: in a file for Docker it is part of a password.
 * @param name of the file, for messages
 */
export function parseEnvFile(text: string, name: string): Readonly<Record<string, string>> {
  const values: Record<string, string> = {};
  for (let at = 0; at < text.length;) {
    const place = `${name}, line ${text.slice(0, at).split('\n').length}`;
    const match = [OTHER_LINE, ...ASSIGNMENTS].map((line) => matchAt(line, text, at)).find(Boolean);
    if (!match) throw usage(`${place}: expected NAME=value`, 'Write one variable a line.');
    const [line, variable, value = ''] = match;
    if (variable !== undefined) values[variable] = valueOf(value, `${place}: ${variable}`, values);
    at += line.length + 1;
  }
  return values;
}

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** Quoted pieces, a letter behind a backslash, and the rest. */
const PIECE = /'([^']*)'|"((?:[^"\\]|\\[^])*)"|\\(.)|([^'"\\]+|.)/gs;

function valueOf(text: string, place: string, known: Readonly<Record<string, string>>): string {
  const fill = (part: string): string => {
    if (/\$\(|^`.*`$/s.test(part))
      throw usage(`${place} is the output of a command`, 'Write the value: this file is read, not run.');
    return part.replaceAll(/\$(?:(\w+)|\{(\w+)\})/g, (whole, plain?: string, braced?: string) => {
      const variable = plain ?? braced ?? '';
      return known[variable] ?? process.env[variable] ?? whole;
    });
  };
  return [...text.matchAll(PIECE)]
    .map(
      ([, single, double, escaped, plain]) =>
        single ?? escaped ?? fill(double?.replaceAll(/\\(["\\$`])/g, '$1') ?? plain ?? ''),
    )
    .join('');
}
