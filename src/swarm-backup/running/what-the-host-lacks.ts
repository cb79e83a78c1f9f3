// What a restored service needs from the engine of a node, and no backup of a swarm has: settings in daemon.json, and configuration networks.
import type { GenericResource, Member } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { eligibleNodes } from '../../lab/swarm/service/placement.ts';
import type { ServiceProgress } from '../../lab/swarm/service/task-progress.ts';
import { createConfigNetwork } from '../file/config-networks.ts';
import type { Manifest } from '../file/manifest.ts';
import type { Missing } from './containers.ts';

/** Labels and resources of an engine, which only its own settings name. */
export function whySettings({ service }: ServiceProgress, members: readonly Member[]): Missing | undefined {
  const { Name, TaskTemplate } = service.Spec;
  const ready = members.filter(({ Status }) => Status.State === 'ready');
  const constraints = TaskTemplate.Placement?.Constraints ?? [];
  const labels = constraints.flatMap((one) => {
    const { label, value = '' } =
      /^\s*engine\.labels\.(?<label>\S+?)\s*==\s*(?<value>.*?)\s*$/i.exec(one)?.groups ?? {};
    const alone = { ...service.Spec, TaskTemplate: { Placement: { Constraints: [one] } } };
    return label !== undefined && eligibleNodes(alone, ready).length === 0 ? [`${label}=${value}`] : [];
  });
  const there = ready.flatMap(({ Description }) => kindsOf(Description.Resources?.GenericResources));
  const wanted = TaskTemplate.Resources?.Reservations?.GenericResources as
    readonly GenericResource[] | undefined;
  const resources = kindsOf(wanted).filter((kind) => !there.includes(kind));
  const settings = [
    ...(labels.length > 0 ? [`"labels": ${JSON.stringify(labels)}`] : []),
    ...(resources.length > 0
      ? [`"node-generic-resources": ${JSON.stringify(resources.map((kind) => `${kind}=…`))}`]
      : []),
  ];
  if (settings.length === 0) return undefined;
  return {
    id: service.ID,
    reason: `service ${Name} needs ${[...labels, ...resources].join(' and ')}, which no node's engine provides`,
    first: `add ${settings.join(', ')} to daemon.json on a node, and restart Docker there`,
    commands: ['systemctl restart docker'],
    isFinal: true,
  };
}

const kindsOf = (resources: readonly GenericResource[] | null = []): string[] =>
  (resources ?? []).flatMap((one) => (one.DiscreteResourceSpec ?? one.NamedResourceSpec)?.Kind ?? []);

/** A network of the swarm may take its settings from one that each node has for itself. */
export async function whyNetworks(
  { networks }: Pick<Engine, 'networks'>,
  { service }: ServiceProgress,
  { configNetworks = [] }: Pick<Manifest, 'configNetworks'>,
): Promise<Missing | undefined> {
  const { Name, TaskTemplate } = service.Spec;
  for (const { Target } of TaskTemplate.Networks ?? []) {
    const network = await ignoreNotFound(networks.inspect(Target));
    const needed = network?.ConfigFrom?.Network;
    if (!network || !needed || (await ignoreNotFound(networks.inspect(needed)))) continue;
    const settings = configNetworks.find(({ name }) => name === needed)?.settings;
    return {
      id: service.ID,
      reason: `service ${Name} needs the configuration network ${needed} of its node, from which ${network.Name} takes its settings`,
      first: `create the configuration network on each node, with the settings that it had there${settings ? ' (the command shows the settings from the manager)' : ''}`,
      commands: [createConfigNetwork({ name: needed, settings })],
      isFinal: true,
    };
  }
  return undefined;
}
