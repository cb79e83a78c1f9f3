// The dialects of env files that expand nothing.
import { finding } from '../errors.ts';

type Values = Record<string, string>;

/** As docker/cli: a name without a value, or with an empty one, takes the value of the deploying shell. */
export function parseForDocker(text: string, _name: string, outer: NodeJS.ProcessEnv): Values {
  const lines = text.split('\n').map((line) => line.trimStart());
  const pairs = lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .flatMap((line) => {
      const end = line.indexOf('=');
      const [name, written] = end < 0 ? [line, undefined] : [line.slice(0, end), line.slice(end + 1)];
      const value = written || (Object.hasOwn(outer, name) ? outer[name] : written);
      return value === undefined ? [] : [[name, value] as const];
    });
  return Object.fromEntries(pairs);
}

/** A quoted value may span lines. */
const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?([A-Za-z_][\w.-]*)[ \t]*(?:=|: )[ \t]*(?:(?:"((?:[^"\\]|\\[^])*)"|'([^']*)')(?=[ \t;]|$)|(.*))/gm;

/** Never fails: it skips each line that is no assignment. */
export const parseLiterally = (text: string): Values =>
  Object.fromEntries(
    [...text.matchAll(ASSIGNMENT)].map(([, name = '', double, single, plain = '']) => [
      name,
      double ?? single ?? plain.replace(/[ \t]#.*/, '').trim(),
    ]),
  );

const PORTABLE_LINE = /^(?:export\s+)?([A-Za-z_]\w*)=(?:'([^']*)'|"([^"$`\\]*)"|([^\s'"$`\\#]*))(?:\s+#.*)?$/;

const QUOTE_IT =
  "Shells and Docker would read this line differently, so the stack might not be restored as it was. Write the line as NAME='a value', with single quotes, and commit the change.";

/** Only some tools drop or keep these, so a stack that a shell deployed would have other values. */
const READ_DIFFERENTLY: readonly (readonly [pattern: RegExp, reason: string, hint: string])[] = [
  [
    /^\uFEFF/,
    'begins with a byte-order mark, which a shell treats as part of the variable name',
    'Save the file as UTF-8 without a byte-order mark.',
  ],
  [
    /\r$/,
    'ends with a carriage return (CRLF), which a shell treats as part of the value',
    'Save the file with Unix line endings (LF).',
  ],
  [
    /^[^'"#]*?=(?:~|[^\s'"]*(?:[;&|<>()]|:~))/,
    'contains one of the characters ; & | < > ( ) ~ without quotes',
    QUOTE_IT,
  ],
];

/** @throws DrillError `env-file`, a finding with the number of the line and nothing of its value */
export function parsePortable(text: string, file: string): Values {
  const values: Values = {};
  for (const [index, raw] of text.split('\n').entries()) {
    const line = raw.trim();
    if (line === '' || line.startsWith('#')) continue;
    const [, name, single, double, plain] = PORTABLE_LINE.exec(line) ?? [];
    const [, other, hint = QUOTE_IT] = READ_DIFFERENTLY.find(([pattern]) => pattern.test(raw)) ?? [];
    if (name === undefined || other !== undefined)
      throw finding(`${file}: line ${index + 1} ${other ?? 'is not in a supported format'}`, {
        code: 'env-file',
        hint,
      });
    values[name] = single ?? double ?? plain ?? '';
  }
  return values;
}
