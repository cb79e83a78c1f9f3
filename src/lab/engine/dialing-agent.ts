// An HTTP agent for connections that are slow to open, since each is a program in a container.
import { Agent, type ClientRequest, type ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';

/** On a slow engine, every request would otherwise start a program. */
const MOST_DIALS = 2;

/** The method by which Node.js hands a request to an agent; its types leave it out. */
interface Dispatcher {
  addRequest(request: ClientRequest, options: ClientRequestArgs): void;
}

/** Opens few connections at a time. Other requests wait, and take the first connection that becomes free. */
export class DialingAgent extends Agent implements Dispatcher {
  readonly #dial: () => Promise<Duplex>;
  readonly #waiting: Parameters<Dispatcher['addRequest']>[] = [];
  #dials = 0;

  constructor(dial: () => Promise<Duplex>) {
    // No `maxSockets`: each stream of events keeps its connection, and a drill may watch any number of containers.
    super({ keepAlive: true, maxFreeSockets: 4 });
    this.#dial = dial;
    this.on('free', () => this.#dispatch());
  }

  addRequest(request: ClientRequest, options: ClientRequestArgs): void {
    this.#waiting.push([request, options]);
    this.#dispatch();
  }

  override createConnection(
    _options: unknown,
    done: (error: Error | null, socket?: Duplex) => void,
  ): undefined {
    this.#dials++;
    void this.#dial()
      .then(
        (socket) => done(null, socket),
        (error: unknown) => done(error as Error),
      )
      .finally(() => {
        this.#dials--;
        this.#dispatch();
      });
    return undefined;
  }

  #dispatch(): void {
    const hasFree = (): boolean => Object.values(this.freeSockets).some((free) => free?.length);
    while (this.#dials < MOST_DIALS || hasFree()) {
      const next = this.#waiting.shift();
      if (!next) return;
      // A request that has timed out meanwhile is not worth a connection.
      if (next[0].destroyed) next[0].onSocket(undefined as never);
      else (Agent.prototype as unknown as Dispatcher).addRequest.apply(this, next);
    }
  }
}
