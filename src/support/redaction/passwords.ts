// Finds passwords by where they stand: in addresses, variables, options and HTTP headers.
import { KNOWN_WORDS } from './words.ts';

/** Removes what opens an address in the text: a password, a token in place of an account, and a query. */
export const redactPasswords = (text: string): string =>
  text
    .replaceAll(/(https?:\/\/)[^/\s:@]*(?::x-oauth-basic)?@/g, '$1')
    .replaceAll(/(:\/\/[^/\s:@]*):[^/\s]*@/g, '$1@')
    .replaceAll(/(https?:\/\/[^\s?]*)\?[^\s'"]*/g, '$1');

/** The first pass removes a password. The second removes the account of a web address, which may be a token. */
export const withoutCredentials = (text: string): string => redactPasswords(redactPasswords(text));

/** Whether the value of a variable or field of that name is a secret, and not the path of one. */
export const isSecret = (name: PropertyKey): boolean =>
  /PASS|SECRET|TOKEN|KEY/i.test(String(name)) && !/_FILE$/i.test(String(name));

/** Hides the value in `PGPASSWORD=…` and `--password=…`, as a shell prints them with `set -x`. */
export const redactAssignments = (text: string): string =>
  text.replaceAll(
    /\b((?:\w{0,60}(?:PASS|SECRET|TOKEN|KEY)\w{0,60}(?<!_FILE)|\w{1,60}_PWD?)=)(?:'[^'\n]*'|"[^"\n]*"|\S+)/gi,
    '$1…',
  );

/** One word of a command, with its quotes. */
const WORD = String.raw`(?:'[^'\n]*'|"[^"\n]*"|\S)+`;

/** `--password X` and `--api-key=X`, but not `--password-file /path`. */
const LONG_OPTION = new RegExp(
  String.raw`(?<![\w-])((?=[\w-]{0,60}(?:pass|secret|token|key|credential|auth))--?[\w-]{3,80}(?<!-(?:file|path|dir|command|stdin))(?:=|[ \t]+(?!-)))${WORD}`,
  'gi',
);
/** `-pX` and `-p X`, but not a port or a directory. */
const SHORT_OPTION = new RegExp(
  String.raw`(?<![\w-])(-[pP](?:[ \t]+(?![-./~]))?)(?!\d{1,5}(?:[\s:]|$))(${WORD})`,
  'g',
);
/** `-u name:X`, but not `-u 33:33`. */
const ACCOUNT = new RegExp(
  String.raw`(?<![\w-])((?:-[uU][ \t]*|--(?:proxy-)?user[= \t]+)(?!\d+:\d+(?:\s|$)))(?:(['"])[^\s:'"]*:.*?\2|[^\s:]{0,200}:${WORD})`,
  'g',
);
/** `Authorization: Bearer X`, `X-Api-Key: X`. */
const HEADER = /((?:\bauthorization|\bcookie|\w-(?:api-?key|key|token|secret)):[ \t]*)[^\s'"][^'"\r\n]*/gi;

/** `-pr` is a group of options, and `-prune` a long one. */
const isOption = (text: string): boolean => /^-[a-z]{2,3}$/i.test(text) || KNOWN_WORDS.has(text.slice(1));

/** Hides the passwords in a text that may quote commands and HTTP requests. It keeps the number of lines. */
export const redactCredentials = (text: string): string =>
  redactAssignments(redactPasswords(text))
    .replaceAll(HEADER, '$1…')
    .replaceAll(LONG_OPTION, '$1…')
    .replaceAll(ACCOUNT, '$1…')
    .replaceAll(SHORT_OPTION, (whole, option: string) => (isOption(whole) ? whole : `${option}…`));

/** Returns the values of variables that are secrets, and the passwords in addresses. */
export const secretsIn = (variables: Readonly<Record<string, string>>): string[] =>
  Object.entries(variables).flatMap(([name, value]) =>
    isSecret(name) || /(?:^|_)PWD?$/.test(name)
      ? value
      : (/:\/\/[^/\s:@]*:([^/\s]+)@/.exec(value)?.[1] ?? []),
  );
