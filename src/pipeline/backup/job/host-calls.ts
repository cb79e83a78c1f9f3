// Reads a backup job's script for the host, from the working directory in which production starts it.
import { dirname, posix } from 'node:path';
import { isWithin } from '../../../project/mounts/project.ts';
import { type Call, type CallOptions, listCalls } from '../../../support/shell/calls.ts';
import { findStartFolder, foldersUpTo } from '../../scripts/start-folder.ts';

interface HostScript extends Pick<CallOptions, 'include'> {
  readonly file: string;
  readonly text: string;
  /** The directory above the drills. */
  readonly project: string;
  /** The highest directory in which it may start. Default: `project`. */
  readonly root?: string;
  /** The paths to which the drill says that it writes. */
  readonly storage?: readonly string[];
}

const listFrom = (start: string, { file, text, include }: HostScript): Call[] =>
  listCalls(text, start, { values: { 0: file }, asRun: true, ...(include && { include }) });

/** If it writes to `./backups`, the storage shows the directory. Otherwise its other paths do, or it is the project's. */
export function findJobStart(script: HostScript): string {
  const { file, text, project, root = project, storage = [] } = script;
  const namesStorage = ({ words, outputs, folder }: Call): boolean =>
    [...words.slice(1), ...outputs].some((word) =>
      // A mount is `path:target`.
      storage.some((one) => isWithin(posix.resolve(folder, word.replace(/:.*/s, '')), one)),
    );
  const all = foldersUpTo(dirname(file), root);
  const fitting = storage.length > 0 ? all.filter((one) => listFrom(one, script).some(namesStorage)) : [];
  return findStartFolder(text, fitting.length > 0 ? fitting : all, project) ?? dirname(file);
}

export const listHostCalls = (script: HostScript): Call[] => listFrom(findJobStart(script), script);
