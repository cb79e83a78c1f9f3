// Runs a program in a container like those that a service will have, before it has one: with its image, user, environment, volumes, secrets and
// configs, and without a network.
import type { ServiceSpec } from '../../../lab/engine/api.ts';
import { removeTool, stopOnAbort } from '../../../lab/tool-container.ts';
import { reasonOf } from '../../../support/errors.ts';
import type { Node } from '../../../swarm/node/node.ts';
import type { ServiceFacts } from '../../compose/facts.ts';
import { homeOf, type Session } from '../../deploy/session.ts';
import { asSettings } from '../../../support/program/typed-command.ts';
import type { Command } from './command.ts';
import { notLoaded } from './explain.ts';
import type { RunOptions } from './in-service.ts';
import { endWhenSilent } from './silence.ts';
import { copyValues } from './values.ts';

/** As shells have it. */
const NOT_STARTED = 127;

/** @throws DrillError `not-loaded`, a finding with the end of what it printed */
export async function runBeforeStart(
  session: Session,
  { fullName }: ServiceFacts,
  { argv, env, program }: Command,
  { input, silence }: RunOptions,
): Promise<void> {
  const node = homeOf(session, [fullName]);
  const { Spec } = await (await session.swarm.manager()).engine.services.inspect(fullName);
  const id = await createContainer(node, Spec, argv, env);
  const printed: string[] = [];
  try {
    await copyValues(session, Spec, { node, id });
    const running = await node.engine.containers.startAttached(id, input).catch((error: unknown) => {
      throw notLoaded(program, NOT_STARTED, reasonOf(error));
    });
    stopOnAbort(node.engine, id, running);
    await endWhenSilent(running.io, { program, input, silence, printed, node, id });
    const exitCode = await running.exitCode();
    if (exitCode !== 0) throw notLoaded(program, exitCode, [...printed, running.stderr()].join('\n'));
  } finally {
    await removeTool(node.engine, id);
  }
}

function createContainer(
  { engine }: Node,
  { TaskTemplate: { ContainerSpec = {} } }: ServiceSpec,
  argv: readonly string[],
  env: Command['env'],
): Promise<string> {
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
  return engine.containers.create({
    Image,
    Entrypoint: [...argv],
    Cmd: [],
    User,
    WorkingDir: Dir,
    Hostname,
    Env: [...Env, ...asSettings(env)],
    OpenStdin: true,
    StdinOnce: true,
    HostConfig: {
      NetworkMode: 'none',
      Mounts: Mounts as never,
      ...(CapabilityAdd && { CapAdd: [...CapabilityAdd] }),
    },
  });
}
