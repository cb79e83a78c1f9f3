// Runs `docker compose` on a node, in a container with the node's engine and the compose file that the drill has written there.
import { outputOf } from '../../../lab/engine/process.ts';
import type { ContainerProcess } from '../../../lab/engine/start-process.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { startTool } from '../../../lab/tool-container.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { Fields } from '../../../project/compose/raw.ts';
import { toShellExports } from '../../backup/methods/stack/git-stack/values.ts';
import { copyFiles } from '../host-files.ts';
import { asComposeFile } from '../overlay.ts';

/** On the node. The user's own folder there has only what a restore brings. */
export const folderOf = ({ name }: StackFacts): string => `/var/lib/swarm-drill/projects/${name}`;

export const nodeOfProjects = ({ nodes }: Swarm): Node => nodes[0] as Node;

/** @param name of the file in the project's folder */
export const writeComposeFile = (
  swarm: Swarm,
  stack: StackFacts,
  config: Fields,
  name = 'compose.yml',
): Promise<void> =>
  copyFiles(nodeOfProjects(swarm), [], {
    [`${folderOf(stack)}/${name}`]: asComposeFile(config),
    [`${folderOf(stack)}/values.sh`]: toShellExports(stack.project?.values ?? {}),
  });

/** Returns what Compose has printed if it failed, and else undefined. @param overlay one more compose file, as data */
export async function runCompose(
  swarm: Swarm,
  stack: StackFacts,
  words: readonly string[],
  overlay?: object,
): Promise<string | undefined> {
  const { exitCode, stdout, stderr } = await outputOf(await startCompose(swarm, stack, words, overlay));
  return exitCode === 0 ? undefined : `${stdout}${stderr}`;
}

export function startCompose(
  swarm: Swarm,
  stack: StackFacts,
  words: readonly string[],
  overlay?: object,
): Promise<ContainerProcess> {
  const folder = folderOf(stack);
  const script = 'cd "$0" && . ./values.sh && exec docker compose --ansi never "$@"';
  return startTool(nodeOfProjects(swarm).engine, {
    image: swarm.imageOf('compose'),
    argv: [
      'sh',
      '-c',
      script,
      folder,
      ...(overlay ? ['--file', 'compose.yml', '--file', '-'] : []),
      ...words,
    ],
    volumes: { [folder]: `${folder}:ro`, '/run/docker.sock': '/var/run/docker.sock' },
    input: overlay ? asComposeFile(overlay) : '',
  });
}
