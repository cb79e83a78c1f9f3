// The files of one commit on a manager, where the docker CLI renders and deploys them.
import { createReadStream } from 'node:fs';
import { posix } from 'node:path';
import { DrillError, finding, reasonOf } from '../../../../../support/errors.ts';
import { commandName, reasonIn } from '../../../../../support/program/command-reason.ts';
import { requireStackConfig, stackDeployOptions } from '../../../../../lab/swarm/docker-cli.ts';
import type { Node } from '../../../../../lab/swarm/node/node.ts';
import { exportCommit } from '../git/export-commit.ts';
import { runGit } from '../../../../../support/program/git.ts';
import { execWithValues, redactValues } from './values.ts';
import { parseEnvFile } from '../../../../../support/env-file/env-file.ts';

/** The files of a commit that make up a stack. */
export interface StackCommit {
  readonly stack: string;
  readonly commit: string;
  /** Directory in the repository that `compose` and `env` are relative to: empty, or with a trailing slash. */
  readonly prefix: string;
  readonly compose: readonly string[];
  readonly env?: string | undefined;
}

export type StackFiles = Awaited<ReturnType<typeof unpackStack>>;

/**
 * Unpacks the commit on the node, and nothing that is not in the commit. Disposal removes the files there.
 * @param directory a temporary directory on this machine
 * @throws DrillError `env-file`
 */
export async function unpackStack(
  node: Node,
  repository: string,
  stackCommit: StackCommit,
  directory: string,
) {
  const { commit, prefix, env } = stackCommit;
  const text = env === undefined ? '' : await runGit(repository, ['show', `${commit}:${prefix}${env}`]);
  const values = parseEnvFile(text, env ?? '', { dialect: 'portable' });
  const tar = await exportCommit(repository, commit, directory);
  return {
    ...(await unpackOn(node, tar)),
    node,
    /** Path of a tar of the files on this machine. */
    tar,
    commit: stackCommit,
    /** Of the env file. */
    values,
  };
}

/** Reads all of its input, even when tar fails: an engine takes minutes to notice that nothing reads any more. */
const UNPACK =
  'umask 077; mkdir "$0/tree"; code=0; tar -x -o -C "$0/tree" || code=$?; cat >/dev/null; exit $code';

/** Unpacks a tar of this machine into `tree` of a new directory on the node, which is removed when disposed. */
export async function unpackOn(node: Node, tar: string) {
  const directory = (await node.exec(['mktemp', '-d', '/tmp/swarm-drill-stack-XXXXXX'])).trim();
  const remove = async (): Promise<void> => {
    await node.exec(['rm', '-rf', directory]);
  };
  try {
    await node.exec(['sh', '-euc', UNPACK, directory], { input: createReadStream(tar) });
  } catch (error) {
    await remove();
    throw error;
  }
  return { directory, [Symbol.asyncDispose]: remove };
}

/**
 * Returns the compose files merged into one, with all values filled in and paths relative to the repository.
 * @throws DrillError `compose-invalid`, `old-cli`
 */
export async function renderStack(files: StackFiles): Promise<string> {
  await requireStackConfig(files.node);
  const config = await runStackCommand(files, ['config'], { code: 'compose-invalid' });
  return config.replaceAll(`${files.directory}/tree`, '.');
}

/**
 * Runs `docker stack deploy`.
 * @param target the socket of a proxy for the engine, and the directory on the node that has the compose files
 * @throws DrillError `stack-refused`; its output lists what the CLI created before it failed
 */
export async function deployStack(
  files: StackFiles,
  target: { readonly socket?: string; readonly directory?: string } = {},
): Promise<void> {
  const options = await stackDeployOptions(files.node);
  await runStackCommand(files, ['deploy', ...options], {
    code: 'stack-refused',
    operands: [files.commit.stack],
    ...target,
  });
}

async function runStackCommand(
  { node, directory: unpacked, commit: { compose, prefix }, values }: StackFiles,
  command: readonly string[],
  {
    code,
    operands = [],
    // A DOCKER_HOST of the env file is for the stack.
    socket = '/run/docker.sock',
    directory = posix.join(unpacked, 'tree', prefix),
  }: {
    readonly code: string;
    readonly operands?: readonly string[];
    readonly socket?: string;
    readonly directory?: string;
  },
): Promise<string> {
  const files = compose.flatMap((file) => ['--compose-file', file]);
  const argv = ['docker', '--host', `unix://${socket}`, 'stack', ...command, ...files, ...operands];
  try {
    return await execWithValues(node, argv, { directory, env: values });
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== 'command-failed') throw error;
    const output = redactValues(values, error.output ?? '').replaceAll(`${unpacked}/tree/`, '');
    throw finding(`${commandName(argv)}: ${reasonIn('docker', output) ?? reasonOf(error)}`, {
      code,
      command: argv.join(' '),
      node: node.name,
      output,
      ...(/: no such file/.test(output) && {
        hint: 'Commit the missing file: the stack is read from the git commit, not from the work tree.',
      }),
    });
  }
}
