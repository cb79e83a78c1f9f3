// The relays of one `open`: one on each node for its published ports, and one beside each service that is reached directly.
import type { Duplex } from 'node:stream';
import { PassThrough } from 'node:stream';
import type { Engine } from '../../lab/engine/engine.ts';
import { startTool, type ToolOptions } from '../../lab/tool-container.ts';
import { serviceOf } from '../../swarm/service/containers.ts';
import { orTimedOut } from '../../support/abort.ts';
import { seconds } from '../../support/clock.ts';
import type { KeptDrill } from './find-kept.ts';
import { type LabPort, listRunning } from './ports.ts';
import { Relay, RELAY } from './relay.ts';

/** A node, or the name of a service. */
type Place = Engine | string;

const placeOf = ({ published, service }: LabPort): Place => published?.node ?? service;

export class Relays implements AsyncDisposable {
  readonly #drill: KeptDrill;
  readonly #current = new Map<Place, Promise<Relay>>();
  readonly #running = new Set<Relay>();

  constructor(drill: KeptDrill) {
    this.#drill = drill;
  }

  /** Returns the relay for this port, which it starts if there is none. @throws why it does not start */
  reach(port: LabPort): Promise<Relay> {
    const place = placeOf(port);
    const known = this.#current.get(place);
    if (known) return known;
    const started = this.#start(port);
    this.#current.set(place, started);
    const forget = (): void => this.#forget(place, started);
    started.then(({ ended }) => ended).then(forget, forget);
    return started;
  }

  /** @throws why nothing accepts the connection */
  async dial(port: LabPort): Promise<Duplex> {
    const { host = '127.0.0.1', port: number = port.target } = port.published ?? {};
    const address = `${host}:${number}`;
    const reached = this.reach(port);
    const relay = await reached;
    try {
      return await relay.dial(address);
    } catch (error) {
      if (port.published) throw error;
      // A container that was started again has another network.
      this.#forget(placeOf(port), reached);
      relay.retire();
      return (await this.reach(port)).dial(address);
    }
  }

  /** A relay also ends without this: with its input, and so with this process. */
  async [Symbol.asyncDispose](): Promise<void> {
    await orTimedOut(seconds(5), async () => {
      await Promise.allSettled(this.#current.values());
      for (const relay of this.#running) relay.close();
      await Promise.all([...this.#running].map(({ ended }) => ended));
    }).catch(() => undefined);
  }

  #forget(place: Place, relay: Promise<Relay>): void {
    if (this.#current.get(place) === relay) this.#current.delete(place);
  }

  async #start(port: LabPort): Promise<Relay> {
    const { node, network } = await this.#locate(port);
    // An input without an end: the relay writes to the program itself.
    const tool = { image: this.#drill.toolsImage, argv: RELAY, network, input: new PassThrough() };
    const relay = new Relay((await startTool(node, tool)).asSocket());
    this.#running.add(relay);
    void relay.ended.then(() => {
      tool.input.destroy();
      this.#running.delete(relay);
    });
    return relay;
  }

  async #locate({
    published,
    service,
  }: LabPort): Promise<{ node: Engine; network: NonNullable<ToolOptions['network']> }> {
    if (published) return { node: published.node, network: 'host' };
    const found = (await listRunning(this.#drill.nodes)).find(
      ({ container }) => serviceOf(container) === service,
    );
    if (!found) throw new Error('the service does not run');
    return { node: found.node, network: `container:${found.container.Id}` };
  }
}
