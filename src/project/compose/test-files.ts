// Test values for the files that git ignores: env files, and the files of secrets and configs. They are kept outside of the project.
import { writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { readEnvText } from '../../support/env-file/env-file.ts';
import { once } from '../../support/once.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import type { StackFacts, TestFile } from './facts.ts';

/** The absolute path of an env file, or values. */
export type EnvPart = string | Readonly<Record<string, string | number | boolean>>;

/** It is removed when this process ends. */
const ownFolder = once(() => createPrivateFolder());

export async function writeTestFile(file: Omit<TestFile, 'here'>, text: string | Buffer): Promise<TestFile> {
  const here = join((await ownFolder()).path, crypto.randomUUID());
  await writeFile(here, text, { mode: 0o644 });
  return { ...file, here };
}

/**
 * Joins the parts into one env file, in which later ones win. A value replaces the line that sets it, so that
 * the lines that refer to it, such as a database's URL, get the new value too.
 * @param isOfProject false for a stack, for which quotes are part of a value
 * @throws DrillError `usage` for a file that can't be read
 */
export async function writeTestEnvFile(
  path: string,
  parts: readonly EnvPart[],
  { isOfProject }: { readonly isOfProject: boolean },
): Promise<TestFile> {
  let text = '';
  for (const part of parts) {
    if (typeof part === 'string') text += `${await readEnvText(part)}\n`;
    else
      for (const [name, value] of Object.entries(part)) {
        const line = `${name}=${isOfProject ? quoted(String(value)) : String(value)}`;
        const earlier = new RegExp(String.raw`^([ \t]*(?:export[ \t]+)?)${RegExp.escape(name)}=.*`, 'gm');
        text = earlier.test(text)
          ? text.replaceAll(earlier, (_, start: string) => start + line)
          : `${text}${line}\n`;
      }
  }
  return writeTestFile({ path, field: 'env-files' }, text);
}

/** Compose and a shell read the result alike. */
function quoted(value: string): string {
  if (/^[\w@%+=:,./-]*$/.test(value)) return value;
  return /['\\]/.test(value) ? `"${value.replaceAll(/["\\$]/g, String.raw`\$&`)}"` : `'${value}'`;
}

/** Returns the stack with these further test files. That it lacks the real ones is then no problem. */
export const withTestFiles = (stack: StackFacts, files: readonly TestFile[]): StackFacts =>
  files.length === 0
    ? stack
    : {
        ...stack,
        testFiles: [...(stack.testFiles ?? []), ...files],
        problems: stack.problems.filter(({ missingFile }) => !files.some(({ path }) => path === missingFile)),
      };

export const testFilesOf = (stacks: readonly StackFacts[]): TestFile[] =>
  stacks.flatMap(({ testFiles = [] }) => testFiles);

/** Returns the file with the test values for this path; the path itself if it has none. */
export const orTestFile = (stacks: readonly StackFacts[], path: string): string =>
  testFilesOf(stacks).find((one) => one.path === path)?.here ?? path;

/** Returns their paths from the directory of the compose file. */
export const listTestFiles = ({ testFiles = [], files: [first = '/'] }: StackFacts): string[] =>
  testFiles.map(({ path }) => relative(dirname(first), path));

export const describeTestFiles = (stack: StackFacts): string[] =>
  listTestFiles(stack).map((name) => `${name}: ${HAS_TEST_VALUES}`);

export const HAS_TEST_VALUES = "the drill uses test values, but a real recovery needs production's file";

export const GIVE_TEST_VALUES =
  'If git ignores the file, give it test values in the drill file: under `env-files` for an env file, and else under `secrets` or `configs`.';
