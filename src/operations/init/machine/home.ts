// `~` in a compose file is the home directory of whoever starts the project in production, and never that of whoever drills it.
import { posix } from 'node:path';
import type { FoundProject, Machine } from './find-projects.ts';

const IN_HOME = /(?:(?<=^|[\s"'[,=])~|(?<!\$)\$HOME\b|(?<!\$)\$\{HOME\})(\/[^\s:"',\]]*)/gm;

const withoutComments = (text: string): string => text.replaceAll(/^\s*#.*/gm, '');

export const usesHome = ({ texts }: FoundProject): boolean =>
  texts.some((text) => withoutComments(text).search(IN_HOME) >= 0);

export const listHomes = ({ files }: Machine): string[] =>
  [...files.keys()].filter(
    (path) => /^\/(?:root|home\/[^/]+)$/.test(path) && files.get(path)?.file.type === 'directory',
  );

const found = new WeakMap<Machine, string[]>();

/** Returns the home directories in which the backup has a path that some compose file names with `~`. */
export function findHomes(machine: Machine): string[] {
  const search = (): string[] => {
    const named = machine.composeFiles.flatMap(({ text }) =>
      [...withoutComments(text).matchAll(IN_HOME)].map(([, path = '']) => path),
    );
    return listHomes(machine).filter((home) =>
      named.some((path) => path !== '/' && machine.files.has(posix.resolve(home + path))),
    );
  };
  const homes = found.get(machine) ?? search();
  found.set(machine, homes);
  return homes;
}
