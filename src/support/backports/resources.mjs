// What a block with `using` has to dispose. The code that src/loader/lower-using.mjs writes calls this.

export class Resources {
  /** @type {(() => unknown)[]} */
  #undos = [];
  /** @type {{ error: unknown } | undefined} */
  #failure;

  /** @template T @param {T} resource @returns {T} */
  use(resource) {
    if (resource === null || resource === undefined) return resource;
    const dispose = requireMethod(resource, Symbol.dispose);
    this.defer(() => void dispose());
    return resource;
  }

  /** @template T @param {T} resource @returns {T} */
  useAsync(resource) {
    if (!Object(resource)[Symbol.asyncDispose]) return this.use(resource);
    this.defer(requireMethod(resource, Symbol.asyncDispose));
    return resource;
  }

  /** @param {() => unknown} undo */
  defer(undo) {
    this.#undos.push(undo);
  }

  /** Keeps an error until all is disposed. A later one takes its place, and has it as `suppressed`. @param {unknown} error */
  fail(error) {
    this.#failure = { error: this.#failure ? suppress(error, this.#failure.error) : error };
  }

  /** Runs every undo, the last one first, also after one has failed. */
  dispose() {
    for (const undo of this.#undos.splice(0).reverse())
      try {
        undo();
      } catch (error) {
        this.fail(error);
      }
    if (this.#failure) throw this.#failure.error;
  }

  /** As `dispose`, and waits for each undo. */
  async disposeAsync() {
    for (const undo of this.#undos.splice(0).reverse())
      try {
        await undo();
      } catch (error) {
        this.fail(error);
      }
    if (this.#failure) throw this.#failure.error;
  }
}

/** @param {unknown} resource @param {symbol} name @returns {() => unknown} */
function requireMethod(resource, name) {
  const method = Object(resource)[name];
  if (typeof method !== 'function')
    throw new TypeError(`\`using\` expected a value that can be disposed, got ${typeof resource}`);
  return method.bind(resource);
}

/** @param {unknown} error @param {unknown} suppressed */
function suppress(error, suppressed) {
  const message = 'An error was suppressed during disposal';
  return typeof SuppressedError === 'function'
    ? new SuppressedError(error, suppressed, message)
    : Object.assign(new Error(message), { name: 'SuppressedError', error, suppressed });
}
