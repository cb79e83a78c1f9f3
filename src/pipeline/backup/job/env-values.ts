// Registers the values of the env files that are kept out of git, so that no report shows them in a job's output.
import { realpath } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { findRepository } from '../../../project/mounts/clone.ts';
import { ENV_FILE_LIMIT, parseEnvFile, readEnvText } from '../../../support/env-file/env-file.ts';
import { runGit } from '../../../support/program/git.ts';
import { readBytes } from '../../../support/read-text.ts';
import { knowEnvValues } from '../../../support/redaction/names.ts';

/** `.env`, `.env.production`, `restic.env`, `.envrc`. */
export const ENV_FILE = /(?:^|\.)env(?:rc)?(?:\.|$)/;

/** An env file is private if git ignores it, or if it is in no repository. */
export async function registerEnvFiles(files: readonly string[]): Promise<void> {
  const { ignored, outside } = await askGit(files);
  for (const file of [...ignored, ...outside]) await registerValues(file);
}

/** Any other file of settings counts as a private env file only if git ignores it. */
export async function registerIgnoredSettings(files: readonly string[]): Promise<void> {
  for (const file of (await askGit(files)).ignored) await registerValues(file);
}

/** A shell and Docker read quotes, `$` and `#` differently, and the job may use either. Whoever needs an unreadable file reports it. */
async function registerValues(file: string): Promise<void> {
  const text = await readEnvText(file)
    // A shell does not mind a comment in another encoding.
    .catch(async () => (await readBytes(file, file, ENV_FILE_LIMIT)).toString())
    .catch(() => '');
  if (text.includes('\0')) return;
  for (const dialect of ['literal', 'docker', 'shell'] as const)
    try {
      knowEnvValues(Object.values(parseEnvFile(text, file, { dialect, outer: {} })));
    } catch {
      // Only a shell can evaluate it. The literal values are known.
    }
}

/** Returns real paths. A file of a repository that git can't read counts as outside of it. */
async function askGit(files: readonly string[]): Promise<{ ignored: string[]; outside: string[] }> {
  const real = new Set((await Promise.all(files.map((file) => realpath(file).catch(() => [])))).flat());
  const sorted = { ignored: [] as string[], outside: [] as string[] };
  const repositories = new Map<string, ReadonlySet<string>>();
  for (const [directory, inside] of Map.groupBy(real, (file) => dirname(file))) {
    if (repositories.values().some((unignored) => inside.every((file) => unignored.has(file)))) continue;
    try {
      const top = await findRepository(directory);
      if (top !== undefined && !repositories.has(top)) repositories.set(top, await listUnignored(top));
      if (top === undefined) sorted.outside.push(...inside);
      else sorted.ignored.push(...inside.filter((file) => !repositories.get(top)?.has(file)));
    } catch {
      sorted.outside.push(...inside);
    }
  }
  return sorted;
}

async function listUnignored(top: string): Promise<Set<string>> {
  const names = await runGit(top, ['ls-files', '-z', '--cached', '--others', '--exclude-standard']);
  return new Set(names.split('\0').map((name) => join(top, name)));
}
