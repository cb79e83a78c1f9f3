// Compose has no option that replaces an `env_file`. So it reads a copy of the project's files, in which the test values have that path.
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createPrivateFolder, type PrivateFolder } from '../../../support/private-folder.ts';
import type { TestFile } from '../facts.ts';
import { findReferencedFiles, type ProjectFiles, readWritten } from './project-files.ts';

/** Returns a directory that stands for `/`. @param env the values for variables in paths */
export async function createMirror(
  { files, folder }: ProjectFiles,
  env: Readonly<Record<string, string>>,
  testFiles: readonly TestFile[],
): Promise<PrivateFolder> {
  const [written, referenced] = await Promise.all([readWritten(files), findReferencedFiles(files, env)]);
  const mirror = await createPrivateFolder();
  const prepare = async (path: string): Promise<string> => {
    await mkdir(dirname(mirror.path + path), { recursive: true });
    return mirror.path + path;
  };
  const absolute = new RegExp(
    String.raw`(?<![\w./}~-])(?:${testFiles.map(({ path }) => RegExp.escape(path)).join('|')})(?![\w./-])`,
    'g',
  );
  try {
    const sources = new Map([
      ...[join(folder, '.env'), ...referenced].filter(existsSync).map((path) => [path, path] as const),
      ...testFiles.map(({ path, here }) => [path, here] as const),
    ]);
    for (const { file } of written) sources.delete(file);
    for (const [path, here] of sources) await copyFile(here, await prepare(path));
    for (const { file, text } of written)
      await writeFile(
        await prepare(file),
        text.replaceAll(absolute, (path) => mirror.path + path),
      );
    return mirror;
  } catch (error) {
    await mirror[Symbol.asyncDispose]();
    throw error;
  }
}
