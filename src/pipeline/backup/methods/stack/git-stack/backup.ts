// The backup of a git stack: proves that what runs is a pushed commit, and records what that is.
import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import type { ArtifactWriter } from '../../../../../model/method.ts';
import { finding } from '../../../../../support/errors.ts';
import { step } from '../../../../../support/trace.ts';
import { isPredefined } from '../../../../../lab/swarm/network-spec.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import type { RecordedRemote } from '../git/fetch-commit.ts';
import { createTemporaryDirectory } from '../../../../../support/program/git.ts';
import {
  createBundle,
  readWorkTree,
  requireCommitted,
  type BranchHead,
  type RemoteOptions,
  type StackFilesInGit,
} from '../git/work-tree.ts';
import { readNodeObjects, readSwarmObjects, referencesOf, type SwarmObjects } from '../swarm-objects.ts';
import { externalVolumesOf, findOtherVolumes } from '../volumes.ts';
import { findDeployedDirectory, relativeBindsOf, withDirectory } from './bind-sources.ts';
import {
  findChanges,
  listUnpinnedImages,
  type StackObjects,
  toRunningStack,
  withNames,
  withReplicasOf,
} from './changes.ts';
import { Checkout } from './checkout.ts';
import { redactValues } from './values.ts';
import { dryRunDeploy } from './dry-run.ts';
import { renderStack, unpackStack, type StackCommit } from './stack-files.ts';
import { usedFiles } from './used-files.ts';

/** A stack, and the work tree that it was deployed from. */
export interface StackSource extends StackFilesInGit, RemoteOptions {
  readonly swarm: Swarm;
  readonly stack: string;
  /** Name of the branch at the remote. Default: the branch that is checked out. */
  readonly branch?: string;
  /** Services, as the compose files name them, whose replicas a scheduler or an autoscaler sets: any number is accepted. */
  readonly scaled?: readonly string[];
}

export type GitStackMetadata = Awaited<ReturnType<typeof backUpStack>>;

/** @param storeBranch makes sure that the commit is at its remote */
export async function backUpStack(
  source: StackSource,
  { put }: Pick<ArtifactWriter, 'put'>,
  storeBranch: (head: BranchHead) => Promise<RecordedRemote>,
) {
  const { swarm, stack, compose, env, scaled = [] } = source;
  const workTree = await step('check the work tree', () => readWorkTree(source));
  const { commit, top, prefix } = workTree;
  const branch = source.branch ?? workTree.branch;
  if (branch === undefined)
    throw finding(`the git work tree ${top} is on no branch (detached HEAD)`, {
      code: 'no-branch',
      hint: "Check out a branch in that work tree. Or, in the drill's code, set the option `branch` of `vault.keep` to the remote branch that the stack is deployed from.",
    });
  const stackCommit: StackCommit = { stack, commit, prefix, compose: [...compose], env };
  await using directory = await createTemporaryDirectory();
  const remote = await step('check that the commit is pushed', () => storeBranch({ top, branch, commit }));
  await using files = await step('unpack the commit', async () =>
    unpackStack(await swarm.manager(), top, stackCommit, directory.path),
  );
  const rendered = await step('render the compose files', () => renderStack(files));
  requireCommitted(workTree, usedFiles(rendered, stackCommit));
  const dryRun = await step('dry-run the deployment', () => dryRunDeploy(files));
  const objects = await readSwarmObjects(swarm);
  const running = toRunningStack(objects, stack);

  // The CLI resolved relative mounts where the commit was unpacked: compared are those of the directory that the stack was deployed from.
  const unpacked = { tree: `${files.directory}/tree`, prefix };
  const named = withNames(dryRun.services, objects);
  const deployedFrom = findDeployedDirectory(running.services, named, unpacked);
  const binds = deployedFrom === undefined ? [] : relativeBindsOf(named, unpacked);
  const services = deployedFrom === undefined ? named : withDirectory(named, unpacked, deployedFrom);
  const desired = { ...dryRun, services };

  const changes = [
    ...findChanges(withReplicasOf(desired, running, stack, scaled), desired, 'the compose files'),
    ...findOtherVolumes(services, await readNodeObjects(swarm)),
  ];
  if (deployedFrom !== undefined) {
    // What services mount from the work tree is a part of the stack, as a config is.
    await using checkout = await Checkout.unpack(swarm, { tar: files.tar, prefix, directory: deployedFrom });
    changes.push(...(await Promise.all(binds.map((path) => checkout.findOtherFiles(path)))).flat());
  }
  if (changes.length > 0) {
    const shown = redactValues(files.values, changes.join('; ')).replaceAll(unpacked.tree, '.');
    const legend = shown.includes(': was ') ? ' ("was" = in the commit, "is" = in the swarm)' : '';
    const scaling = shown.includes('.Replicated.Replicas')
      ? ' If an autoscaler sets the replicas of a service, list that service in the backup option `scaled`.'
      : '';
    throw finding(`stack ${stack} differs from commit ${commit.slice(0, 12)}${legend}: ${shown}`, {
      code: 'not-from-commit',
      hint: `Deploy the commit again, or put the manual changes into the compose files, commit and push. Then back up again.${scaling}`,
    });
  }
  await put('stack.json', Readable.from([JSON.stringify(createStackRecord(desired, objects), null, 2)]));
  const bundle = await step('bundle the history', () => createBundle(workTree, directory.path));
  await put('repository.bundle', createReadStream(bundle));
  return {
    ...stackCommit,
    branch,
    remote,
    /** On the nodes, where the compose files were; only if a service mounts a path relative to them. */
    directory: deployedFrom,
    /** What services mount from there, relative to it. */
    binds,
    /** Images that the compose files do not pin by digest; with the digest that ran, where the engine knew one. */
    unpinned: listUnpinnedImages(services, running.services),
    /** Secrets whose value is a file of the repository, readable by anyone who can read it. */
    secretsInRepository: desired.secrets.map(({ Name }) => Name),
  };
}

/** What no repository holds of a stack: it is kept next to the bundle. */
export type StackRecord = ReturnType<typeof createStackRecord>;

function createStackRecord(stack: StackObjects, objects: SwarmObjects) {
  const references = referencesOf(stack.services);
  const external = <T extends { readonly Name: string }>(
    kind: 'network' | 'config' | 'secret',
    all: readonly T[],
  ): T[] =>
    all.filter(
      ({ Name }) => references.has(`${kind} ${Name}`) && !stack[`${kind}s`].some((own) => own.Name === Name),
    );
  const specsOf = (list: SwarmObjects['configs']) => list.map(({ Spec }) => Spec);
  const namesOf = (list: readonly { readonly Name: string }[]) => list.map(({ Name }) => Name);
  return {
    ...stack,
    /** What the stack uses and does not consist of. */
    external: {
      /** Without their values. */
      secrets: external('secret', specsOf(objects.secrets)),
      configs: namesOf(external('config', specsOf(objects.configs))),
      networks: namesOf(external('network', objects.networks).filter((one) => !isPredefined(one))),
      volumes: externalVolumesOf(stack.services),
    },
  };
}
