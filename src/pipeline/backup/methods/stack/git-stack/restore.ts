// The restore of a git stack: deploys the recorded commit, after everything that would stop the deployment half-way was looked for.
import { posix } from 'node:path';
import { json } from 'node:stream/consumers';
import type { ArtifactReader } from '../../../../../model/method.ts';
import { DrillError, finding } from '../../../../../support/errors.ts';
import { commandLine } from '../../../../../support/program/shell.ts';
import { knowNames } from '../../../../../support/redaction/names.ts';
import { step, operatorCommand } from '../../../../../support/trace.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import { fetchCommit, type CommitOrigin } from '../git/fetch-commit.ts';
import { createTemporaryDirectory, type GitEnvironment } from '../../../../../support/program/git.ts';
import type { SealedSecrets } from '../sealed-secrets.ts';
import { readSwarmObjects } from '../swarm-objects.ts';
import type { GitStackMetadata, StackRecord } from './backup.ts';
import { layoutFor } from './bind-sources.ts';
import { findChanges, toRunningStack } from './changes.ts';
import { Checkout, type CheckoutOptions } from './checkout.ts';
import { redactValues } from './values.ts';
import { runPreflight } from './preflight.ts';
import { deployStack, unpackStack, type StackCommit, type StackFiles } from './stack-files.ts';

/** The swarm to deploy a stack on. */
export interface StackTarget {
  readonly swarm: Swarm;
  /** Values of external secrets; read only when the swarm does not have one of them. */
  readonly secrets: SealedSecrets;
  /** Address to fetch from. Default: the address that the backup recorded. */
  readonly remoteAddress?: string;
  readonly environment?: GitEnvironment;
}

/** What was deployed. */
export interface RedeployedStack {
  readonly commit: string;
  /** Where the commit came from; for the bundle, also why the remote could not be used. */
  readonly origin: CommitOrigin;
  readonly services: readonly string[];
  /** Names of the secrets that were created from the sealed file. */
  readonly secrets: readonly string[];
}

export async function restoreStack(
  artifact: ArtifactReader<GitStackMetadata>,
  { swarm, secrets, ...target }: StackTarget,
): Promise<RedeployedStack> {
  const { metadata } = artifact;
  const { stack } = metadata;
  const record = (await json(artifact.open('stack.json'))) as StackRecord;
  // Docker says which of them it has created before it fails.
  knowNames([...record.services, ...record.networks, ...record.configs].map(({ Name }) => Name));
  await using directory = await createTemporaryDirectory();
  const manager = await swarm.manager();
  const { repository, origin } = await step(
    'fetch the commit',
    () => fetchCommit(artifact, swarm, target, directory.path),
    operatorCommand(
      manager,
      `git clone <repository> ${CLONE} && git -C ${CLONE} checkout ${metadata.commit}`,
    ),
  );
  await using files = await step('unpack the commit', () =>
    unpackStack(manager, repository, metadata, directory.path),
  );
  const missing = await step('check what the stack needs', () => runPreflight(record, swarm, stack, secrets));
  if (metadata.directory !== undefined) {
    const options = { tar: files.tar, prefix: metadata.prefix, directory: metadata.directory };
    const { from, to } = layoutFor(metadata.directory, metadata.prefix);
    await step(
      'put the mounted files in place',
      () => putInPlace(swarm, options, metadata.binds),
      operatorCommand(
        manager,
        `mkdir -p ${to} && cp -a ${posix.join(CLONE, from)}/. ${to}/  # on every node`,
      ),
    );
  }
  const created = missing.map(({ Name }) => Name);
  // From a file: a value that is typed gets a line break at its end.
  const typedSecrets = created.map((name) => `docker secret create ${name} <file with its value>`);
  await step(
    'create secrets',
    async () => {
      for (const spec of missing) await manager.engine.secrets.create(spec);
    },
    created.length > 0 ? operatorCommand(manager, typedSecrets.join(' && ')) : {},
  );
  await step(
    `deploy the stack ${stack}`,
    () => deployAfterSecrets(files, metadata, created),
    operatorCommand(manager, deployCommand(metadata)),
  );
  await step('compare the stack with the record', async () => {
    const running = toRunningStack(await readSwarmObjects(swarm), stack);
    const found = findChanges(running, record, 'that definition');
    if (found.length > 0)
      throw finding(
        `the restored stack ${stack} differs from its definition in the backup: ${redactValues(files.values, found.join('; '))}`,
        {
          code: 'other-specs',
          hint: running.services.some(({ Name }) => !record.services.some((own) => own.Name === Name))
            ? `The swarm probably had a stack named ${stack} before the restore. In the drill's code, run \`docker stack rm ${stack}\` on a manager before the restore.`
            : `If the swarm already has a stack named ${stack} before the restore, make the drill's code run \`docker stack rm ${stack}\` first. Otherwise, check whether the Docker CLI version or the environment variables on the manager have changed since the backup.`,
        },
      );
  });
  return {
    commit: metadata.commit,
    origin,
    services: record.services.map(({ Name }) => Name).sort(),
    secrets: created,
  };
}

