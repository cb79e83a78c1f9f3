// Stacks on a swarm. A constraint holds each service back until a label of its node says that the data is there.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { holdService, startLabel } from '../../lab/swarm/service/hold.ts';
import { constrainServices, holdServices, releaseOn } from '../../pipeline/deploy/deploy.ts';
import { editContainer, editMounts, mountAdded } from '../../pipeline/deploy/edit-container.ts';
import { createExternals } from '../../pipeline/deploy/externals.ts';
import { heldBack } from '../../pipeline/deploy/overlay.ts';
import { homeOf, servicesOf, type Session } from '../../pipeline/deploy/session.ts';
import { withoutKnown } from '../../pipeline/restore/swarm/swarm-contents.ts';
import { minutes } from '../../support/clock.ts';
import { waitUntil } from '../../support/poll.ts';
import { listObjects } from '../../swarm-backup/engine/probe.ts';
import { editMember } from '../../lab/swarm/membership.ts';
import { listOfService, serviceOf } from '../../lab/swarm/service/containers.ts';
import { updateByForce } from '../../lab/swarm/service/edit-service.ts';
import { addedVolumes } from '../../project/drill-file/targets.ts';
import { stopContainers } from '../aside/containers.ts';
import type { Machine } from '../machine/machine.ts';
import { holdingSidecars } from '../plan/request.ts';
import { homesOf, membersFor } from '../plan/placement.ts';
import type { RestorePlan } from '../plan/plan.ts';
import { isDefined } from '../plan/survey.ts';
import { notLoading, type RealDeployment } from './real-deployment.ts';
import { isAlive } from '../../pipeline/deploy/containers.ts';

/** A database may have a long `stop_grace_period`. */
const TO_STOP = { limit: minutes(15) };

export function realStacks(plan: RestorePlan, session: Session): RealDeployment {
  const { request, placement } = plan;
  const [machine] = placement.machines;
  const { swarm } = session;
  const isBound = (service: string): boolean =>
    hasLocalData(plan, service) || placement.allowed.get(service)?.length === 1;
  const homes = new Map([...homesOf(placement)].filter(([service]) => isBound(service)));
  return {
    async deploy(values) {
      // Deploying a stack would update the other services, too.
      if (request.only) return mountAdded(swarm, addedVolumes(request.targets)).then(() => []);
      const known = await listObjects(machine.engine);
      const lacking = values.filter(({ kind, name }) => !known[`${kind}s`].some((one) => one.name === name));
      await createExternals(swarm, withoutKnown(request.stacks, known), lacking);
      for (const stack of request.stacks)
        await request.files.deployStack({ request, machine, stack }, heldBack(stack, session.addedVolumes));
      return [];
    },
    describeChanges: async () => [],
    async changeStart({ fullName }, change) {
      const { ContainerSpec: own } = (await machine.engine.services.inspect(fullName)).Spec.TaskTemplate;
      const start = await change({ entrypoint: own?.Command, command: own?.Args });
      if (start)
        await editContainer(swarm, fullName, (spec) => ({
          ...spec,
          Command: [...start.entrypoint],
          Args: [...start.command],
        }));
    },
    release: (_limit, services = servicesOf(session).map(({ fullName }) => fullName)) =>
      releaseOn(session, services, homes),
    hold: () => holdServices({ ...session, leftOut: notLoading(request, plan.survey) }),
    discard: () => endTasks(plan, session),
    unmount: (server, volume) => unmount(session, server, volume),
    settle() {
      const untouched = [...session.leftOut, ...tiedServices(plan).map(({ fullName }) => fullName)];
      return constrainServices({ ...session, leftOut: new Set(untouched) }, false);
    },
  };
}

const hasLocalData = ({ places, request }: RestorePlan, service: string): boolean =>
  request.targets.some((one) => one.kind === 'load' && one.services.includes(service)) ||
  places.some(
    ({ entries, services, isShare }) => entries.length > 0 && !isShare && services.includes(service),
  );

/** Returns the services that keep their constraint: their own would let them start on a node without their data. */
export const tiedServices = (plan: RestorePlan): ServiceFacts[] =>
  servicesOf(holdingSidecars(plan.request)).filter(
    (one) => hasLocalData(plan, one.fullName) && membersFor(one, plan.placement.members).length > 1,
  );

/** With `--only`, the services stay, and are held back. */
async function endTasks(
  { request, survey, placement: { machines } }: RestorePlan,
  { swarm }: Session,
): Promise<void> {
  const { services, nodes } = machines[0].engine;
  const names = [...survey.scope.stopped];
  for (const { ID, Spec } of await services.list()) {
    // A killed restore may have left the task that reads the secrets for a tool.
    const isReader =
      Spec.TaskTemplate.ContainerSpec?.Image === swarm.imageOf('tools') &&
      names.some((name) => Spec.Name.startsWith(name));
    if (names.includes(Spec.Name) ? !request.only : isReader) await ignoreNotFound(services.remove(ID));
  }
  const isOwn = (label: string): boolean => names.map(startLabel).includes(label);
  for (const { ID, Spec } of await nodes.list())
    if (Object.keys(Spec.Labels ?? {}).some(isOwn))
      await editMember(swarm, ID, ({ Labels = {}, ...spec }) => ({
        ...spec,
        Labels: Object.fromEntries(Object.entries(Labels).filter(([label]) => !isOwn(label))),
      }));
  for (const { Spec } of request.only ? await services.list() : [])
    if (names.includes(Spec.Name)) {
      await holdService(machines[0].engine, Spec);
      // Tasks that an earlier restore has started have the constraint already, so Swarm sees no change.
      await updateByForce(swarm, Spec.Name);
    }
  // An update that starts the new task first would never end the old one.
  const stopTasks = async (machine: Machine): Promise<unknown[]> => {
    const all = await listOfService(machine.engine);
    const left = all.filter(
      (one) => isDefined(one, request) && names.includes(serviceOf(one)) && isAlive(one),
    );
    if (request.only) await stopContainers(request, machine, left);
    return left;
  };
  await waitUntil(
    'the tasks to end',
    async () => {
      const left = (await Promise.all(machines.map(stopTasks))).flat();
      return left.length === 0 ? { done: true } : { notYet: `${left.length} still run` };
    },
    TO_STOP,
  );
}

/** An update alone could start the new task first, on the files that the old one has open. */
async function unmount(session: Session, { fullName }: ServiceFacts, volume: string): Promise<void> {
  const { swarm } = session;
  const { name, engine } = homeOf(session, [fullName]);
  await swarm.label(name, { [startLabel(fullName)]: 'no' });
  const isDown = async () =>
    (await listOfService(engine, fullName)).some(isAlive) ? { notYet: 'it still runs' } : { done: true };
  await waitUntil(`${fullName} to shut down`, isDown, TO_STOP);
  await editMounts(swarm, fullName, (mounts) => mounts.filter(({ Source }) => Source !== volume));
  for (const { Id } of await listOfService(engine, fullName))
    await ignoreNotFound(engine.containers.remove(Id));
}
