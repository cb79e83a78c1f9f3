// Reads a backup job's script for the host, from the working directory in which production starts it.
import { dirname, posix } from 'node:path';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { orTestFile } from '../../../project/compose/test-files.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { readIfText } from '../../../project/sidecars/mounted-files.ts';
import type { Call } from '../../../support/shell/call.ts';
import { listCalls } from '../../../support/shell/calls.ts';
import { findStartFolder, foldersUpTo } from '../../scripts/start-folder.ts';

interface HostScript {
  readonly file: string;
  readonly text: string;
  /** The directory above the drills. */
  readonly project: string;
  /** The highest directory in which it may start. Default: `project`. */
  readonly root?: string;
  /** The paths to which the drill says that it writes. */
  readonly storage?: readonly string[];
  /** What `place` takes from this machine, by its path on the manager. */
  readonly placed?: Readonly<Record<string, string>>;
  /** Their test values stand for the env files. */
  readonly stacks?: readonly StackFacts[];
}

/** Returns the file of this machine that the script has at this path; undefined outside of the project. */
export function findHere(
  path: string,
  { project, root = project, placed = {} }: HostScript,
): string | undefined {
  const [there = '/', from = '/'] = Object.entries(placed).find(([one]) => isWithin(path, one)) ?? [];
  const here = posix.join(from, posix.relative(there, path));
  return isWithin(here, root) ? here : undefined;
}

function listFrom(start: string, script: HostScript): Call[] {
  const { file, text, stacks = [] } = script;
  const include = (path: string): string | undefined => {
    const here = findHere(path, script);
    return readIfText(here && orTestFile(stacks, here));
  };
  return listCalls(text, start, { values: { 0: file }, asRun: true, include });
}

/** If it writes to `./backups`, the storage shows the directory. Otherwise its other paths do, or it is the project's. */
export function findJobStart(script: HostScript): string {
  const { file, text, project, root = project, storage = [] } = script;
  const namesStorage = ({ words, outputs, folder }: Call): boolean =>
    [...words.slice(1), ...outputs].some((word) =>
      // A mount is `path:target`.
      storage.some((one) => isWithin(posix.resolve(folder, word.replace(/:.*/s, '')), one)),
    );
  const all = foldersUpTo(dirname(file), root);
  const hasChoice = storage.length > 0 && all.length > 1;
  const fitting = hasChoice ? all.filter((one) => listFrom(one, script).some(namesStorage)) : [];
  return findStartFolder(text, fitting.length > 0 ? fitting : all, project) ?? dirname(file);
}

export const listHostCalls = (script: HostScript): Call[] => listFrom(findJobStart(script), script);
