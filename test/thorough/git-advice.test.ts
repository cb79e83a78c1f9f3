// What git stacks advise when a work tree and its remote do not agree: each command runs as it is printed, and helps.
import { beforeEach, expect, test } from 'vitest';
import { readWorkTree, requireBranchAt } from '../../src/pipeline/backup/methods/stack/git/work-tree.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { followAdvice } from '../support/advice.ts';
import { createGitRepository, type GitRepository } from '../support/git-repository.ts';

let repository: GitRepository;
beforeEach(async () => {
  const created = await createGitRepository({ 'stack.yml': 'services: {}\n', '.gitignore': '*.env\n' });
  repository = created;
  return () => created[Symbol.asyncDispose]();
});

const inTree = (directory = repository.directory) => {
  const author = { GIT_AUTHOR_NAME: 'a', GIT_AUTHOR_EMAIL: 'a@example.org' };
  const env = { ...author, GIT_COMMITTER_NAME: 'a', GIT_COMMITTER_EMAIL: 'a@example.org' };
  return (command: string) => runProgram('sh', ['-euc', command], { cwd: directory, env });
};

/** Checks the work tree and its branch as a backup does. */
async function check(compose: readonly string[] = ['stack.yml'], directory = repository.directory) {
  const { top, commit } = await readWorkTree({ directory, compose });
  await requireBranchAt('origin', { top, commit, branch: 'main' }, {});
}
const failure = (...files: Parameters<typeof check>): Promise<unknown> =>
  check(...files).then(
    () => 'no error',
    (error: unknown) => error,
  );

test('commits that are not pushed, also of a detached HEAD', async () => {
  const run = inTree();
  await run('git checkout --quiet --detach; git commit --quiet --allow-empty --message ours');
  await followAdvice(await failure(), run);
  await check();
});

test.for(['a branch that is ahead', 'a branch that has diverged', 'commits that this clone never saw'])(
  '%s',
  async (state) => {
    const run = inTree();
    const other = `${repository.directory}-other`;
    await run(`git clone --quiet ${repository.remote} ${other}`);
    await inTree(other)('git commit --quiet --allow-empty --message theirs; git push --quiet origin main');
    if (state !== 'commits that this clone never saw') await run('git fetch --quiet');
    if (state === 'a branch that has diverged') await run('git commit --quiet --allow-empty --message ours');
    // A draft of another stack is no obstacle.
    await repository.write({ 'draft.yml': '' });
    await followAdvice(await failure(), run);
    if (state === 'a branch that has diverged') await followAdvice(await failure(), run);
    await check();
  },
);

test('a compose file that git ignores', async () => {
  await repository.write({ 'a b.env': '' });
  const run = inTree();
  await followAdvice(await failure(['stack.yml', 'a b.env']), run);
  await run('git commit --quiet --message added; git push --quiet origin main');
  await check(['stack.yml', 'a b.env']);
});

test('a shallow clone', async () => {
  await repository.commit({ more: '' });
  const shallow = `${repository.directory}-shallow`;
  await runProgram('git', ['clone', '--quiet', '--depth=1', `file://${repository.remote}`, shallow]);
  const error = await failure(['stack.yml'], shallow);
  expect(error).toMatchObject({ code: 'shallow-clone' });
  await followAdvice(error, inTree(shallow));
  await check(['stack.yml'], shallow);
});
