// Where a directory of this machine can be cloned from, and at which commit it is. No remote is contacted.
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { findRepository } from '../../project/mounts/clone.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { runGit, tryGit } from '../../support/program/git.ts';
import { withoutCredentials } from '../../support/redaction/passwords.ts';

export interface Checkout {
  /** The repository's top directory. */
  readonly top: string;
  /** Without credentials. Undefined if it has no remote. */
  readonly address: string | undefined;
  readonly commit: string;
  /** As of the last fetch or push. */
  readonly isPushed: boolean;
  /** Whether a tracked file differs from the commit, or a needed one is untracked. */
  readonly hasChanges: boolean;
}

/** @param needed absolute paths of the files that a clone must have @returns undefined if it has no commit */
export async function readCheckout(
  directory: string,
  needed: readonly string[] = [],
): Promise<Checkout | undefined> {
  const top = await findRepository(directory).catch(() => undefined);
  const commit = top && (await tryGit(top, ['rev-parse', '--quiet', '--verify', 'HEAD']));
  if (!top || !commit) return undefined;
  const inside = needed.filter((path) => isWithin(path, top));
  const [remote, branches, changed, untracked] = await Promise.all([
    tryGit(top, ['ls-remote', '--get-url']),
    runGit(top, ['branch', '--remotes', '--contains', commit]),
    runGit(top, ['status', '--porcelain', '--untracked-files=no']),
    inside.length > 0 ? runGit(top, ['--literal-pathspecs', 'ls-files', '--others', '--', ...inside]) : '',
  ]);
  return {
    top,
    address: remote && addressOf(remote, top),
    commit,
    isPushed: branches !== '',
    hasChanges: changed !== '' || untracked !== '',
  };
}

const addressOf = (remote: string, top: string): string =>
  existsSync(resolve(top, remote)) ? resolve(top, remote) : withoutCredentials(remote);
