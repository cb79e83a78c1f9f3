// Deploys the stacks of a drill from the user's own files, with every service held back until its data is there.
import { dirname } from 'node:path';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { stackDeployOptions } from '../../lab/swarm/docker-cli.ts';
import { editMember } from '../../lab/swarm/membership.ts';
import { SERVICE_LABEL } from '../../lab/swarm/service/containers.ts';
import { editService, updateByForce } from '../../lab/swarm/service/edit-service.ts';
import { startLabel, withHold } from '../../lab/swarm/service/hold.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { DrillError, finding, reasonOf } from '../../support/errors.ts';
import { lastLine } from '../../support/program/command-reason.ts';
import { commandLine } from '../../support/program/shell.ts';
import { operatorCommand, step } from '../../support/trace.ts';
import { execWithValues, redactValues } from '../backup/methods/stack/git-stack/values.ts';
import { type AdaptOptions, adaptStack } from './adapt.ts';
import { copyToNode, createBindSources } from './host-files.ts';
import { asComposeFile, heldBack } from './overlay.ts';
import { servicesOf, type Session } from './session.ts';

/**
 * Deploys one stack after the other, in the order of the drill file: one may need a network of another.
 * @returns what is not as in the user's files, one sentence each
 * @throws DrillError `stack-refused` with the reason of `docker stack deploy`
 */
export async function deployStacks(session: Session): Promise<string[]> {
  const { swarm, ofProject = [], restoredFiles: restored = [] } = session;
  for (const stack of session.stacks) {
    await Promise.all(swarm.nodes.map((node) => createBindSources(node, stack, { ofProject, restored })));
    await deployStack(session, stack, heldBack(stack, session.addedVolumes));
  }
  return describeStackChanges(session);
}

const optionsOf = ({ swarm, nodes, leftOut, reach }: Session): AdaptOptions => ({
  ...swarm.kernel,
  dropped: nodes.dropped,
  leftOut,
  reach,
});

export const describeStackChanges = (session: Session): string[] =>
  session.stacks.flatMap((stack) => adaptStack(stack, optionsOf(session)).differences);

/** Deploys a stack with the changes that the lab needs. @param held one more compose file, as `heldBack` returns it */
export async function deployStack(session: Session, stack: StackFacts, held: object): Promise<void> {
  const { swarm, env } = session;
  const { name, files } = stack;
  const { overlay, edits } = adaptStack(stack, optionsOf(session));
  const overlays = Object.fromEntries(
    [overlay, held].map((one, index) => [`/run/swarm-drill/${name}-${index}.json`, asComposeFile(one)]),
  );
  const manager = await swarm.manager();
  const [options] = await Promise.all([stackDeployOptions(manager), copyToNode(manager, stack, overlays)]);
  const deploy = (paths: readonly string[], more: readonly string[] = []): string[] => [
    ...['docker', 'stack', 'deploy', ...more],
    ...[...paths.flatMap((path) => ['--compose-file', path]), name],
  ];
  await step(
    `deploy the stack ${name}`,
    async () => {
      try {
        const directory = dirname(files[0] ?? '/');
        await execWithValues(manager, deploy([...files, ...Object.keys(overlays)], options), {
          directory,
          env,
        });
      } catch (error) {
        if (!(error instanceof DrillError) || error.code !== 'command-failed') throw error;
        const output = redactValues(env, error.output ?? '');
        throw finding(`docker stack deploy ${name}: ${lastLine(output) ?? reasonOf(error)}`, {
          code: 'stack-refused',
          node: manager.name,
          output,
        });
      }
    },
    operatorCommand(manager, commandLine(deploy(files))),
  );
  await Promise.all([...edits].map(([service, edit]) => editService(swarm, service, edit)));
}

/** Lets services start: those with data of their own on the node that has it, all others anywhere. */
export async function releaseServices(session: Session, services = namesOf(session)): Promise<void> {
  const pinned = servicesOf(session).filter((service) => isPinnedInLab(session, service));
  const homes = new Map(pinned.map(({ fullName }) => [fullName, session.nodes.homes.get(fullName) ?? '']));
  await releaseOn(session, services, homes);
}

/** All storage of the lab is local, so a service that mounts anything stays on one node. */
export const isPinnedInLab = ({ addedVolumes }: Session, { fullName, mode, mounts }: ServiceFacts): boolean =>
  mode.startsWith('replicated') &&
  (addedVolumes?.has(fullName) === true || mounts.some(({ kind }) => kind === 'volume' || kind === 'bind'));

/** @param homes by full name, the only node on which a service may start */
export async function releaseOn(
  session: Session,
  services: readonly string[],
  homes: ReadonlyMap<string, string>,
): Promise<void> {
  const { swarm } = session;
  for (const { name } of swarm.nodes) {
    const here = services.filter((service) => (homes.get(service) ?? name) === name);
    await swarm.label(name, startLabels(here, 'yes'));
  }
  await startGlobalJobs(session, services);
}

/**
 * Adds the constraint that holds services back, or removes it and its labels when they run: after the loss of a node, Swarm then moves them as
 * it does in production. Their tasks go on running. Jobs keep it, because a changed job runs again.
 */
export async function constrainServices(session: Session, isHeld: boolean): Promise<void> {
  const { swarm } = session;
  const { engine } = await swarm.manager();
  const there = (await engine.services.list()).map(({ Spec }) => Spec.Name);
  const services = servicesOf(session).filter(
    ({ fullName, mode }) => there.includes(fullName) && !mode.endsWith('job'),
  );
  await Promise.all(
    services.map(({ fullName }) => editService(swarm, fullName, (spec) => withHold(spec, isHeld))),
  );
  if (isHeld) return;
  const own = services.map(({ fullName }) => startLabel(fullName));
  for (const { ID } of await engine.nodes.list())
    await editMember(swarm, ID, ({ Labels = {}, ...spec }) => {
      const others = Object.entries(Labels).filter(([name]) => !own.includes(name));
      return { ...spec, Labels: Object.fromEntries(others) };
    });
}

const namesOf = (session: Session): readonly string[] => servicesOf(session).map(({ fullName }) => fullName);

const startLabels = (services: readonly string[], value: 'yes' | 'no'): Record<string, string> =>
  Object.fromEntries(services.map((service) => [startLabel(service), value]));

/** The swarm creates the tasks of a global job when the job is created or updated, but not when a node gets the label that it needs. */
async function startGlobalJobs({ swarm }: Session, services: readonly string[]): Promise<void> {
  const { engine } = await swarm.manager();
  const jobs = (await engine.services.list()).filter(
    ({ Spec }) => Spec.Mode?.GlobalJob !== undefined && services.includes(Spec.Name),
  );
  for (const { ID } of jobs) {
    if ((await engine.tasks.list({ service: [ID] })).length === 0) await updateByForce(swarm, ID);
  }
}

/** Kills every task, and lets none start. Their ports are free afterwards: a task that is slow to stop would keep the next from starting. */
export async function holdServices(session: Session): Promise<void> {
  const { nodes } = session.swarm;
  const services = namesOf(session);
  for (const { name } of nodes) await session.swarm.label(name, startLabels(services, 'no'));
  await Promise.all(
    nodes.map(async ({ engine }) => {
      const running = await engine.containers.list({ filters: { label: [SERVICE_LABEL] } });
      const held = running.filter(({ Labels }) => services.includes(Labels[SERVICE_LABEL] ?? ''));
      await Promise.all(held.map(({ Id }) => ignoreNotFound(engine.containers.remove(Id))));
    }),
  );
}
