// The restore of a git stack takes the recorded commit from its bundle if the remote has lost it, and refuses a damaged bundle.
import { readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { beforeEach, expect, test } from 'vitest';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';
import { fetchCommit } from '../../src/pipeline/backup/methods/stack/git/fetch-commit.ts';
import { describeError } from '../../src/support/errors.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { createTemporaryDirectory } from '../../src/support/program/git.ts';
import { createGitRepository, type GitRepository } from '../support/git-repository.ts';

let repository: GitRepository;
let commit: string;
beforeEach(async () => {
  const created = await createGitRepository({ 'stack.yml': 'services: {}\n' });
  repository = created;
  commit = await created.commit({ '.env': 'TAG=2\n' });
  return () => created[Symbol.asyncDispose]();
});

async function createBundleOf(...revisions: string[]): Promise<Buffer> {
  const path = `${repository.directory}.bundle`;
  await repository.git('bundle', 'create', '--quiet', path, ...revisions);
  return readFile(path);
}

/** Returns where the commit came from, and its env file. */
async function fetchWith(bundle: Buffer, address: string) {
  await using directory = await createTemporaryDirectory();
  const artifact = {
    metadata: { commit, branch: 'main', remote: { kind: 'work tree', address } },
    open: () => Readable.from([bundle]),
  } as unknown as Parameters<typeof fetchCommit>[0];
  // Only a remote at the vault needs a swarm.
  const fetched = await fetchCommit(artifact, {} as Swarm, {}, directory.path);
  const env = await runProgram('git', ['--git-dir', fetched.repository, 'show', `${commit}:.env`]);
  return { ...fetched.origin, env };
}

test('takes a commit that the remote lost by a forced push from the bundle, and says why', async () => {
  const bundle = await createBundleOf('HEAD', 'main');
  await repository.git('checkout', '--quiet', '--orphan', 'rewritten');
  await repository.git('commit', '--quiet', '--message', 'rewritten');
  await repository.git('push', '--quiet', '--force', 'origin', 'rewritten:main');
  expect(await fetchWith(bundle, repository.remote)).toEqual({
    from: 'bundle',
    because: expect.stringMatching(
      /branch main of the git remote no longer has the commit \(it was force-pushed to \w+\)/,
    ),
    env: 'TAG=2',
  });
});

test.for([
  {
    damage: 'without its prerequisite commits',
    bundle: () => createBundleOf('HEAD~1..HEAD', 'HEAD'),
    output: /prerequisite|[0-9a-f]{40}/,
  },
  { damage: 'that is empty', bundle: async () => Buffer.alloc(0), output: /git fetch: / },
  {
    damage: 'that was cut',
    async bundle() {
      const whole = await createBundleOf('HEAD', 'main');
      return whole.subarray(0, whole.length >> 1);
    },
    output: /git fetch: /,
  },
  {
    damage: 'with a flipped bit',
    async bundle() {
      const bytes = await createBundleOf('HEAD', 'main');
      const middle = bytes.length >> 1;
      bytes.writeUInt8(bytes.readUInt8(middle) ^ 1, middle);
      return bytes;
    },
    output: /git fetch: /,
  },
])('refuses a bundle $damage with both reasons when the remote is gone', async ({ bundle, output }) => {
  const error = await fetchWith(await bundle(), `${repository.remote}.gone`).catch((cause: unknown) => cause);
  expect(error).toMatchObject({
    code: 'commit-gone',
    blame: 'finding',
    message: expect.stringMatching(
      /: branch .* the git remote .*, and the git bundle in the backup is unusable too \(git/,
    ),
  });
  expect(describeError(error)).toMatch(output);
});
