// `restic restore` as a command for a container, which is root where this process is not.
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { RestoreCommand } from '../store.ts';
import { type Tool, variablesOf } from '../tool.ts';
import { decodeLoosely } from '../../support/decode-text.ts';

/**
 * @param repository a folder of this machine
 * @param args of `restic restore`, without a target
 * @returns undefined if a command gives the password: only restic knows how to run that
 */
export async function restoreCommand(
  tool: Tool,
  repository: string,
  args: readonly string[],
): Promise<RestoreCommand | undefined> {
  const { RESTIC_PASSWORD_COMMAND, RESTIC_PASSWORD_FILE: file, RESTIC_PASSWORD = '' } = variablesOf(tool);
  if (RESTIC_PASSWORD_COMMAND) return undefined;
  const password = file ? decodeLoosely(await readFile(resolve(tool.cwd, file))).trim() : RESTIC_PASSWORD;
  return {
    argv: [
      'restic',
      '--repo=/store',
      '--no-lock',
      '--no-cache',
      '--quiet',
      'restore',
      '--sparse',
      '--target=.',
      ...args,
    ],
    store: repository,
    secret: `RESTIC_PASSWORD=${password}`,
  };
}
