// What to do about a manager of which no copy is whole. Its engine has the swarm in memory, and reads these files only when it starts.
import type { Engine } from '../../lab/engine/engine.ts';
import { managersOf, probeSwarm } from '../engine/probe.ts';

const NO_RESTART =
  'Do not restart this engine: it does not notice damaged files while it runs, and may not start with them.';

export async function adviseOnCopy(engine: Engine): Promise<string> {
  const probe = await probeSwarm(engine).catch(() => undefined);
  if (probe?.state !== 'manager') return 'See with `docker node ls` whether the swarm works, then try again.';
  const others = managersOf(probe.members)
    .filter(({ ID, ManagerStatus }) => ID !== probe.nodeId && ManagerStatus?.Reachability === 'reachable')
    .map(({ Description }) => Description.Hostname);
  if (others.length > 0)
    return `${NO_RESTART} Back up another manager: ${others.toSorted().join(' or ')}. If it fails here each time, let this one leave and join again.`;
  return (
    `${NO_RESTART} It is the only manager: the swarm would be lost. Let a second one join, with the command that ` +
    '`docker swarm join-token manager` prints, and back that one up.'
  );
}
