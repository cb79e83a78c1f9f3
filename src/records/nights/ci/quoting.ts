// Keeps the user's names and paths text in the files of `ci init`: each is quoted for its file, or refused.
import { usage } from '../../../support/errors.ts';
import { yamlLine } from '../../../support/yaml.ts';
import type { CiKind } from './kinds.ts';

/** Each template is read line by line, and YAML allows none of these. */
const UNPRINTABLE = /[\p{Cc}\p{Zl}\p{Zp}\p{Noncharacter_Code_Point}\uFEFF]/u;

/** What the quoting of a kind can't protect. */
const SYNTAX: Readonly<Partial<Record<CiKind, RegExp>>> = {
  // GitHub evaluates it in every value, quoted or not.
  github: /\$\{\{/,
  // Groovy reads `\u` even in comments.
  jenkins: /\\/,
  // WorkingDirectory takes no quotes: a backslash continues its line, and spaces at its end are dropped.
  systemd: /\\| $/,
  // Debian's cron removes one of two backslashes, and cronie does not.
  cron: /\\/,
};

/** The project's directory stands in shell commands, YAML, Groovy and the patterns of artifacts, and only these mean nothing in all of them. */
export const NOT_IN_DIRECTORY = /[^\p{L}\p{M}\p{N}_.@+/ -]|^ | $/u;

/** @throws DrillError `usage` for a path that the files of this kind would not read as text */
export function requirePaths(kind: CiKind, paths: readonly string[], syntax = SYNTAX[kind]): void {
  for (const path of paths) {
    const [found] = UNPRINTABLE.exec(path) ?? syntax?.exec(path) ?? [];
    if (found !== undefined)
      throw usage(
        `${JSON.stringify(path)}: a ${kind} job can't name this path, because of the ${JSON.stringify(found)} in it`,
        'Rename the file or directory, and run this command again. Nothing was written.',
      );
  }
}

/** @throws DrillError `usage` for a variable that can't have a GitHub secret of its name */
export function requireSecretNames(variables: readonly string[]): void {
  const wrong = variables.find((name) => !/^[A-Za-z_]\w*$/.test(name));
  if (wrong !== undefined)
    throw usage(
      `${JSON.stringify(wrong)}: a drill reads this variable, but no GitHub secret can have its name (expected letters, digits and _, and no digit first)`,
      'Rename the variable in the drill, and run this command again. Nothing was written.',
    );
}

/** Returns words of a shell as the template of this kind holds them. Jenkins has its scripts in Groovy's `'''` strings. */
export const escapeScript = (kind: CiKind, words: string): string =>
  kind === 'jenkins' ? words.replaceAll(/\\|'(?=')/g, String.raw`\$&`) : words;

export const quoteForYaml = (text: string): string => yamlLine([text]).slice('- '.length);

/** cron takes a percent sign for the end of the line. */
export const escapeForCrontab = (words: string): string => words.replaceAll('%', String.raw`\%`);

/** systemd fills in names that follow a percent sign. */
export const escapeForUnit = (text: string): string => text.replaceAll('%', '%%');

/** For a value of a unit that is between double quotes. */
export const escapeInUnitQuotes = (text: string): string =>
  escapeForUnit(text).replaceAll('"', String.raw`\"`);
