// Kills a drill's process when its parent ends.
import { Worker } from 'node:worker_threads';

/**
 * Kills this process and its group when the parent dies, because an orphan would keep its engine busy.
 * Descriptor 4 stays open as long as the parent lives. A worker thread watches it, so this also works if the
 * drill blocks the event loop.
 */
export function endWithProgram(): void {
  const watch = `
    const { Socket } = require('node:net');
    new Socket({ fd: 4 }).resume().on('error', () => {}).on('close', () => process.kill(-${process.pid}, 'SIGKILL'));
  `;
  new Worker(watch, { eval: true }).unref();
}
