// Why a restored service can't run yet, or not as it did, although the restore is complete: and what a person does first.
import type { Member, ServiceSpec, TaskInspection } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { ServiceProgress } from '../../lab/swarm/service/task-progress.ts';
import { eligibleNodes } from '../../lab/swarm/service/placement.ts';
import { timeOf } from '../../lab/swarm/service/steady.ts';
import type { Manifest } from '../file/manifest.ts';
import { type Missing, type RestoredSwarm, TASK_LABEL } from './containers.ts';

/** @param ran how many of its tasks ran when the backup was made @param missing why it does not have all its tasks, if it has not */
export function whyIdle(
  { service, desired, finished }: ServiceProgress,
  ran: number,
  missing: string | undefined,
): Missing | undefined {
  const name = service.Spec.Name;
  const idle = (reason: string, first: string, ...command: string[]): Missing => ({
    id: service.ID,
    reason: `service ${reason}`,
    first,
    commands: [commandLine(['docker', 'service', ...command])],
    isFinal: true,
  });
  if (service.Spec.Mode?.Replicated?.Replicas === 0)
    return idle(`${name} has 0 replicas`, 'scale it up if it has to run', 'scale', `${name}=1`);
  if (desired === 0 && finished.length > 0)
    return idle(
      `${name} has finished`,
      'start it again only if it needs to run a second time',
      // Without `--detach`, Docker reports a failure when the program of a service ends, unless it is a job.
      ...['update', '--detach', '--force', name],
    );
  if (ran === 0 && missing !== undefined)
    return idle(
      `${missing}, and did not run when the backup was made`,
      'look at its tasks',
      ...['ps', '--no-trunc', name],
    );
  return undefined;
}

/** Nodes that have not joined again. Swarm gives them some 30 s, then starts their tasks on others that fit. */
export function whyNodes({ service, due }: ServiceProgress, members: readonly Member[]): Missing | undefined {
  const fit = eligibleNodes(service.Spec, members);
  const away = fit.filter(({ Status }) => Status.State !== 'ready');
  const mayReturn = away.some(({ Status }) => Status.State === 'unknown');
  const needsThem =
    away.length === fit.length || due.some(({ Status }) => Status.Err?.startsWith('no suitable node'));
  if (away.length === 0 || !(mayReturn || needsThem)) return undefined;
  const names = away.map(({ Description }) => Description.Hostname).toSorted();
  return {
    id: service.ID,
    reason: `service ${service.Spec.Name} is eligible for nodes that have not rejoined the swarm (${names.join(', ')})`,
    ...replaceNodes(service.Spec),
    isFinal: !mayReturn,
  };
}

/** A new node has neither the labels nor the id of the one that it replaces. */
function replaceNodes({ Name, TaskTemplate }: ServiceSpec): Pick<Missing, 'first' | 'commands'> {
  const constraints = TaskTemplate.Placement?.Constraints ?? [];
  const ids = constraints.filter((one) => /^\s*node\.id\s*==/i.test(one));
  if (ids.length > 0)
    return {
      first: 'start those nodes, or let the service run on other nodes',
      commands: [
        commandLine(['docker', 'service', 'update', ...ids.flatMap((one) => ['--constraint-rm', one]), Name]),
      ],
    };
  const labels = constraints.flatMap((one) => {
    const { label, value } =
      /^\s*node\.labels\.(?<label>\S+?)\s*==\s*(?<value>.*?)\s*$/i.exec(one)?.groups ?? {};
    return label === undefined ? [] : ['--label-add', `${label}=${value}`];
  });
  const addLabels = commandLine(['docker', 'node', 'update', ...labels]);
  return {
    first: `start those nodes, or join new nodes${labels.length === 0 ? '' : `, and label each: ${addLabels} …`}`,
    commands: ['docker swarm join-token worker'],
  };
}

/** A service that is bound to the host name of the backup, where the host has another one now. */
export function whyHostName(
  { service }: ServiceProgress,
  { node }: Manifest,
  members: readonly Member[],
): Missing | undefined {
  const name = members.find(({ ID }) => ID === node.id)?.Description.Hostname ?? node.name;
  const constraints = service.Spec.TaskTemplate.Placement?.Constraints ?? [];
  const bound = constraints.find(
    (one) => /^node\.hostname *== *(?<name>\S+)$/.exec(one)?.groups?.['name'] === node.name,
  );
  if (bound === undefined || name === node.name) return undefined;
  const change = ['--constraint-rm', bound, '--constraint-add', `node.hostname==${name}`];
  return {
    id: service.ID,
    reason: `service ${service.Spec.Name} may run only on ${node.name}, and this host is ${name} now`,
    first: 'restore the old host name and restart Docker, or change the constraint',
    commands: [commandLine(['docker', 'service', 'update', ...change, service.Spec.Name])],
    isFinal: true,
  };
}

const errorsSince = (since: Date, tasks: readonly TaskInspection[]): string[] =>
  tasks.flatMap((task) => (timeOf(task) >= since.getTime() ? (task.Status.Err ?? []) : []));

/** That of a bind mount, or of a volume whose driver options name a folder of the host. */
const NO_PATH =
  /bind source path does not exist: (.*)|failed to mount local volume: mount (\/(?!\/)[^:]+):.*: no such file or directory/;

/** A port of the host that a container has which is no task. */
export async function whyPort(
  { containers }: Pick<Engine, 'containers'>,
  { service, tasks }: ServiceProgress,
  { since, manifest }: RestoredSwarm,
): Promise<Missing | undefined> {
  const { Name } = service.Spec;
  const here = tasks.filter(({ NodeID }) => NodeID === manifest.node.id);
  const [port] = errorsSince(since, here).flatMap((error) => TAKEN.exec(error)?.[1] ?? []);
  if (port === undefined) return undefined;
  const holder = (await containers.list()).find(
    ({ Labels, Ports }) => !(TASK_LABEL in Labels) && Ports.some((one) => String(one.PublicPort) === port),
  );
  if (!holder) return undefined;
  return {
    id: service.ID,
    reason: `service ${Name} needs port ${port} on its node, but the container ${holder.Names[0]?.slice(1)} is using it`,
    first: 'stop or change that container, then start the service again',
    commands: [commandLine(['docker', 'service', 'update', '--force', Name])],
    isFinal: true,
  };
}

const TAKEN =
  /(?:Bind for|host port for|listen \w+) \S*?:(\d+)\b.*(?:port is already allocated|address already in use)/i;

/** Paths of the host that are not there. Swarm starts no task without them. */
export function whyPaths({ service, tasks }: ServiceProgress, { since }: RestoredSwarm): Missing | undefined {
  const { Name } = service.Spec;
  const paths = errorsSince(since, tasks).flatMap(
    (error) => NO_PATH.exec(error)?.slice(1).filter(Boolean) ?? [],
  );
  if (paths.length === 0) return undefined;
  return {
    id: service.ID,
    reason: `service ${Name} does not run without its data (${[...new Set(paths)].join(', ')})`,
    first: 'restore the data, then start the service again',
    commands: [commandLine(['docker', 'service', 'update', '--force', Name])],
    isFinal: true,
  };
}
