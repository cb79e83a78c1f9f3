// Removes the placement constraints that a swarm file or an intent log lists as pins.
import { type PinnedServices, withoutPin } from '../../formats/swarm/pins.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { editService } from '../../lab/swarm/service/edit-service.ts';
import { step } from '../../support/trace.ts';

export async function unpinServices(engine: Engine, services: PinnedServices = []): Promise<void> {
  for (const { id, name, pin } of services)
    if (pin) await step(`unpin ${name}`, () => editService(engine, id, (spec) => withoutPin(spec, pin)));
}
