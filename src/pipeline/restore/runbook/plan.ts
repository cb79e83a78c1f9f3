// The runbook of a drill, read before anything starts: what is run, where it lies on the manager, and which images it needs.
import { posix } from 'node:path';
import { readFile, realpath } from 'node:fs/promises';
import { resolvePath } from '../../../sources/tool.ts';
import { usage } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { systemReason } from '../../../support/system-error.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { interpreterOf } from '../../scripts/interpreter.ts';
import { findPlaced, listPlaced } from '../../scripts/placed.ts';
import { readRunbook, type Runbook, isPage as isNamedAsPage } from './read-runbook.ts';
import { findStartFolder, foldersUpTo } from '../../scripts/start-folder.ts';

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
  /** Where it runs, on the manager. Default: the folder of `path`. */
  readonly folder?: string | undefined;
  /** The directory of this machine that corresponds to where it runs. */
  readonly localFolder: string;
}

/** @param base directory of the drill file @throws DrillError `usage` for a file that can't be read, and for a page without commands */
export async function planRunbook(fields: RunbookFields, base: string): Promise<PlannedRunbook> {
  const file = resolvePath(base, fields.run);
  const bytes = await readFile(file).catch((error: unknown) => {
    throw usage(`runbook.run: ${fields.run}: ${systemReason(error)}`, 'Correct the path.');
  });
  const name = posix.basename(file);
  const isPage = isNamedAsPage(name);
  // A script stays as it is, with a mistake that an editor may have made: bash takes no line ends of Windows.
  const text = isPage ? decodeText(bytes, fields.run) : bytes.toString();
  const runbook = readRunbook(name, text, fields);
  const path = isPage ? `/root/${name}.sh` : ((await findPlaced(file, fields, base)) ?? `/root/${name}`);
  const start = await findFolder(file, runbook, fields, base);
  return {
    ...runbook,
    fields,
    file,
    name,
    path,
    argv: [...(isPage ? ['bash'] : interpreterOf(name, text)), path],
    folder: start === undefined ? undefined : await findPlaced(start, fields, base),
    localFolder: start ?? posix.dirname(file),
  };
}

/** A runbook that people bring along runs in its own folder or one above; a page from elsewhere, in any that they bring. */
async function findFolder(
  file: string,
  { script, steps }: Runbook,
  fields: RunbookFields,
  base: string,
): Promise<string | undefined> {
  const own = posix.dirname(await realpath(file));
  const placed = (await listPlaced(fields, base)).map(({ source }) => source);
  const top = placed.find((source) => isWithin(own, source));
  const others = steps.length > 0 ? placed : [];
  return findStartFolder(script, top === undefined ? [own, ...others] : foldersUpTo(own, top));
}
