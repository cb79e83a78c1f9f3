// The vault's git account as a remote: how git reaches it through a manager, and why a push to it failed.
import { createTool } from '../../../../../lab/tool-container.ts';
import type { Account } from '../../../../../model/account.ts';
import type { ArtifactWriter } from '../../../../../model/method.ts';
import { DrillError, finding } from '../../../../../support/errors.ts';
import { siblingModule } from '../../../../../support/project.ts';
import { quoteForShell } from '../../../../../support/program/shell.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import { FAILURES, classifyExit, type FailureKind } from '../../../../../lab/vault/failures.ts';
import { runGit, TRANSFER_LIMIT } from '../../../../../support/program/git.ts';
import { requireBranchAt, type BranchHead } from './work-tree.ts';

/** Starts a container with the account's key on a manager, and removes it when disposed. */
export async function openVaultRemote(account: Account, swarm: Swarm) {
  const manager = await swarm.manager();
  const { engine } = manager;
  const id = await createTool(
    engine,
    {
      image: swarm.imageOf('tools'),
      argv: ['sleep', 'infinity'],
      files: account.files,
      network: 'host',
    },
    { HostConfig: { Init: true } },
  );
  const remove = (): Promise<void> => engine.containers.remove(id);
  try {
    await engine.containers.start(id);
  } catch (error) {
    await remove();
    throw error;
  }
  const ssh = siblingModule(import.meta, 'ssh');
  const argv = [process.execPath, ssh, swarm.site.lab.host, manager.id, id];
  return {
    address: `ssh://vault${account.path}`,
    environment: { GIT_SSH_COMMAND: argv.map(quoteForShell).join(' '), GIT_SSH_VARIANT: 'simple' },
    [Symbol.asyncDispose]: remove,
  };
}

/**
 * Pushes the commit to the vault's git account, fast-forward only. Returns the account's address.
 * @throws DrillError `history-rewritten`, `vault-full`, `vault-refused`, `vault-unreachable`, `repository-locked`, `interrupted`,
 * `push-failed`, with the output of git and ssh
 */
export async function pushToVault(
  swarm: Swarm,
  head: BranchHead,
  { account }: ArtifactWriter,
): Promise<string> {
  const { top, branch, commit } = head;
  await using vault = await openVaultRemote(await account('git'), swarm);
  const { address, environment } = vault;
  await explainPushFailure(`cannot push ${branch} to the vault`, async () => {
    await runGit(top, ['push', '--quiet', address, `${commit}:refs/heads/${branch}`], {
      environment,
      limit: TRANSFER_LIMIT,
    });
    await requireBranchAt(address, head, environment);
  });
  return address;
}

const REWRITTEN: FailureKind = {
  code: 'history-rewritten',
  reason: "the branch in the vault's git repository has commits that are not in the local history",
  hint: "This backup method pushes your git repository to the vault. Either the local history was rewritten, or someone else pushed to the vault. Find out which. To keep both histories, set the backup option `branch` to a new name in the drill's code.",
};

/** What only git prints; the rest is common to all programs. */
const GIT_PATTERNS: readonly (readonly [RegExp, FailureKind])[] = [
  [/non-fast-forward|fetch first/, REWRITTEN],
  [/\.lock': File exists/, FAILURES.locked],
];
/** The server process of the push ended, and neither it nor ssh said why. */
const HUNG_UP = /hung up unexpectedly|unexpected disconnect|early EOF/;
const FAILED: FailureKind = {
  code: 'push-failed',
  reason: 'git failed',
  hint: 'Read the output of git in the details of the error. If git reports a bad or missing object, run `git fsck` in the git repository that the stack is deployed from.',
};

export function classifyPushFailure(output: string): FailureKind {
  const own = GIT_PATTERNS.find(([pattern]) => pattern.test(output))?.[1];
  const otherwise = HUNG_UP.test(output) ? FAILURES.interrupted : FAILED;
  return own ?? classifyExit({ name: 'git', failures: {} }, 1, output, { otherwise });
}

/**
 * Runs `work`, and classifies the error when git fails in it.
 * @param what could not be done, as the start of the error's message
 * @throws DrillError with blame `finding`
 */
export async function explainPushFailure<T>(what: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof DrillError) || !['git-failed', 'no-remote'].includes(error.code)) throw error;
    const output = error.output || error.message;
    const { code, reason, hint } = classifyPushFailure(output);
    // The error's message has the last line of git, the only reason for a failure that no pattern knows.
    throw finding(`${what}: ${code === FAILED.code ? error.message : reason}`, {
      code,
      hint,
      output,
      command: error.command,
    });
  }
}
