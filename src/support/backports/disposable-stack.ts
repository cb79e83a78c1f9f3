// What the global `AsyncDisposableStack` does since Node.js 24, as far as this program uses it.
import { Resources } from './resources.mjs';

export class AsyncDisposableStack implements AsyncDisposable {
  /** Undefined when the stack was disposed or moved. */
  #resources: Resources | undefined = new Resources();

  /** Returns the resource, and disposes it with the stack. */
  use<T extends AsyncDisposable | Disposable | null | undefined>(resource: T): T {
    return this.#requireResources().useAsync(resource);
  }

  defer(undo: () => unknown): void {
    this.#requireResources().defer(undo);
  }

  /** Returns a new stack with all that this one has, which then disposes nothing. */
  move(): AsyncDisposableStack {
    const moved = new AsyncDisposableStack();
    moved.#resources = this.#requireResources();
    this.#resources = undefined;
    return moved;
  }

  /** Runs every undo, the last one first, also after one has failed. A second call does nothing. */
  async disposeAsync(): Promise<void> {
    const resources = this.#resources;
    this.#resources = undefined;
    await resources?.disposeAsync();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.disposeAsync();
  }

  #requireResources(): Resources {
    if (!this.#resources) throw new ReferenceError('the stack is disposed already');
    return this.#resources;
  }
}
