// Plans what happens to the existing containers and services, or explains why the restore refuses.
import { containerName } from '../../lab/containers/volume.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { isOfSwarm } from '../../pipeline/deploy/containers.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { servicesOf } from '../../pipeline/deploy/session.ts';
import { addedVolumes } from '../../project/drill-file/targets.ts';
import { anonymousVolume } from '../../project/mounts/lookup.ts';
import { serviceOf } from '../../lab/swarm/service/containers.ts';
import { dockerOn } from '../machine/machine.ts';
import { hasService, isSelected, type RestoreRequest } from './request.ts';
import { listRunning, type Placement } from './placement.ts';
import { note, type Row, stop } from './row.ts';
import { isDefined, type SeenMachine, type Survey } from './survey.ts';

export const SET_ASIDE =
  'Check that this is the right machine. If so, add --set-aside: the restore then keeps the existing data under another name, and writes a rollback script.';

export async function judgeUse(
  request: RestoreRequest,
  survey: Survey,
  placement: Placement,
): Promise<Row[]> {
  const { inUse, machines, scope } = survey;
  const { creates: subject, hasNodes } = orchestratorOf(request);
  if (inUse.length > 0 && !request.setsAside)
    return [stop(subject, `already exist: ${inUse.join(', ')}`, SET_ASIDE)];
  const containers = machines.flatMap((seen) => seen.containers);
  const defined = containers.filter((one) => isDefined(one, request));
  const replaced = defined.filter((one) => scope.replaced.has(serviceOf(one)));
  const list = (what: string, some: readonly ContainerSummary[]): Row[] =>
    some.length === 0 ? [] : [note('containers', `${what}: ${some.map(containerName).sort().join(', ')}`)];
  return [
    ...list(
      'will be stopped and replaced, after their anonymous volumes and own files are set aside',
      replaced,
    ),
    ...list(
      'may write to the data, and will be stopped during the restore',
      defined.filter((one) => !replaced.includes(one)),
    ),
    ...list(
      'belong to no active service, and will be stopped',
      containers.filter((one) => !defined.includes(one)),
    ),
    ...replaced.flatMap((one) => judgeUnselected(request, one)),
    ...(await Promise.all(machines.map((seen) => judgeUnstoppable(request, seen)))).flat(),
    ...(hasNodes ? await judgeStacks(request, survey, placement) : []),
  ];
}

/** By path in the container. An earlier restore may have given a volume a name that the compose file lacks. */
export const unnamedVolumesOf = (container: ContainerSummary): Record<string, string> =>
  Object.fromEntries(
    container.Mounts.flatMap(({ Name = '', Destination }) =>
      /^[\da-f]{64}$/.test(Name) || Name === anonymousVolume(serviceOf(container), Destination)
        ? [[Destination, Name]]
        : [],
    ),
  );

/** A new container does not get the anonymous volumes of the old one. */
function judgeUnselected(request: RestoreRequest, container: ContainerSummary): Row[] {
  const unnamed = unnamedVolumesOf(container);
  return request.targets
    .filter((target) => !isSelected(request, target))
    .filter((target) => {
      const added = [...(addedVolumes([target]).get(serviceOf(container)) ?? [])];
      const isServer =
        'service' in target && target.service.fullName === serviceOf(container) && added.length === 0;
      return (
        added.some(([volume, path]) => (unnamed[path] ?? volume) !== volume) ||
        (isServer && Object.keys(unnamed).length > 0)
      );
    })
    .map(({ name }) =>
      stop(
        `container ${containerName(container)}`,
        `has to be replaced, and its anonymous volume has the data of ${name}, which is not selected`,
        `Add --only ${name}.`,
      ),
    );
}

/** Docker deletes a container of `run --rm` when it stops, and Swarm replaces a task at once. */
async function judgeUnstoppable(
  request: RestoreRequest,
  { machine, containers, places }: SeenMachine,
): Promise<Row[]> {
  const others = new Set([
    ...containers.filter((one) => !(isDefined(one, request) && isOfSwarm(one))),
    ...places.flatMap(({ writers }) => writers),
  ]);
  const rows = [...others].map(async (one) => {
    const subject = `container ${containerName(one)}`;
    const first = (...words: string[]): string => `Stop it first: ${dockerOn(machine, ...words)}`;
    if (isOfSwarm(one))
      return stop(
        subject,
        'can write to the data, and belongs to another service of the swarm',
        first('service', 'scale', `${serviceOf(one)}=0`),
      );
    return (await ignoreNotFound(machine.engine.containers.inspect(one.Id)))?.HostConfig.AutoRemove
      ? stop(
          subject,
          'can write to the data, and Docker deletes it when it stops',
          first('stop', containerName(one)),
        )
      : [];
  });
  return (await Promise.all(rows)).flat();
}

async function judgeStacks(
  request: RestoreRequest,
  { scope }: Survey,
  { machines, members }: Placement,
): Promise<Row[]> {
  const needsStack = (names: readonly string[]): Row =>
    stop(
      '--only',
      `needs a deployed stack, and the swarm lacks ${names.join(', ')}`,
      'Restore without --only.',
    );
  if (members.length === 0) return request.only ? [needsStack([...scope.stopped])] : [];
  const deployed = (await machines[0].engine.services.list()).map(({ Spec }) => Spec.Name);
  const missing = [...scope.stopped].filter((name) => !deployed.includes(name) && !request.leftOut.has(name));
  const running = (await listRunning(machines[0])).filter(({ service }) => scope.stopped.has(service));
  return [
    ...(request.only && missing.length > 0 ? [needsStack(missing)] : []),
    ...members
      .filter(({ ID }) => running.some(({ node }) => node === ID))
      .map(({ Description }) => Description.Hostname)
      .filter((name) => !machines.some((machine) => machine.name === name))
      .map((name) =>
        stop(
          `node ${name}`,
          'may hold data of the services to restore, but swarm-drill has no access to this node',
          `To give swarm-drill access to the node, add --node ssh://<user>@${name} to the command.`,
        ),
      ),
  ];
}

export function judgeNameConflicts(request: RestoreRequest, seen: SeenMachine): Row[] {
  const strangers = seen.strangers.filter((one) => !isDefined(one, request));
  return [
    // A dump must never be loaded into the database of a stack that is called like the project, or the other way round.
    ...strangers
      .filter((one) => hasService(request, serviceOf(one)))
      .map((one) =>
        stop(
          `container ${containerName(one)}`,
          `belongs to a ${isOfSwarm(one) ? 'stack' : 'project'} with the same name as the application to restore`,
          'Remove the existing stack or project first, or restore on another machine.',
        ),
      ),
    ...strangers
      .map(containerName)
      .filter((name) => servicesOf(request).some(({ inProject }) => inProject?.hosts[0] === name))
      .map((name) =>
        stop(
          `container ${name}`,
          'does not belong to this project, but uses a container name that one of its services needs',
          `Rename it: ${dockerOn(seen.machine, 'rename', name, `${name}-old`)}`,
        ),
      ),
  ];
}
