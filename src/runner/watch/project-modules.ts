// Lets `watch` load the modules of the project again, and tells which ones a drill has imported.
import module from 'node:module';
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import * as hooks from './resolve-hook.ts';

/** jiti keeps TypeScript, JSON and CommonJS here. */
const { cache } = module.createRequire(import.meta.url);
const saves = new Int32Array(new SharedArrayBuffer(4));
let resolved: MessagePort | undefined;

/** From now on, the modules of the project run again when they are imported. */
export function forgetProjectModules(): void {
  resolved ??= registerHook();
  for (const file of takeProjectModules()) Reflect.deleteProperty(cache, file);
  Atomics.add(saves, 0, 1);
}

/** Returns the paths of the project's modules that were imported since `forgetProjectModules`; ES modules in JavaScript only once. */
export function takeProjectModules(): string[] {
  const files = Object.keys(cache).filter(hooks.isOfProject);
  for (let next; resolved && (next = receiveMessageOnPort(resolved));) files.push(next.message as string);
  return files;
}

/** `registerHooks` exists since Node.js 22.15, and `register` is deprecated since 26. */
function registerHook(): MessagePort {
  const { port1, port2 } = new MessageChannel();
  const data = { saves, resolved: port2 };
  const { registerHooks } = module as { registerHooks?: (hooks: object) => void };
  hooks.initialize(data);
  if (registerHooks) registerHooks({ resolve: hooks.resolve });
  else module.register('./resolve-hook.js', { parentURL: import.meta.url, data, transferList: [port2] });
  return port1;
}
