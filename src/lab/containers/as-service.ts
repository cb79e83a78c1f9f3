// Adapts a running container of production to the code with which drills sign in to a server.
import type { Engine } from '../engine/engine.ts';
import type { Swarm } from '../swarm/swarm.ts';
import type { ServiceRef } from './task.ts';

/** `exec` would kill processes on the host, so it does nothing here. @param id of the container */
export function asService(engine: Engine, service: string, id: string): ServiceRef {
  const node = { name: 'production', engine, exec: async () => '' };
  return { service, swarm: { taskContainer: async () => ({ node, id }) } as unknown as Swarm };
}
