// A branch of the project's repository that keeps files for machines which are thrown away. The work tree, the index and the branches of
// the checkout stay as they are.
import { existsSync, globSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PARTS } from '../../../pipeline/verify/trends/parts/memory.ts';
import { CONTENTS } from '../../../pipeline/verify/trends/remembered.ts';
import { LEDGER_FILE, LEDGER_HEAD_FILE } from '../../evidence/format/files.ts';
import { type DrillError, labFailure, reasonOf, usage } from '../../../support/errors.ts';
import { createPrivateFolder } from '../../../support/private-folder.ts';
import { runProgram } from '../../../support/program/command.ts';
import { MANIFEST_NODES } from '../../../pipeline/verify/trends/manifest-nodes.ts';

/** Has what people signed about runs, and the pages that show it, in a folder for each run: its other files are with the CI job. */
export const ATTESTED = 'attested';
const FETCHED = 'refs/swarm-drill/ledger';
/** For a repository without an identity, such as the checkout of a CI job. */
const SETTINGS = ['core.autocrlf=false', 'user.name=swarm-drill', 'user.email=swarm-drill@localhost'];

export interface BranchOfOrigin {
  readonly branch: string;
  /** A directory in the repository. */
  readonly repository: string;
}

const MEMORY_FILES = [CONTENTS, PARTS, MANIFEST_NODES].map((folder) => `${folder}/*.json`);
/** Returns the files with what drills remember. */
export const memoriesIn = (directory: string): string[] => globSync(MEMORY_FILES, { cwd: directory });
/** A ledger without signatures has no signed head. */
export const filesIn = (directory: string): string[] =>
  globSync([LEDGER_FILE, LEDGER_HEAD_FILE, ...MEMORY_FILES], { cwd: directory });

/** Reads the branch into a directory and an index outside of the work tree, which is not touched. */
export async function readBranch(where: BranchOfOrigin) {
  await using cleanup = new AsyncDisposableStack();
  const { path: directory } = cleanup.use(await createPrivateFolder({ at: tmpdir() }));
  const parent = await fetchHead(where).catch((error: unknown) => {
    throw unreachable(where, 'fetched', error);
  });
  const gitDirectory = await git(where, ['rev-parse', '--absolute-git-dir']);
  const inDirectory = (...args: readonly string[]): Promise<string> =>
    runProgram('git', [...SETTINGS.flatMap((one) => ['-c', one]), `--work-tree=${directory}`, ...args], {
      cwd: directory,
      env: { GIT_DIR: gitDirectory, GIT_INDEX_FILE: join(directory, '.index') },
    });
  if (parent !== undefined) await inDirectory('read-tree', '-u', '--reset', parent);
  const held = cleanup.move();
  return {
    /** With the files of the branch. */
    directory,
    /** The newest commit; undefined if there is no such branch. */
    parent,
    /** Commits the files in `directory` on top of the branch. @returns the commit */
    async commit(message: string) {
      const attested = existsSync(join(directory, ATTESTED)) ? [ATTESTED] : [];
      await inDirectory('add', '--force', '--', ...filesIn(directory), ...attested);
      const tree = await inDirectory('write-tree');
      return inDirectory('commit-tree', tree, ...(parent === undefined ? [] : ['-p', parent]), '-m', message);
    },
    /** @throws DrillError `ledger-branch`, also if another machine was faster */
    async push(commit: string) {
      await git(where, ['push', '--quiet', 'origin', `${commit}:refs/heads/${where.branch}`]).catch(
        (error: unknown) => {
          throw unreachable(where, 'pushed to', error);
        },
      );
    },
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

/** Returns the newest commit of the branch; undefined if there is no such branch. */
async function fetchHead(where: BranchOfOrigin): Promise<string | undefined> {
  const ref = `refs/heads/${where.branch}`;
  if ((await git(where, ['ls-remote', 'origin', ref])) === '') return undefined;
  await git(where, ['fetch', '--quiet', '--no-tags', '--depth=1', 'origin', `+${ref}:${FETCHED}`]);
  return git(where, ['rev-parse', FETCHED]);
}

const git = ({ repository }: BranchOfOrigin, args: readonly string[]): Promise<string> =>
  // Never a question: no one watches.
  runProgram('git', args, { cwd: repository, env: { GIT_TERMINAL_PROMPT: '0' } });

const unreachable = ({ branch }: BranchOfOrigin, what: string, cause: unknown): DrillError =>
  labFailure(
    `the Git branch ${branch}, which stores the results of CI runs, can't be ${what}: ${reasonOf(cause)}`,
    {
      code: 'ledger-branch',
      hint: 'Check the URL of the Git remote `origin`. Also check that the token of the CI job has permission to fetch and push this branch.',
      cause,
    },
  );

/** As `readBranch`. @throws DrillError `usage` also if there is no such branch: only a run creates it */
export async function readExisting(where: BranchOfOrigin) {
  await using held = new AsyncDisposableStack();
  const stored = held.use(await readBranch(where));
  if (stored.parent === undefined)
    throw usage(
      `origin has no branch ${where.branch}`,
      'Set --ledger-branch to the git branch that holds the ledger (the list of all runs), e.g. swarm-drill-ledger.',
    );
  held.move();
  return stored;
}
