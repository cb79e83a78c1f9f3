// Whether the engine of a manager can still create overlay networks after a forced initialisation (docs/reference/swarm-facts.md).
import { randomUUID } from 'node:crypto';
import type { Engine } from '../engine/engine.ts';
import { EngineError } from '../engine/errors.ts';
import { waitUntil } from '../../support/poll.ts';

/** The engine has tried to create the network by itself, as if it were in no swarm. It does so until it is restarted. */
export const OUTSIDE_SWARM = 'no VNI provided';

/** Creates a network and removes it: the engine answers as a manager that leads in either case. */
export async function canCreateOverlay(engine: Engine): Promise<boolean> {
  const Name = `swarm-drill-${randomUUID()}`;
  const isCreated = await waitUntil('an overlay network', async () => {
    try {
      await engine.networks.create({ Name, Driver: 'overlay' });
      return { done: true };
    } catch (error) {
      if (error instanceof EngineError && error.message.includes(OUTSIDE_SWARM)) return { done: false };
      throw error;
    }
  });
  if (isCreated) await engine.networks.remove(Name);
  return isCreated;
}
