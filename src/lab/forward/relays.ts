// The relays into one lab: one on each node for its published ports, and one beside each service that is reached directly.
import type { Duplex } from 'node:stream';
import { PassThrough } from 'node:stream';
import type { Engine } from '../engine/engine.ts';
import { startTool, type ToolOptions } from '../tool-container.ts';
import { orTimedOut } from '../../support/abort.ts';
import { seconds } from '../../support/clock.ts';
import { Relay, RELAY } from './relay.ts';
import { scaled } from '../../support/timeout-scale.ts';

export interface LabPort {
  /** Full name. */
  readonly service: string;
  /** Of the container. */
  readonly target: number;
  /** The address that the server listens on in its container. Default 127.0.0.1. */
  readonly address?: string;
  /** Where a node has it. Without this, it is reached beside the container. */
  readonly published?: { readonly node: Engine; readonly host: string; readonly port: number };
}

export interface ServiceContainer {
  readonly node: Engine;
  readonly id: string;
}

type FindContainer = (service: string) => Promise<ServiceContainer>;

/** A node, or the name of a service. */
type Place = Engine | string;

const placeOf = ({ published, service }: LabPort): Place => published?.node ?? service;

export class Relays implements AsyncDisposable {
  readonly #toolsImage: string;
  readonly #findContainer: FindContainer;
  readonly #current = new Map<Place, Promise<Relay>>();
  readonly #running = new Set<Relay>();

  constructor(toolsImage: string, findContainer: FindContainer) {
    this.#toolsImage = toolsImage;
    this.#findContainer = findContainer;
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
    const { host = port.address ?? '127.0.0.1', port: number = port.target } = port.published ?? {};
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
    await orTimedOut(scaled(seconds(5)), async () => {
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
    const tool = { image: this.#toolsImage, argv: RELAY, network, input: new PassThrough() };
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
    const { node, id } = await this.#findContainer(service);
    return { node, network: `container:${id}` };
  }
}
