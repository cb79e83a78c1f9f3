// Finds the stack frames of the user's code: a drill or its workload, as opposed to swarm-drill, libraries and Node.js.
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DrillError, reasonOf } from '../../support/errors.ts';

interface Line {
  readonly path: string;
  readonly line: string;
}

/** jiti names a file by its plain path, which may have spaces and parentheses. */
const FRAME = /^\s*at (?:async )?(?:[^/]* \()?(\/[^:?]+):(\d+):\d+\)?$/;
const PLACE = /(?:file:\/\/|(?<=[\s(]))(\/[^\s():?]+)(?:\?[^\s:]*)?:(\d+):\d+/g;

/** Returns the lines of a stack that are in a file, the innermost first; none of Node.js. Vitest adds a query to the names of files. */
export const linesIn = (stack = ''): Line[] =>
  stack.split('\n').flatMap((text) => {
    const frame = FRAME.exec(text);
    return (frame ? [frame] : [...text.matchAll(PLACE)]).map(([, path = '', line = '']) => ({
      path: decode(path),
      line,
    }));
  });

export const isOfLibrary = ({ path }: Line): boolean => path.includes('/node_modules/');

/** With `--enable-source-maps`, a stack of the package names src/ instead of dist/. */
const PROGRAM = ['../..', '../../../src/'].map((folder) => fileURLToPath(new URL(folder, import.meta.url)));

export const isOwnCode = (line: Line): boolean =>
  !isOfLibrary(line) && !PROGRAM.some((folder) => line.path.startsWith(folder));

/** Returns e.g. `drills/shop.drill.ts:12`. */
export const placeOf = ({ path, line }: Line): string => `${relative(process.cwd(), path)}:${line}`;

/** The errors that a call in a drill can cause directly, such as an unknown service name or a failed command. */
const OF_CALLS = new Set(['usage', 'command-failed', 'no-task']);

/**
 * Returns the reason of an error, prefixed with the line of the drill that caused it. Other errors of
 * swarm-drill name their subject themselves.
 * @param file the drill file, if known; it is preferred to the modules that it imports
 */
export function reasonWithPlace(error: unknown, file?: string): string {
  const reason = reasonOf(error);
  if (!(error instanceof Error) || (error instanceof DrillError && !OF_CALLS.has(error.code))) return reason;
  const lines = linesIn(error.stack);
  const own = lines.find(({ path }) => path === file) ?? lines.find(isOwnCode);
  return own ? `${placeOf(own)}: ${reason}` : reason;
}

function decode(path: string): string {
  try {
    return decodeURI(path);
  } catch {
    return path;
  }
}
