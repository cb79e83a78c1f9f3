// Starts what a runbook has started once more, without any data: for what is asked of empty volumes.
import type { ServiceSpec } from '../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { minutes } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import { emptyVolume } from '../../../lab/containers/empty-volume.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { isOfHost } from '../../../project/mounts/data.ts';
import { isOfSwarm, listOwn } from '../../deploy/containers.ts';
import { emptyMount } from '../../deploy/empty-mount.ts';
import { copyFiles } from '../../deploy/host-files.ts';
import type { Session } from '../../deploy/session.ts';
import type { BroughtAlong } from '../../scripts/brought-along.ts';

/**
 * The services keep their settings, secrets and networks. The runbook itself is not followed again: a careful one stops where the backup is
 * missing, and nothing would run that could be asked.
 */
export async function startWithoutData(
  { swarm }: Pick<Session, 'swarm'>,
  { files, values }: BroughtAlong,
): Promise<void> {
  const { engine } = await swarm.manager();
  const services = (await engine.services.list()).map(({ Spec }) => Spec);
  for (const { Name } of services) await ignoreNotFound(engine.services.remove(Name));
  const folders = services.flatMap(writtenFolders);
  await Promise.all(
    swarm.nodes.map(async (node) => {
      await removeData(swarm, node);
      for (const path of new Set([...folders, ...(await foldersOfContainers(node))]))
        await emptyMount({ swarm, node, name: path });
    }),
  );
  // A service may write to the folder of its settings.
  await copyFiles(swarm.nodes[0] as Node, files, values);
  for (const service of services) await engine.services.create(service);
  for (const { engine: own } of swarm.nodes)
    for (const { Id, Labels } of await own.containers.list({ all: true }))
      if (!isOfSwarm({ Labels })) await own.containers.start(Id);
}

const writtenFolders = ({ TaskTemplate }: ServiceSpec): string[] =>
  (TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap(({ Type, Source = '', ReadOnly }) =>
    Type === 'bind' && ReadOnly !== true && !isOfHost(Source) ? Source : [],
  );

/** Returns what the containers of `docker compose` and `docker run` may write to. */
async function foldersOfContainers({ engine }: Node): Promise<string[]> {
  const all = await Promise.all((await listOwn(engine)).map(({ Id }) => engine.containers.inspect(Id)));
  return all
    .flatMap(({ Mounts }) => Mounts)
    .flatMap(({ Type, Source, RW }) => (Type === 'bind' && RW && !isOfHost(Source) ? Source : []));
}

/** Removes the containers of services and all volumes. Other containers, as `docker compose` starts them, keep theirs, without anything in it. */
const removeData = async (swarm: Swarm, node: Node): Promise<void> => {
  const { containers, volumes } = node.engine;
  await waitUntil(
    `the volumes of ${node.name} to be free`,
    async () => {
      const left = await containers.list({ all: true });
      // Tasks of removed services may still be ending.
      const ofTasks = left.filter(isOfSwarm);
      for (const { Id } of ofTasks) await ignoreNotFound(containers.remove(Id));
      for (const { Id, State } of left)
        if (State === 'running' && !ofTasks.some((one) => one.Id === Id)) await containers.stop(Id);
      return ofTasks.length === 0 ? { done: undefined } : { notYet: 'tasks are ending' };
    },
    { limit: minutes(2) },
  );
  for (const { Name: name } of await volumes.list())
    await volumes.remove(name).catch(() => emptyVolume({ swarm, node, name }));
};
