// A git work tree as a backup requires it: clean, with a full history, and at the commit that its remote has, too.
import { existsSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { finding } from '../../../../../support/errors.ts';
import { commandLine } from '../../../../../support/program/shell.ts';
import { knowNames } from '../../../../../support/redaction/names.ts';
import { withoutCredentials } from '../../../../../support/redaction/passwords.ts';
import { runGit, TRANSFER_LIMIT, tryGit, type GitEnvironment } from '../../../../../support/program/git.ts';

export interface StackFilesInGit {
  /** A directory of the repository; paths below are relative to it. */
  readonly directory: string;
  /** In the order in which they are given to `docker stack deploy`. */
  readonly compose: readonly string[];
  /** A file of `NAME=value` lines for the variables of the compose files. */
  readonly env?: string;
}

type WorkTreeState = Awaited<ReturnType<typeof readWorkTree>>;

/** A commit, and the branch of the remote that must be at it. */
export interface BranchHead extends Pick<WorkTreeState, 'top' | 'commit'> {
  readonly branch: string;
}

/** @throws DrillError `no-repository`, `no-commit`, `shallow-clone`, `untracked-file` */
export async function readWorkTree({ directory, compose, env }: StackFilesInGit) {
  const prefix = await runGit(directory, ['rev-parse', '--show-prefix'], { code: 'no-repository' });
  const commit = await tryGit(directory, ['rev-parse', '--quiet', '--verify', 'HEAD']);
  if (commit === undefined)
    throw finding(`the current git branch in ${directory} has no commit yet`, {
      code: 'no-commit',
      hint: 'In that directory, commit and push the files that the stack is deployed from. Then run the drill again.',
    });
  if ((await runGit(directory, ['rev-parse', '--is-shallow-repository'])) === 'true')
    throw finding('the work tree is a shallow clone: its bundle would not hold the full history', {
      code: 'shallow-clone',
      hint: 'Run `git fetch --unshallow`.',
    });
  const top = await runGit(directory, ['rev-parse', '--show-toplevel']);
  const files = [...compose, ...(env === undefined ? [] : [env])].map((file) => posix.normalize(file));
  const tracked = new Set((await runGit(directory, ['ls-files', '-z', '--', '.', ...files])).split('\0'));
  const untracked = files.filter((file) => !tracked.has(file));
  if (untracked.length > 0)
    throw finding(`the stack needs files that git does not track: ${untracked.join(', ')}`, {
      code: 'untracked-file',
      hint: `Check that these files exist. Run \`${commandLine(['git', 'add', '--force', '--', ...untracked])}\`, then commit and push. The option --force also adds files that .gitignore hides from \`git status\`.`,
    });
  return {
    commit,
    /** The repository's top directory. */
    top,
    /** `directory` within the repository: empty, or with a trailing slash. */
    prefix,
    /** The branch that is checked out; undefined when HEAD is detached. */
    branch: await tryGit(directory, ['symbolic-ref', '--quiet', '--short', 'HEAD']),
    changes: await listChanges(top),
  };
}

/** Returns the files that differ from the commit, or that no commit has, relative to the top directory, with the status of git, e.g. `??`. */
async function listChanges(top: string) {
  const status = ['status', '--porcelain=v1', '-z', '--no-renames'];
  const changes = await runGit(top, [...status, '--untracked-files=all', '--ignore-submodules=none']);
  return changes
    .split('\0')
    .filter(Boolean)
    .map((line) => ({ status: line.slice(0, 2).trim(), path: line.slice(3) }));
}

/**
 * Refuses changes of files that the stack uses. The repository may have other stacks, and drafts.
 * @param used files and directories, relative to the top directory; `.` is all of it
 * @throws DrillError `dirty-tree`
 */
export function requireCommitted({ commit, changes }: WorkTreeState, used: readonly string[]): void {
  const found = changes.filter(({ path }) =>
    used.some((one) => one === '.' || one === path || path.startsWith(`${one}/`)),
  );
  if (found.length > 0)
    throw finding(
      `the work tree differs from its commit ${commit.slice(0, 12)}; \`git status --short\` shows: ${found.map(({ status, path }) => `${status} ${path}`).join(', ')}`,
      {
        code: 'dirty-tree',
        hint: 'Commit and push these changes, or undo them. Then back up again. Uncommitted changes are not backed up.',
      },
    );
}

export interface RemoteOptions {
  /** Name of a remote of the work tree. Default `origin`. Not used with the vault. */
  readonly remoteName?: string;
  /** For git, e.g. GIT_SSH_COMMAND. Nothing secret. */
  readonly environment?: GitEnvironment;
}

/**
 * Expects the branch of the remote to be at the commit. Returns the remote's address, without a password; a local path is absolute.
 * @throws DrillError `no-remote`, `unpushed`, `moved`
 */
export async function requirePushed(
  { remoteName = 'origin', environment = {} }: RemoteOptions,
  head: BranchHead,
): Promise<string> {
  // Git takes an address, too, which may have a password.
  if (/^[\w.-]+$/.test(remoteName)) knowNames([remoteName]);
  await requireBranchAt(remoteName, head, environment);
  const address = await runGit(head.top, ['remote', 'get-url', remoteName], { code: 'no-remote' });
  const path = resolve(head.top, address);
  return existsSync(path) ? path : withoutCredentials(address);
}

/**
 * Asks the remote itself, not the state of the last fetch, whether the branch is at the commit.
 * @param remote a remote's name, or an address
 * @throws DrillError `no-remote`, `unpushed`, `moved`
 */
export async function requireBranchAt(
  remote: string,
  { top, branch, commit }: BranchHead,
  environment: GitEnvironment,
): Promise<void> {
  const answer = await runGit(top, ['ls-remote', '--', remote, `refs/heads/${branch}`], {
    environment,
    code: 'no-remote',
  });
  const [theirs = ''] = answer.split(/\s/);
  if (theirs === commit) return;
  const place = theirs ? `is at commit ${theirs.slice(0, 12)}` : 'does not exist';
  const reason = `branch ${branch} of ${remote} ${place}, but the local work tree is at commit ${commit.slice(0, 12)}`;
  // What this clone has never seen is no ancestor either.
  if (!theirs || (await tryGit(top, ['merge-base', '--is-ancestor', theirs, commit])) !== undefined)
    throw finding(reason, {
      code: 'unpushed',
      hint: `Run \`${commandLine(['git', 'push', remote, `HEAD:refs/heads/${branch}`])}\`.`,
    });
  const pull = commandLine(['git', 'pull', '--no-rebase', '--no-edit', remote, branch]);
  throw finding(reason, {
    code: 'moved',
    hint: `The remote branch has commits that the local work tree lacks. Run \`${pull}\` in ${top}. Then run the drill again, so that it deploys and backs up the new commit.`,
  });
}

/** Writes the commit with its full history into one file that git can clone from. @throws DrillError `moved` */
export async function createBundle(
  { top, commit, branch }: WorkTreeState,
  directory: string,
): Promise<string> {
  const path = join(directory, 'repository.bundle');
  const refs = ['HEAD', ...(branch ? [`refs/heads/${branch}`] : [])];
  await runGit(top, ['bundle', 'create', '--quiet', path, ...refs], { limit: TRANSFER_LIMIT });
  const heads = await runGit(top, ['bundle', 'list-heads', path, 'HEAD']);
  if (!heads.startsWith(commit))
    throw finding('the work tree moved to another commit during the backup', {
      code: 'moved',
      hint: 'Back up again.',
    });
  return path;
}
