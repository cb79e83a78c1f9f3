// Writes a file that other processes read at the same time.
import { randomUUID } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';

/** @param {string} path @param {string | Uint8Array} content */
export function replaceFile(path, content) {
  const unfinished = `${path}.${randomUUID()}`;
  writeFileSync(unfinished, content);
  renameSync(unfinished, path);
}