/** Where an operator clones the repository. */
const CLONE = 'stack';

/** Returns what an operator types to deploy the stack from the clone. `docker stack deploy` reads no env file, and replaces what is not set by nothing. */
export function deployCommand({
  stack,
  prefix,
  compose,
  env,
  directory = posix.join(CLONE, prefix),
}: Omit<StackCommit, 'commit'> & { readonly directory?: string | undefined }): string {
  const files = compose.flatMap((file) => ['--compose-file', file]);
  const steps = [
    commandLine(['cd', directory]),
    ...(env === undefined ? [] : ['set -a', commandLine(['.', `./${env}`])]),
    commandLine(['docker', 'stack', 'deploy', '--with-registry-auth', ...files, stack]),
  ];
  return `(${steps.join(' && ')})`;
}

/** @throws DrillError `bind-sources`, before anything is changed, when other files are there or a mounted path is nowhere */
async function putInPlace(swarm: Swarm, options: CheckoutOptions, binds: readonly string[]): Promise<void> {
  await using checkout = await Checkout.unpack(swarm, options);
  const differing = await checkout.findOtherFiles();
  const missing = await checkout.findMissing(binds);
  const reasons = [...differing, ...missing];
  if (reasons.length > 0)
    throw finding(
      `cannot restore the stack's bind-mounted files from the backed-up git commit, so nothing was deployed: ${reasons.join('; ')}`,
      {
        code: 'bind-sources',
        hint: [
          ...(differing.length > 0
            ? ["The restore does not overwrite changed files, so make the drill's code move them away first."]
            : []),
          ...(missing.length > 0
            ? [
                'Git cannot restore a path that was never committed, so back it up separately, and restore it before the stack.',
              ]
            : []),
        ].join(' '),
      },
    );
  await checkout.place();
}

/** @param secrets names of those that were created before */
async function deployAfterSecrets(
  files: StackFiles,
  { stack, directory }: GitStackMetadata,
  secrets: readonly string[],
): Promise<void> {
  await deployStack(files, directory === undefined ? {} : { directory }).catch((cause: unknown) => {
    if (!(cause instanceof DrillError) || cause.code !== 'stack-refused') throw cause;
    const created = secrets.map((name) => `Created secret ${name}\n`).join('');
    const removal =
      secrets.length > 0 ? `, then \`${commandLine(['docker', 'secret', 'rm', ...secrets])}\`` : '';
    throw finding(cause.message, {
      code: cause.code,
      output: `${created}${cause.output ?? ''}`,
      hint: `Fix the cause of this error, and run the drill again. The stack may be partly deployed, so if the drill's code retries in the same swarm, it must first run \`docker stack rm ${stack}\`${removal}.`,
      cause,
    });
  });
}
