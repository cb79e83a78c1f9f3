// Lets Node.js import TypeScript, the same way in each version.
import module from 'node:module';
import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import * as hooks from './hooks.mjs';

const save = new Int32Array(new SharedArrayBuffer(4));

/** @type {import('node:worker_threads').MessagePort | undefined} */
let importedFiles;

/**
 * For the processes of this program. From now on TypeScript is compiled wherever it is, and `import … from 'swarm-drill'` is the library of
 * this program, also where the project has none or another one installed.
 */
export function loadTypeScript() {
  if (importedFiles) return;
  const { port1, port2 } = new MessageChannel();
  importedFiles = port1;
  const data = { save, imported: port2 };
  const { registerHooks } = /** @type {{ registerHooks?: (hooks: object) => void }} */ (module);
  if (!registerHooks)
    return module.register('./hooks.mjs', { parentURL: import.meta.url, data, transferList: [port2] });
  hooks.initialize(data);
  registerHooks({ resolve: hooks.resolve, load: hooks.load });
}

/** From now on, the files of the project are loaded again when they are imported. */
export function forgetProjectFiles() {
  takeImportedFiles();
  Atomics.add(save, 0, 1);
}

/** Returns the paths of the project's files that were imported since the last call, once `forgetProjectFiles` has been called. */
export function takeImportedFiles() {
  /** @type {string[]} */
  const files = [];
  for (let next; importedFiles && (next = receiveMessageOnPort(importedFiles));) files.push(next.message);
  return files;
}
