// What to do about a manager of which no copy is whole. Its engine has the swarm in memory, and reads these files only when it starts.
import type { Engine } from '../../lab/engine/engine.ts';
import { managersOf, probeSwarm } from '../engine/probe.ts';

const NO_RESTART =
  'Do not restart Docker on this manager: the swarm files on its disk may be damaged, and Docker may not be able to start with them.';

export async function adviseOnCopy(engine: Engine): Promise<string> {
  const probe = await probeSwarm(engine).catch(() => undefined);
  if (probe?.state !== 'manager')
    return 'This manager may have lost contact with the swarm. Check with `docker node ls` that the swarm works, then try again.';
  const others = managersOf(probe.members)
    .filter(({ ID, ManagerStatus }) => ID !== probe.nodeId && ManagerStatus?.Reachability === 'reachable')
    .map(({ Description }) => Description.Hostname);
  if (others.length > 0)
    return `${NO_RESTART} Back up another manager: ${others.toSorted().join(' or ')}. If the backup always fails on this manager, make it leave the swarm and join again.`;
  return (
    `${NO_RESTART} This is the only manager, so the swarm would be lost. Join a second manager with the command that ` +
    '`docker swarm join-token manager` prints, and back up the new manager.'
  );
}
