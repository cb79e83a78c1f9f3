// Git stack: a stack's compose files in a git repository outside the swarm. The backup proves that what runs matches a commit and that
// the commit is pushed; the restore deploys that commit and no other.
import type { Limit, Method } from '../../../../../model/method.ts';
import { defineMethod } from '../../define.ts';
import type { RemoteKind } from '../git/fetch-commit.ts';
import { pushToVault } from '../git/vault-remote.ts';
import { requirePushed } from '../git/work-tree.ts';
import { backUpStack, type StackSource } from './backup.ts';
import { restoreStack, type RedeployedStack, type StackTarget } from './restore.ts';

export type { RedeployedStack, StackSource, StackTarget };

export interface GitStackOptions {
  /** Where the branch must be. Default: at a remote of the work tree. */
  readonly remote?: RemoteKind;
}

const LIMITS: readonly Limit[] = [
  {
    sentence:
      'anything outside the compose files: node labels, and networks, configs and volumes created outside the stack',
    loses: ['node labels'],
  },
  {
    sentence:
      'values of external secrets: the restore reads them from an age-encrypted file that you keep separately from this backup',
  },
  {
    sentence:
      'values that Docker assigns (ids, subnets, and published ports without a fixed number), and the cluster itself',
    loses: ['cluster identity'],
  },
  {
    sentence: 'images without a digest: their tag may name another image tomorrow',
  },
  {
    sentence: 'whether a Swarm job has already completed: the job runs again on the restored data',
  },
  { sentence: 'submodules and files in LFS: a commit contains only references to them' },
  {
    sentence:
      'uncommitted files in bind-mounted directories: a mount with a relative path gets only the committed files',
  },
];
const LIMITS_AT_VAULT: readonly Limit[] = [
  {
    sentence: 'encryption: git does not encrypt, so the backup server stores the repository in plain text',
    loses: ['encrypted in the vault'],
  },
];

/**
 * Backs up a stack that is deployed from a git repository, and restores it by deploying the recorded commit.
 *
 * The backup fails unless the work tree is clean, the commit is at the remote, and the running stack matches it. With
 * `remote: 'vault'` it pushes the commit to the vault's git account, fast-forward only, instead of expecting it at a remote.
 * It needs Docker CLI 23.0 or newer (`old-cli`) and a clone that is not shallow, and git must reach the remote without a prompt.
 *
 * The backup changes nothing: it runs `docker stack deploy` against a proxy that records the requests. The comparison
 * ignores image digests, Docker's defaults and assigned VXLAN IDs. The backup has `repository.bundle`, which `git
 * clone` reads, and `stack.json` with the definitions of all objects.
 *
 * The `env` file may have only lines that a shell and Compose read alike, so no unquoted `;` or `~` and no Windows line
 * endings. Messages show the variable's name in place of each value of four or more characters.
 *
 * The restore copies bind mounts with relative paths from the commit to every node.
 * It creates nothing if an external object, a secret's value or a node is missing, a subnet is taken, or an
 * object exists with another definition. It also fails if a file of a relative bind mount differs on a node, or exists
 * neither there nor in the commit.
 */
export function gitStack({ remote = 'work tree' }: GitStackOptions = {}): Method<
  StackSource,
  StackTarget,
  RedeployedStack
> {
  const atVault = remote === 'vault';
  return defineMethod({
    name: atVault ? 'git stack, remote vault' : 'git stack',
    limits: [...LIMITS, ...(atVault ? LIMITS_AT_VAULT : [])],
    backup: (source, artifact) =>
      backUpStack(source, artifact, async (head) => ({
        kind: remote,
        address: await (atVault ? pushToVault(source.swarm, head, artifact) : requirePushed(source, head)),
      })),

    restore: restoreStack,
  });
}
