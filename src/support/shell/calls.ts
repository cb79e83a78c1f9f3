// Lists the programs that a script calls, with the values that the script itself gives its variables: `BACKUPS=${BACKUPS:-/srv/backups}`.
import type { Call, CallOptions } from './call.ts';
import { CallReader } from './call-reader.ts';

/** Stands for the directory of the script. It is deep, so that a path stays below it with `..`. */
export const OWN_FOLDER = '/@script/4/3/2/1';
/** Stands for `$0`. No file has this name. */
export const OWN_SCRIPT = `${OWN_FOLDER}/script`;

/** Python names its programs and paths in quotes. */
export const isPython = (script: string): boolean =>
  /^(?:import \w+|from [\w.]+ import )/m.test(script) && !/^#!.*sh\b/.test(script);

/** @param start the working directory in which it begins @returns them in the order of the text */
export function listCalls(script: string, start = OWN_FOLDER, options: CallOptions = {}): Call[] {
  const values = { HOME: '/root', 0: OWN_SCRIPT, ...options.values };
  const reader = new CallReader(start, { ...options, values });
  reader.read(isPython(script) ? stringsByLine(script) : script);
  return reader.calls;
}

/** Returns the values of an option, written as `--name value` or `--name=value`. */
export const optionOf = ({ words }: Call, ...names: readonly string[]): string[] =>
  words.flatMap((word, index) => {
    const [name = '', joined] = word.split(/=(.*)/s);
    return names.includes(name) ? (joined ?? words[index + 1] ?? []) : [];
  });

const stringsByLine = (python: string): string =>
  python
    .split('\n')
    .map((line) => (/^\s*(?:#|print\b)/.test(line) ? [] : [...line.matchAll(/"([^"]*)"|'([^']*)'/g)]))
    .map((found) =>
      found.map(([, double, single = '']) => (double ?? single).replaceAll(/["'`#()]/g, ' ')).join(' '),
    )
    .join('\n');
