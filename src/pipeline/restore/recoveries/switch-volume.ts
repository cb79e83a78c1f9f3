// Switches a service to another volume, such as a restored one.
import type { ServiceSpec } from '../../../lab/engine/api.ts';
import { seconds } from '../../../support/clock.ts';
import { finding, usage } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { step, operatorCommand } from '../../../support/trace.ts';
import { editService } from '../../../lab/swarm/service/edit-service.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';

/** The volumes of a switch: from one to another. */
export interface VolumeSwitch {
  /** The volume that the service mounts, by its full name. */
  readonly from: string;
  readonly to: string;
}

const LIMIT = seconds(120);

/**
 * Replaces a mounted volume, and waits until the task uses the new one. The old volume stays.
 * @throws DrillError `no-mount` if the service does not mount `from`; `no-volume` if the node does not have `to`: the engine would create
 * an empty one
 */
export async function switchVolume(swarm: Swarm, service: string, { from, to }: VolumeSwitch): Promise<void> {
  if (from === to)
    throw usage(
      `switchVolume: \`from\` and \`to\` are the same volume, ${from}`,
      'Set `from` to the volume that the service mounts now, and `to` to the volume that replaces it.',
    );
  const manager = await swarm.manager();
  const { engine } = manager;
  const { Spec } = await engine.services.inspect(service);
  const mount = Spec.TaskTemplate.ContainerSpec?.Mounts?.find(
    ({ Type, Source }) => Type === 'volume' && Source === from,
  );
  if (!mount) throw finding(`service ${service}: does not mount the volume ${from}`, { code: 'no-mount' });
  const node = await swarm.nodeOf(service);
  const volumes = (await node.engine.volumes.list()).map(({ Name }) => Name);
  if (!volumes.includes(to))
    throw finding(
      `volume ${to}: does not exist on ${node.name}, so the service would start on an empty one`,
      {
        code: 'no-volume',
        node: node.name,
      },
    );
  // This replaces the mount at the same path. Adding `--mount-rm` would remove both.
  const change = `--mount-add type=volume,source=${to},target=${mount.Target}`;
  await step(
    `switch ${service} to the volume ${to}`,
    async () => {
      await editService(swarm, service, (spec) => withSource(spec, mount.Target, to));
      await waitUntil(`${service} to mount ${to}`, () => lookAtMount(swarm, service, to), { limit: LIMIT });
    },
    operatorCommand(manager, `docker service update ${change} ${service}`),
  );
}

function withSource(
  { TaskTemplate, ...spec }: ServiceSpec,
  path: string | undefined,
  volume: string,
): ServiceSpec {
  const { ContainerSpec } = TaskTemplate;
  const Mounts = ContainerSpec?.Mounts?.map((one) =>
    one.Target === path ? { ...one, Source: volume } : one,
  );
  return {
    ...spec,
    TaskTemplate: { ...TaskTemplate, ContainerSpec: { ...ContainerSpec, ...(Mounts && { Mounts }) } },
  };
}

async function lookAtMount(swarm: Swarm, service: string, to: string) {
  const { node, id } = await swarm.taskContainer(service);
  const { Mounts } = await node.engine.containers.inspect(id);
  const names = Mounts.flatMap(({ Name }) => (Name === undefined ? [] : [Name]));
  return names.includes(to) ? { done: true } : { notYet: `it mounts ${names.join(', ') || 'no volume'}` };
}
