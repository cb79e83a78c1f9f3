// Runs a program in a container like those that a service will have, before it has one: with its image, user, environment, volumes, secrets and
// configs, and without a network.
import type { ContainerSpec, ServiceSpec } from '../../../lab/engine/api.ts';
import { removeTool, stopOnAbort } from '../../../lab/tool-container.ts';
import { reasonOf } from '../../../support/errors.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { homeOf, type Session } from '../../deploy/session.ts';
import { asSettings } from '../../../support/program/typed-command.ts';
import { createContainer } from '../../deploy/project/start-services.ts';
import type { Command } from './command.ts';
import { notLoaded } from './explain.ts';
import type { RunOptions } from './in-service.ts';
import { endWhenSilent } from './silence.ts';
import { copyValues } from './values.ts';

/** As shells have it. */
const NOT_STARTED = 127;

/** @returns its standard output @throws DrillError `not-loaded`, a finding with the end of what it printed */
export async function runBeforeStart(
  session: Session,
  service: ServiceFacts,
  { argv, env, program }: Command,
  { input, silence, image, user }: RunOptions,
): Promise<string> {
  const node = homeOf(session, [service.fullName]);
  const { settings, spec } = await readSettings(session, service);
  const id = await node.engine.containers.create({
    ...settings,
    ...(image !== undefined && { Image: session.swarm.imageOf(image), User: '0:0', WorkingDir: '/' }),
    ...(user !== undefined && { User: user }),
    Entrypoint: [...argv],
    Cmd: [],
    Env: [...(settings.Env ?? []), ...asSettings(env)],
    OpenStdin: true,
    StdinOnce: true,
    HostConfig: { ...settings.HostConfig, NetworkMode: 'none' },
  });
  const printed: string[] = [];
  try {
    if (spec) await copyValues(session, spec, { node, id });
    const running = await node.engine.containers.startAttached(id, input).catch((error: unknown) => {
      throw notLoaded(program, NOT_STARTED, reasonOf(error));
    });
    stopOnAbort(node.engine, id, running);
    const output = await endWhenSilent(running.io, { program, input, silence, printed, node, id });
    const exitCode = await running.exitCode();
    if (exitCode !== 0) throw notLoaded(program, exitCode, [...printed, running.stderr()].join('\n'));
    return output;
  } finally {
    await removeTool(node.engine, id);
  }
}

/** @returns `spec`: of a service of the swarm, whose secrets and configs are no mounts */
async function readSettings(
  session: Session,
  service: ServiceFacts,
): Promise<{ readonly settings: ContainerSpec; readonly spec?: ServiceSpec }> {
  const { swarm, stacks } = session;
  const project = stacks.find(({ name }) => name === service.inProject?.project);
  if (project) {
    const { Id, Config, HostConfig } = await createContainer(session, project, service);
    const { Image, User, WorkingDir, Hostname, Env } = Config;
    const mounts = { VolumesFrom: [Id], CapAdd: HostConfig.CapAdd as string[] };
    return { settings: { Image, User, WorkingDir, Hostname, Env, HostConfig: mounts } };
  }
  const { Spec: spec } = await (await swarm.manager()).engine.services.inspect(service.fullName);
  return { settings: settingsOfTask(spec), spec };
}

function settingsOfTask({ TaskTemplate: { ContainerSpec = {} } }: ServiceSpec): ContainerSpec {
  const {
    Image = '',
    User = '',
    Dir = '',
    Env = [],
    Hostname = '',
    Mounts = [],
    CapabilityAdd,
  } = ContainerSpec as {
    readonly [K in 'Image' | 'User' | 'Dir' | 'Hostname']?: string;
  } & {
    readonly Env?: readonly string[];
    readonly Mounts?: readonly object[];
    readonly CapabilityAdd?: readonly string[];
  };
  return {
    Image,
    User,
    Hostname,
    Env,
    WorkingDir: Dir,
    HostConfig: { Mounts: Mounts as never, ...(CapabilityAdd && { CapAdd: [...CapabilityAdd] }) },
  };
}
