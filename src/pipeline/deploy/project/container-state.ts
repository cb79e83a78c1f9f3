// Whether the containers of a project's service run. Compose starts them and leaves: only their engine knows more.
import type { ContainerInspection } from '../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { harmless } from '../../../support/redaction/sentence.ts';
import { STEADY_AFTER } from '../../../lab/swarm/service/steady.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { listOwn } from '../containers.ts';
import { nodeOfProjects } from './run-compose.ts';

export type ContainerState =
  /** `done`: it has ended without an error, and is not to start again. As in production, a container that is `unhealthy` gets requests. */
  | { readonly is: 'running' | 'unhealthy' | 'done' }
  /** `waiting`: Compose has not started it. `crashing`: the engine starts it again and again. `failed`: nothing starts it again. */
  | { readonly is: 'waiting' | 'crashing' | 'failed'; readonly reason: string };

type Named = Pick<ServiceFacts, 'name' | 'fullName'>;

/** Of several containers, that of one which does not run. */
export async function readState(swarm: Swarm, { name, fullName }: Named): Promise<ContainerState> {
  const { engine } = nodeOfProjects(swarm);
  const listed = await listOwn(engine, fullName);
  const all = await Promise.all(listed.map(({ Id }) => ignoreNotFound(engine.containers.inspect(Id))));
  const states = all.flatMap((container) => (container ? stateOf(name, container) : []));
  return (
    states.find((state) => 'reason' in state) ??
    states[0] ?? { is: 'waiting', reason: `${name} has no container` }
  );
}

function stateOf(name: string, { State, RestartCount }: ContainerInspection): ContainerState {
  const { Status, ExitCode, Error: error, StartedAt, Health } = State;
  if (error && Status !== 'running')
    return { is: 'failed', reason: `${name} can't start: ${harmless(error) || 'an error'}` };
  if (Status === 'created') return { is: 'waiting', reason: `${name} has not started` };
  const ended = `${name} has ended${ExitCode === 0 ? '' : `: non-zero exit (${ExitCode})`}`;
  if (Status === 'restarting') return { is: 'crashing', reason: ended };
  if (Status !== 'running') return ExitCode === 0 ? { is: 'done' } : { is: 'failed', reason: ended };
  if (RestartCount > 0 && Date.now() - Date.parse(StartedAt) < STEADY_AFTER * 1000)
    return { is: 'crashing', reason: `${name} has just started again` };
  return { is: Health?.Status === 'unhealthy' ? 'unhealthy' : 'running' };
}

/** Returns the state with the reason of the service that it waits for, if it does. */
export async function explainState(
  swarm: Swarm,
  service: Named & Pick<ServiceFacts, 'inProject'>,
): Promise<ContainerState> {
  const state = await readState(swarm, service);
  if (state.is !== 'waiting') return state;
  for (const other of service.inProject?.startsAfter ?? []) {
    const before = await readState(swarm, other);
    if (before.is === 'unhealthy') return { ...state, reason: `${state.reason}: ${other.name} is unhealthy` };
    if (before.is === 'failed' || before.is === 'crashing')
      return { ...state, reason: `${state.reason}: ${before.reason}` };
  }
  return state;
}
