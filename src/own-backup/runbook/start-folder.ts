// Where people stand when they follow a runbook: `scripts/restore.sh` and the commands of a page are mostly typed at the top of their project.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isWithin } from '../places/project.ts';

/** `docker compose` finds these by itself. */
export const USUAL_COMPOSE_FILES = [
  'compose.yaml',
  'compose.yml',
  'docker-compose.yml',
  'docker-compose.yaml',
];

/** The program, and no file or folder that is called like it. */
export const COMPOSES = /\bdocker[ -]compose(?![\w./-])/;

/** It has a slash or an ending, and no variable, option or path is in front of it. */
const RELATIVE = /(?<=^|[\s"'=<(])(?:\.\.(?=[\s"']|$)|(?!-)[\w.-]*[/.][\w./-]*\w)/gm;

/** Returns the folder and those above it, up to `top`. */
export const foldersUpTo = (folder: string, top: string): string[] =>
  folder === top || !isWithin(folder, top) ? [folder] : [folder, ...foldersUpTo(dirname(folder), top)];

/**
 * Returns the folder that has most of the relative paths that the runbook names, and the first of several.
 * @param folders of this machine, beginning with that of the runbook
 */
export function findStartFolder(script: string, folders: readonly string[]): string | undefined {
  const code = script.replaceAll(/(?:^|\s)#.*|^\s*(?:echo|printf)\s[^|>\n]*$/gm, '');
  // Paths behind `cd deploy` begin in that folder.
  const down = /^cd +(\w[\w./-]*) *$/m.exec(code);
  const named = [...new Set(code.slice(0, down?.index).match(RELATIVE)), ...(down?.slice(1) ?? [])];
  // Who goes up from there is not at the top.
  if (named.some((path) => path.startsWith('..'))) return folders[0];
  const composes = COMPOSES.test(code);
  const scores = folders.map((folder) => {
    const has = (path: string): boolean => existsSync(join(folder, path));
    return named.filter(has).length + Number(composes && USUAL_COMPOSE_FILES.some(has));
  });
  return folders[scores.indexOf(Math.max(...scores))];
}
