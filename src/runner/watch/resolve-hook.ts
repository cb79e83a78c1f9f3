// jiti leaves ES modules in JavaScript to Node.js, which runs each URL only once. This hook gives them another URL after each save.
import { fileURLToPath } from 'node:url';
import type { MessagePort } from 'node:worker_threads';

/** Before Node.js 22.15, hooks run in a thread of their own. */
interface Shared {
  /** How often the drill was loaded. */
  readonly saves: Int32Array;
  /** Gets the path of each module of the project. */
  readonly resolved: MessagePort;
}

interface Resolved {
  readonly url: string;
}

const DIST = fileURLToPath(new URL('../..', import.meta.url));
let shared: Shared;

export const isOfProject = (file: string): boolean =>
  !file.startsWith(DIST) && !file.includes('/node_modules/');

export function initialize(given: Shared): void {
  shared = given;
}

export function resolve(
  specifier: string,
  context: object,
  next: (specifier: string, context: object) => Resolved | Promise<Resolved>,
): Resolved | Promise<Resolved> {
  const found = next(specifier, context);
  return found instanceof Promise ? found.then(ofThisSave) : ofThisSave(found);
}

function ofThisSave(found: Resolved): Resolved {
  if (!found.url.startsWith('file:') || !isOfProject(fileURLToPath(found.url))) return found;
  shared.resolved.postMessage(fileURLToPath(found.url));
  return { ...found, url: `${found.url}?save=${Atomics.load(shared.saves, 0)}` };
}
