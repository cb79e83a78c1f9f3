// Proposes test values for the env files that a fresh clone lacks: from the project's example of each, such as `.env.example`.
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { parseEnvFile, readEnvText } from '../../support/env-file/env-file.ts';
import { isIgnored } from '../../support/git-ignore.ts';
import { readTextSync } from '../../support/read-text.ts';
import type { StackFacts, TestFile, Variable } from '../../project/compose/facts.ts';
import { writeTestEnvFile } from '../../project/compose/test-files.ts';
import type { Entry } from './drill-text.ts';
import { isPassword, testValueOf } from './job/test-values.ts';

export interface ProposedEnvFile {
  readonly path: string;
  readonly isForJob: boolean;
  /** Undefined if the project has none that Docker accepts. */
  readonly example: string | undefined;
  /** For the variables that the example leaves to its reader. */
  readonly values: Readonly<Record<string, string>>;
  /** The variables that the example has without a value. */
  readonly blanks?: readonly string[];
}

const wordsOf = (name: string): string[] => name.toLowerCase().match(/[a-z\d]+/g) ?? [];
const EXAMPLE = /^(?:example|sample|template|dist)$/;

/** Returns the examples beside a file. Its own has the same words in its name, as `.env.sample` and `example.env` have for `.env`. */
function findExamples(path: string): { readonly own: string | undefined; readonly others: string[] } {
  const keyOf = (words: readonly string[]): string =>
    words
      .filter((one) => !EXAMPLE.test(one))
      .toSorted()
      .join(' ');
  const names = existsSync(dirname(path)) ? readdirSync(dirname(path)).toSorted() : [];
  const others = names
    .filter((name) => wordsOf(name).includes('env') && wordsOf(name).some((word) => EXAMPLE.test(word)))
    .map((name) => join(dirname(path), name));
  const own = others.find(
    (one) => one !== path && keyOf(wordsOf(basename(one))) === keyOf(wordsOf(basename(path))),
  );
  return { own, others };
}

/**
 * @param files.required those without which the services can't start
 * @param files.optional those that get test values only if there is an example
 * @param options.isForJob a backup job drill also replaces the files that only this machine has, if there is an example
 */
export async function proposeEnvFiles(
  { required, optional }: Readonly<Record<'required' | 'optional', readonly string[]>>,
  { isForJob }: { readonly isForJob: boolean },
): Promise<ProposedEnvFile[]> {
  const proposed: ProposedEnvFile[] = [];
  for (const path of new Set([...required, ...optional])) {
    const example = wordsOf(basename(path)).includes('env') ? findExamples(path).own : undefined;
    if (example === undefined && !required.includes(path)) continue;
    if (!existsSync(path) || (isForJob && example !== undefined && (await isIgnored(path))))
      proposed.push({ path, isForJob, example, values: {} });
  }
  return proposed;
}

/**
 * Adds values where the example has none: `NAME=<yours>`, an empty password that the stack uses, and a part of an image's name.
 * Any other empty value may be meant that way.
 * @param needed the variables that the backup job needs from this file
 */
export async function fillBlanks(
  file: ProposedEnvFile,
  { files, services }: StackFacts,
  needed: readonly string[],
): Promise<ProposedEnvFile> {
  if (file.example === undefined) return file;
  const written = files.map((one) => readTextSync(one)).join('\n');
  const isWritten = (name: string, after = ''): boolean =>
    new RegExp(String.raw`${after}\$\{?${RegExp.escape(name)}\b(?!:-)`).test(written);
  const isUsed = (name: string): boolean =>
    isWritten(name) ||
    services.some(({ database, environment }) => database !== undefined && name in environment);
  const example = parseEnvFile(await readEnvText(file.example), file.example, { dialect: 'literal' });
  const values = Object.entries(example).flatMap(([name, value]) => {
    const isNeeded = isPassword(name) ? isUsed(name) : isWritten(name, 'image:.*');
    if (/^<.*>/.test(value) || (value === '' && isNeeded)) return [[name, valueFor(name, file)] as const];
    return value === '' && needed.includes(name) ? [[name, 'TODO-value'] as const] : [];
  });
  const blanks = Object.keys(example).filter((name) => example[name] === '');
  return { ...file, values: Object.fromEntries(values), blanks };
}

/**
 * Gives an unset variable its value in the file that has it without one. Under `env`, a script that reads the
 * file would overwrite it.
 * @param path the file from which the compose files get their variables @returns the variables that are left
 */
export function moveIntoFile(
  files: readonly ProposedEnvFile[],
  path: string,
  variables: readonly Variable[],
): { readonly files: ProposedEnvFile[]; readonly variables: Variable[] } {
  const file = files.find((one) => one.path === path);
  if (!file) return { files: [...files], variables: [...variables] };
  const moved = variables.filter(({ name, isSet }) => !isSet && file.blanks?.includes(name));
  const values = Object.fromEntries(moved.map(({ name }) => [name, valueFor(name, file)]));
  return {
    files: files.map((one) => (one === file ? { ...one, values: { ...one.values, ...values } } : one)),
    variables: variables.filter((one) => !moved.includes(one)),
  };
}

/** With a made-up key, an application can't read the data of a stored backup. */
const valueFor = (name: string, { isForJob }: ProposedEnvFile): string =>
  (isForJob || isPassword(name) ? testValueOf(name) : undefined) ?? 'TODO-value';

export const writeProposed = (files: readonly ProposedEnvFile[], isOfProject: boolean): Promise<TestFile[]> =>
  Promise.all(
    files.map(({ path, example = {}, values }) => writeTestEnvFile(path, [example, values], { isOfProject })),
  );

/** Returns the lines of `env-files`. @param base directory of the drill file */
export const toEnvFileEntries = (files: readonly ProposedEnvFile[], base: string): Entry[] =>
  files.map(({ path, example, values }) => {
    const name = relative(base, path);
    if (example === undefined) {
      const others = findExamples(path).others.map((one) => relative(base, one));
      const todo = `a committed file with test values${others.length > 0 ? `, such as ${others.join(' or ')}` : ''}; or { NAME: value }; or {} if the services need none`;
      return { name, value: 'TODO-file', todo };
    }
    const file = relative(base, example);
    const todo = Object.values(values).includes('TODO-value') ? `a test value: ${file} has none` : undefined;
    return { name, value: Object.keys(values).length === 0 ? file : [file, values], todo };
  });
