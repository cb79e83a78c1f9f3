// A runbook may leave its work to other scripts of the project. `init` and the drill both read those too.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { listCalls } from '../../../support/shell/calls.ts';

/**
 * Returns the script with the text of each file of the project that it sources or calls.
 * A file that does not exist here is left out: the runbook may create or download it.
 * @param folder where the script starts, on this machine
 * @param depth a file may source itself
 */
export async function withCalledScripts(
  script: string,
  folder: string,
  read: (file: string) => Promise<string>,
  depth = 3,
): Promise<string> {
  const lines = script.split('\n');
  for (const { line, program, words, folder: here } of depth === 0 ? [] : listCalls(script, folder)) {
    const path = /^(?:source|\.|(?:ba)?sh)$/.test(program) ? words[1] : words[0];
    if (path === undefined || !/^[\w.][\w./-]*\.(?:ba)?sh$/.test(path)) continue;
    const file = join(here, path);
    if (!existsSync(file)) continue;
    const called = await withCalledScripts(await read(file), here, read, depth - 1);
    lines[line - 1] = `${lines[line - 1] ?? ''}\n${called}`;
  }
  return lines.join('\n');
}
