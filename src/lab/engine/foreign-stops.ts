// Tells the containers that this process ends, as a disaster does, from those that somebody else ends.
import type Docker from 'dockerode';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type { Labels } from './api.ts';
import { sendRequest } from './request.ts';

/** Ids or names of the containers that this process has stopped, killed or removed, and not started since. */
export const endedHere = new Set<string>();

interface ContainerEvent {
  readonly Actor: { readonly ID: string; readonly Attributes: Labels };
}

/**
 * Calls `listener` with the labels of each container that another client of the engine stops, kills or removes. A container that exits by
 * itself has none of these events.
 * @param label filters, such as `swarm-drill.run=<id>`
 */
export async function followForeignStops(
  docker: Docker,
  label: readonly string[],
  listener: (labels: Labels) => void,
): Promise<Disposable> {
  const query = { filters: { type: ['container'], event: ['kill', 'destroy'], label } };
  const input = await sendRequest<Readable>(docker, {
    method: 'GET',
    path: '/events',
    query,
    isStream: true,
  });
  createInterface({ input })
    // An engine that has gone is noticed by the next request.
    .on('error', () => undefined)
    .on('line', (line) => {
      if (!line.endsWith('}')) return;
      const { ID, Attributes } = (JSON.parse(line) as ContainerEvent).Actor;
      if (!endedHere.has(ID) && !endedHere.has(Attributes['name'] ?? ID)) listener(Attributes);
    });
  return { [Symbol.dispose]: () => void input.destroy() };
}
