// A runbook may leave its work to other scripts of the project. `init` and the drill both read those too.
import { join } from 'node:path';
import { readText } from '../../support/read-text.ts';
import { listCalls } from './calls.ts';

/**
 * Returns the script with the text of each file of the project that it sources or calls.
 * A file that can't be read is left out: the shell says why when the runbook runs.
 * @param folder where the script starts, on this machine
 * @param depth a file may source itself
 */
export async function withCalledScripts(script: string, folder: string, depth = 3): Promise<string> {
  const lines = script.split('\n');
  for (const { line, program, words, folder: here } of depth === 0 ? [] : listCalls(script, folder)) {
    const path = /^(?:source|\.|(?:ba)?sh)$/.test(program) ? words[1] : words[0];
    if (path === undefined || !/^[\w.][\w./-]*\.(?:ba)?sh$/.test(path)) continue;
    const text = await readText(join(here, path)).catch(() => undefined);
    if (text === undefined) continue;
    lines[line - 1] = `${lines[line - 1] ?? ''}\n${await withCalledScripts(text, here, depth - 1)}`;
  }
  return lines.join('\n');
}
