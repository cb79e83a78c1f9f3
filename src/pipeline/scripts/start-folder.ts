// Where people stand when they follow a runbook: `scripts/restore.sh` and the commands of a page are mostly typed at the top of their project.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { USUAL } from '../../project/compose/project/project-files.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { listCalls } from '../../support/shell/calls.ts';
import { dockerCallsIn } from './docker-call.ts';

/** It has a slash or an extension, and is no option, variable or absolute path. */
const RELATIVE = /(?<=^|[\s=])(?:\.\.$|(?!-)[\w.-]*[/.][\w./-]*\w)/g;

/** Returns the folder and those above it, up to `top`. */
export const foldersUpTo = (folder: string, top: string): string[] =>
  folder === top || !isWithin(folder, top) ? [folder] : [folder, ...foldersUpTo(dirname(folder), top)];

/**
 * Returns the folder that has most of the relative paths that the runbook names, and of several the preferred or the first.
 * @param folders of this machine, beginning with that of the runbook
 */
export function findStartFolder(
  script: string,
  folders: readonly string[],
  preferred?: string,
): string | undefined {
  const calls = listCalls(script).filter(
    ({ program, outputs }) => !/^(?:echo|printf)$/.test(program) || outputs.length > 0,
  );
  // Paths after `cd deploy` begin in that directory.
  const down = calls.findIndex(
    ({ program, words }) => program === 'cd' && /^\w[\w./-]*$/.test(words[1] ?? ''),
  );
  const words = calls
    .slice(0, down < 0 ? undefined : down)
    .flatMap((call) => [
      ...call.assignments.map(({ value }) => value),
      ...call.words,
      ...call.inputs,
      ...call.outputs,
    ]);
  const named = [
    ...new Set(words.flatMap((word) => word.match(RELATIVE) ?? [])),
    ...(calls[down]?.words.slice(1, 2) ?? []),
  ];
  // Who goes up from there is not at the top.
  if (named.some((path) => path.startsWith('..'))) return folders[0];
  const composes = dockerCallsIn(calls).some(({ isCompose }) => isCompose);
  const scores = folders.map((folder) => {
    const has = (path: string): boolean => existsSync(join(folder, path));
    return named.filter(has).length + Number(composes && USUAL.some(has));
  });
  const best = folders.filter((_, index) => scores[index] === Math.max(...scores));
  return best.find((one) => one === preferred) ?? best[0];
}
