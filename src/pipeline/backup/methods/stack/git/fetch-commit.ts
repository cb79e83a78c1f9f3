// Brings back the recorded commit and no other: from the remote, or from the bundle when the remote no longer has it.
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { ArtifactReader } from '../../../../../model/method.ts';
import { DrillError, finding, reasonOf } from '../../../../../support/errors.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import { runGit, TRANSFER_LIMIT, tryGit, type GitEnvironment } from '../../../../../support/program/git.ts';
import { openVaultRemote } from './vault-remote.ts';

export type RemoteKind = 'work tree' | 'vault';

/** Where a restore finds the branch; without a password. */
export interface RecordedRemote {
  readonly kind: RemoteKind;
  readonly address: string;
}

export type CommitOrigin =
  | { readonly from: 'remote' }
  /** `because`: what was wrong with the remote. */
  | { readonly from: 'bundle'; readonly because: string };

/** Compares every object with its hash. */
const FETCH = ['-c', 'fetch.fsckObjects=true', 'fetch', '--quiet', '--no-tags'];

/**
 * Fetches the recorded commit into a bare repository in `directory`; from `remoteAddress` where it is given.
 * @throws DrillError `commit-gone`, with what was wrong with the remote and with the bundle
 */
export async function fetchCommit(
  artifact: ArtifactReader<{
    readonly commit: string;
    readonly branch: string;
    readonly remote: RecordedRemote;
  }>,
  swarm: Swarm,
  {
    remoteAddress,
    environment = {},
  }: { readonly remoteAddress?: string; readonly environment?: GitEnvironment },
  directory: string,
): Promise<{ readonly repository: string; readonly origin: CommitOrigin }> {
  const { commit, branch, remote } = artifact.metadata;
  await using vault =
    remote.kind === 'vault' && remoteAddress === undefined
      ? await openVaultRemote(await artifact.account('git'), swarm)
      : undefined;
  const repository = join(directory, 'repository.git');
  await runGit(directory, ['init', '--quiet', '--bare', repository]);
  const place = vault ?? { address: remoteAddress ?? remote.address, environment };
  const because = await fetchFromRemote(repository, commit, branch, place);
  if (because === undefined) return { repository, origin: { from: 'remote' } };
  const bundle = join(directory, 'repository.bundle');
  try {
    await pipeline(artifact.open('repository.bundle'), createWriteStream(bundle, { mode: 0o600 }));
    await runGit(repository, [...FETCH, bundle, 'HEAD'], { limit: TRANSFER_LIMIT });
    await runGit(repository, ['cat-file', '-e', `${commit}^{commit}`]);
  } catch (cause) {
    throw finding(
      `cannot get commit ${commit.slice(0, 12)}: ${because}, and the git bundle in the backup is unusable too (${reasonOf(cause)})`,
      {
        code: 'commit-gone',
        hint: `Find a clone of the git repository that still has this commit on branch ${branch}. In the drill's code, set the option \`remoteAddress\` of \`restoreInto\` to the clone's git URL, or to its absolute path on this machine.`,
        output: cause instanceof DrillError ? cause.output : undefined,
        cause,
      },
    );
  }
  return { repository, origin: { from: 'bundle', because } };
}

/** Returns why the remote can't be used; undefined when the commit was fetched. */
async function fetchFromRemote(
  repository: string,
  commit: string,
  branch: string,
  { address, environment }: { readonly address: string; readonly environment: GitEnvironment },
): Promise<string | undefined> {
  try {
    const refs = ['--', address, `refs/heads/${branch}`];
    await runGit(repository, [...FETCH, ...refs], { environment, limit: TRANSFER_LIMIT });
  } catch (error) {
    return `branch ${branch} can't be fetched from the git remote (${reasonOf(error)})`;
  }
  const found = await tryGit(repository, ['merge-base', '--is-ancestor', commit, 'FETCH_HEAD']);
  if (found !== undefined) return undefined;
  const head = await runGit(repository, ['rev-parse', '--short=12', 'FETCH_HEAD']);
  return `branch ${branch} of the git remote no longer has the commit (it was force-pushed to ${head})`;
}
