// Where a project is in its repository. A CI system reads its files only at the root, and starts its jobs there.
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

export interface Checkout {
  /** Of the repository, absolute; the project's own directory if it is in none. */
  readonly root: string;
  /** The project's directory from the root; empty for the root itself. */
  readonly project: string;
  /** The same for the directory whose node_modules has swarm-drill: in a workspace, that is above the project. */
  readonly installed: string;
}

const withParents = (directory: string): string[] =>
  directory === dirname(directory) ? [directory] : [directory, ...withParents(dirname(directory))];

/** @param directory of the project, absolute */
export function findCheckout(directory: string): Checkout {
  const all = withParents(directory);
  const nearestWith = (name: string, among: readonly string[]): string =>
    among.find((one) => existsSync(join(one, name))) ?? directory;
  const root = nearestWith('.git', all);
  const installed = nearestWith('node_modules/swarm-drill', all.slice(0, all.indexOf(root) + 1));
  return { root, project: relative(root, directory), installed: relative(root, installed) };
}
