// The runbook of a drill, read before anything starts: what is run, where it lies on the manager, and which images it needs.
import { posix } from 'node:path';
import { readFile, realpath } from 'node:fs/promises';
import { resolvePath } from '../../store/tool.ts';
import { usage } from '../../support/errors.ts';
import { systemReason } from '../../support/system-error.ts';
import { isWithin } from '../places/project.ts';
import type { BackupDrill } from '../drill-file/definition.ts';
import { readRunbook, type Runbook } from './read-runbook.ts';

export type RunbookFields = NonNullable<BackupDrill['runbook']>;

export interface PlannedRunbook extends Runbook {
  readonly fields: RunbookFields;
  /** Absolute path on this machine. */
  readonly file: string;
  /** Of the file: `restore.sh`. */
  readonly name: string;
  /** What is run, on the manager. */
  readonly path: string;
  readonly argv: readonly string[];
}

/** @param base directory of the drill file @throws DrillError `usage` for a file that can't be read, and for a page without commands */
export async function planRunbook(fields: RunbookFields, base: string): Promise<PlannedRunbook> {
  const file = resolvePath(base, fields.run);
  // As it is, with a mistake that an editor may have made: bash takes no line ends of Windows.
  const text = await readFile(file, 'utf8').catch((error: unknown) => {
    throw usage(`runbook.run: ${fields.run}: ${systemReason(error)}`, 'Correct the path.');
  });
  const name = posix.basename(file);
  const runbook = readRunbook(name, text, fields);
  const isPage = runbook.steps.length > 0;
  const path = isPage ? `/root/${name}.sh` : ((await findPlaced(file, fields, base)) ?? `/root/${name}`);
  return {
    ...runbook,
    fields,
    file,
    name,
    path,
    argv: [...(isPage ? ['bash'] : interpreterOf(name, text)), path],
  };
}

/** Returns what runs a script, as the kernel reads its first line: a program, and all the rest as one argument. */
export function interpreterOf(name: string, text: string): string[] {
  const [, program, argument] = /^#![ \t]*([^ \t\n]+)[ \t]*([^\n]*?)[ \t]*(?:\n|$)/.exec(text) ?? [];
  if (program !== undefined) return argument ? [program, argument] : [program];
  if (/^(?:GNU)?makefile$|\.mk$/i.test(name)) return ['make', '-f'];
  return name.endsWith('.py') ? ['python3'] : ['bash'];
}

/** Returns where `place` puts a file of this machine. A script may look for other files beside itself. */
export async function findPlaced(
  file: string,
  { place }: RunbookFields,
  base: string,
): Promise<string | undefined> {
  const real = await realpath(file);
  for (const [path, from] of Object.entries(place)) {
    if (typeof from !== 'string') continue;
    const source = await realpath(resolvePath(base, from)).catch(() => undefined);
    if (source !== undefined && isWithin(real, source)) return posix.join(path, posix.relative(source, real));
  }
  return undefined;
}
