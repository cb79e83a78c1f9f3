// A client that keeps running in a container, and answers one request at a time. Starting a client for each
// request would take much longer than the write itself.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import type { ContainerProcess } from '../engine/start-process.ts';
import { orAborted } from '../../support/abort.ts';
import { seconds } from '../../support/clock.ts';
import { DrillError } from '../../support/errors.ts';
import { lastLine } from '../../support/program/command-reason.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { currentSignal, withSignal } from '../../support/trace.ts';

/** A client that reads its requests from standard input, and ends when one fails. */
export interface Client {
  readonly name: string;
  readonly running: ContainerProcess;
  /** Returns the request to print a text on a line of its own. */
  readonly echo: (text: string) => string;
}

/** An idle client is closed: it would delay the shutdown of a server, or keep a volume in use. */
const IDLE_MS = 2000;
const OPEN_LIMIT = seconds(15);

interface OpenClient extends Client {
  readonly lines: AsyncIterator<string>;
  idle?: NodeJS.Timeout;
}

export class Connection {
  readonly #open: () => Promise<Client>;
  #client: Promise<OpenClient> | undefined;
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(open: () => Promise<Client>) {
    this.#open = open;
  }

  /**
   * Sends a request and returns the lines that it printed. Calls are queued. After an error, the next call
   * opens a new client: the service may have moved.
   * @throws DrillError `record-failed` with the client's error message; the abort reason if the current
   * signal is aborted
   */
  ask(request: string): Promise<string[]> {
    const turn = this.#lastTurn.then(() => this.#ask(request));
    this.#lastTurn = turn.catch(() => undefined);
    return turn;
  }

  /** Ends the client without waiting for it. The next request opens a new one. */
  close(): void {
    if (this.#client) this.#forget(this.#client);
  }

  async #ask(request: string): Promise<string[]> {
    const opening = (this.#client ??= this.#start());
    let isOpen = false;
    try {
      return await orAborted(currentSignal(), async () => {
        const client = await opening;
        isOpen = true;
        clearTimeout(client.idle);
        const printed = await exchange(client, request);
        client.idle = setTimeout(() => this.#forget(opening), IDLE_MS).unref();
        return printed;
      });
    } catch (error) {
      // A client that is still being opened may be ready for the next call.
      if (isOpen) this.#forget(opening);
      throw error;
    }
  }

  /**
   * Has its own timeout instead of the caller's signal, because the next call can use the client if this one
   * is aborted.
   */
  #start(): Promise<OpenClient> {
    const limit = AbortSignal.timeout(Math.round(scaled(OPEN_LIMIT) * 1000));
    const opening = withSignal(limit, () =>
      orAborted(limit, async () => {
        const client = await this.#open();
        const { io } = client.running;
        const lines = createInterface({ input: io });
        // Close the reader when the connection is lost, which would otherwise look like a slow answer.
        io.on('error', () => undefined).once('close', () => lines.close());
        return { ...client, lines: lines[Symbol.asyncIterator]() };
      }),
    );
    opening.catch(() => this.#forget(opening));
    return opening;
  }

  #forget(opening: Promise<OpenClient>): void {
    if (this.#client === opening) this.#client = undefined;
    opening.then(
      ({ idle, running }) => {
        clearTimeout(idle);
        running.io.destroy();
      },
      () => undefined,
    );
  }
}

async function exchange({ name, running, echo, lines }: OpenClient, request: string): Promise<string[]> {
  const end = randomUUID();
  running.io.write(`${request}\n${echo(end)}\n`);
  const printed: string[] = [];
  for (;;) {
    const line = await lines.next().catch((cause: unknown) => ({ done: true as const, cause }));
    if (line.done) {
      const output = running.stderr();
      throw new DrillError(`${name}: ${lastLine(output) ?? 'its connection was lost'}`, {
        code: 'record-failed',
        output,
        ...('cause' in line && { cause: line.cause }),
      });
    }
    if (line.value === end) return printed;
    printed.push(line.value);
  }
}
