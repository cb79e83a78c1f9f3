// Whether the project still has a drill, without loading the files of drills: that takes longer than a monitor waits.
import { globSync } from 'node:fs';
import { relative } from 'node:path';
import { listDrillFiles, toDrillFile } from '../../drill/file-name.ts';
import type { History } from './history.ts';

/**
 * Returns a function that says whether a drill's file exists: drills/<name>.drill.ts or .yml, or a file of that name anywhere in the project. The
 * plans of runs would say where it was, but a merged run has none, and next to a ledger from a branch there are no runs. The file of several
 * drills is there if one of them was removed from it: that drill is overdue until evidence.yml has no rule for it.
 * @param root the directory of the project
 */
export function findDeclared(
  root: string,
  { reports }: Pick<History, 'reports'>,
): (drill: string) => boolean {
  const usual = new Set(listDrillFiles(root).map(({ name }) => name));
  let all: ReadonlySet<string> | undefined;
  const findAll = (): ReadonlySet<string> => {
    const exclude = ['**/node_modules', '**/.*', relative(root, reports)].filter(Boolean);
    const files = globSync('**/*.drill.{ts,[yY]*[mM][lL]}', { cwd: root, exclude });
    return new Set(files.map((file) => toDrillFile(file).name));
  };
  // One file declares a drill of its name, or several that are named `<file>.<variant>`.
  const isIn = (files: ReadonlySet<string>, drill: string): boolean =>
    drill.split('.').some((_, i, parts) => files.has(parts.slice(0, i + 1).join('.')));
  return (drill) => isIn(usual, drill) || isIn((all ??= findAll()), drill);
}
