// Reads users' text files, up to a limit on their size.
import { readFileSync, statSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { decodeText } from './decode-text.ts';
import { DrillError, usage } from './errors.ts';
import { systemReason } from './system-error.ts';

let listen: (file: string) => void = () => {};

/** Calls `listener` with each file that `readText` is asked for, until disposed. */
export function onTextRead(listener: (file: string) => void): Disposable {
  listen = listener;
  return { [Symbol.dispose]: () => (listen = () => {}) };
}

export interface SizeLimit {
  readonly bytes: number;
  /** The kind of file, for the message: `an env file`. */
  readonly of: string;
}

/** Each kind of text file has a lower limit of its own, in characters. This one keeps a wrong file out of memory. */
const ANY_TEXT: SizeLimit = { bytes: 16 * 2 ** 20, of: 'a text file' };

/** @throws DrillError `usage` for a file that can't be read or is too large, and for bytes that are no text */
export async function readText(file: string, limit = ANY_TEXT): Promise<string> {
  listen(file);
  return decodeText(await readBytes(file, file, limit), file);
}

/** The same without waiting. @throws DrillError `usage` */
export function readTextSync(file: string): string {
  try {
    requireSize(statSync(file).size, file, ANY_TEXT);
    return decodeText(readFileSync(file), file);
  } catch (error) {
    throw error instanceof DrillError ? error : unreadable(file, error);
  }
}

/** @param name of the file, for messages @throws DrillError `usage` for a file that can't be read, or is too large to try */
export async function readBytes(file: string, name = file, limit = ANY_TEXT): Promise<Buffer> {
  try {
    requireSize((await stat(file)).size, name, limit);
    return await readFile(file);
  } catch (error) {
    throw error instanceof DrillError ? error : unreadable(name, error);
  }
}

/** @throws DrillError `usage` */
export function requireSize(bytes: number, name: string, limit: SizeLimit): void {
  if (bytes > limit.bytes)
    throw usage(
      `${name}: larger than ${limit.bytes / 2 ** 20} MiB, the limit for ${limit.of}`,
      'Check that this is the file you meant. If it is, make it smaller than the limit.',
    );
}

const unreadable = (file: string, error: unknown): DrillError =>
  usage(
    `${file}: ${systemReason(error)}`,
    'Check that the path is correct, and that it names a readable file.',
  );
