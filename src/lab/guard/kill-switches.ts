// Ends all processes of nodes within milliseconds. While the engine kills a container, a fast writer in it takes another 100 MB.
import type { Duplex } from 'node:stream';
import type { Engine } from '../engine/engine.ts';

/** The signal also reaches the node's containers. At the end of its input, it exits without one. */
const SWITCH = ['sh', '-c', 'read -r _ && kill -KILL -1'];

export class KillSwitches implements Disposable {
  readonly #engine: Engine;
  readonly #inputs = new Map<string, Duplex>();
  #isOver = false;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Starts a switch in the container of a running node, unless it has one. */
  async install(node: string): Promise<void> {
    if (this.#inputs.has(node)) return;
    const { io } = await this.#engine.containers.startProcess(node, SWITCH);
    this.#inputs.set(node, io);
    // A node that is restarted needs a new one.
    const forget = (): void => void this.#inputs.delete(node);
    io.on('error', forget).on('end', forget).resume();
    if (this.#isOver) io.end();
  }

  press(): void {
    for (const input of this.#inputs.values()) input.write('\n');
  }

  [Symbol.dispose](): void {
    this.#isOver = true;
    for (const input of this.#inputs.values()) input.end();
  }
}
