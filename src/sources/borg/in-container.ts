// `borg extract` as a command for a container, which is root where this process is not.
import type { RestoreCommand } from '../store.ts';
import { type Tool, variablesOf } from '../tool.ts';

const SETTINGS = [
  'BORG_REPO=/store',
  'BORG_BASE_DIR=/tmp/borg',
  // This process has opened the repository before, and would have noticed a replaced one.
  'BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK=yes',
  // As for the listing. A container's default is `C`.
  'LC_ALL=C.UTF-8',
];

/**
 * @param repository a folder of this machine that has its own key, or none
 * @param args of `borg extract`
 * @returns undefined if a command gives the passphrase: only borg knows how to run that
 */
export function extractCommand(
  tool: Tool,
  repository: string,
  args: readonly string[],
): RestoreCommand | undefined {
  const { BORG_PASSCOMMAND, BORG_PASSPHRASE } = variablesOf(tool);
  if (BORG_PASSPHRASE === undefined && BORG_PASSCOMMAND) return undefined;
  return {
    argv: ['env', ...SETTINGS, 'borg', 'extract', '--numeric-ids', '--noflags', '--sparse', ...args],
    store: repository,
    secret: `BORG_PASSPHRASE=${BORG_PASSPHRASE ?? ''}`,
  };
}
