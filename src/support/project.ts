// Where this program is, whose drills it runs, and how a person reaches its commands and pages from the working directory.
import { existsSync } from 'node:fs';
import { basename, delimiter, dirname, extname, join, relative } from 'node:path';
import { commandLine } from './program/shell.ts';

declare const BUNDLED_VERSION: string;

/** The version of a program that is one file, where bundle/build.mjs has put it: nothing else of swarm-drill is on such a machine. */
export const bundledVersion = typeof BUNDLED_VERSION === 'string' ? BUNDLED_VERSION : undefined;

/** The file that Node.js was started with. */
export const STARTED = process.argv[1] ?? '';

/** The directory of this program: it has package.json and docs/, unless the program is one file. */
export const PACKAGE = bundledVersion === undefined ? join(import.meta.dirname, '../..') : dirname(STARTED);

/** A clone of the repository has sources, drills and tests. An installed package has only dist/. */
export const isClone = bundledVersion === undefined && existsSync(join(PACKAGE, 'src'));

/** The program runs in its container image, whose Dockerfile sets this variable. */
export const isInImage = process.env['SWARM_DRILL_IN_IMAGE'] === '1';

/** The project whose drills run: see `findProject`. */
export const PROJECT = findProject(process.cwd());

/**
 * Returns the nearest directory with `drills/`, or with swarm-drill among its packages. Without one it is the clone, whose drills run
 * from every directory; an installed package takes the working directory.
 */
function findProject(start: string): string {
  for (let directory = start; ; directory = dirname(directory)) {
    const signs = ['drills', 'node_modules/swarm-drill'];
    if (signs.some((sign) => existsSync(join(directory, sign)))) return directory;
    if (directory === dirname(directory)) return isClone ? PACKAGE : start;
  }
}

/** Where the files of a project are, such as reports/ and evidence.yml. Those of the clone are in the working directory. */
export const FILES = PROJECT === PACKAGE ? process.cwd() : PROJECT;

/** Returns the path of a project's file from the working directory. */
export const projectFile = (name: string): string => relative(process.cwd(), join(FILES, name));

/** Where reports are, unless `--reports` names another directory. */
export const DEFAULT_REPORTS = projectFile('reports');

/** The program is a clone, and not among the packages of the project: it is started by its path. */
export const isStartedByPath = isClone && !existsSync(join(PROJECT, 'node_modules/swarm-drill'));

/** Returns what starts the program in `directory`. */
export function programFrom(directory: string): string {
  // Its host has no npx. The manual suggests a script of this name.
  if (isInImage) return 'swarm-drill';
  if (bundledVersion !== undefined && isInSearchPath(STARTED)) return commandLine([basename(STARTED)]);
  if (bundledVersion !== undefined) return commandLine(['node', relative(directory, STARTED)]);
  return isStartedByPath
    ? commandLine(['node', relative(directory, join(PACKAGE, 'src/cli/start.mjs'))])
    : 'npx swarm-drill';
}

const isInSearchPath = (file: string): boolean =>
  (process.env['PATH'] ?? '').split(delimiter).includes(dirname(file));

/** What runs drills: `npm run drill --` in the clone. */
export const runCommand = (): string =>
  PROJECT === PACKAGE ? 'npm run drill --' : `${programFrom(process.cwd())} run`;

/** Returns a text with the commands (`swarm-drill list`) and pages (docs/guides/4-every-night.md) that it names as they are reached from here. */
export function asReachedHere(text: string): string {
  const commands = text.replaceAll(/(?<=`)swarm-drill (?=[a-z])/g, `${programFrom(process.cwd())} `);
  if (bundledVersion !== undefined || isInImage) return commands;
  return commands.replaceAll(
    /(?<![\w./-])docs\/(?=[\w/-]+\.(?:md|schema\.json))/g,
    `${relative(process.cwd(), join(PACKAGE, 'docs'))}/`,
  );
}

/** Returns the file of a module next to the calling one, for a process of its own: a source in a clone, and a compiled file in a package. */
export const siblingModule = ({ dirname: directory, filename }: ImportMeta, name: string): string =>
  join(directory, name + extname(filename));
