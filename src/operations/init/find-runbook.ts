// Finds in a project what a runbook expects on the manager: compose files, settings and passwords.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, posix, relative, resolve } from 'node:path';
import { readText } from '../../support/read-text.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { OF_EACH_HOST } from '../../pipeline/restore/runbook/foreign.ts';
import type { Runbook } from '../../pipeline/restore/runbook/read-runbook.ts';
import { USUAL } from '../../project/compose/project/project-files.ts';
import { findStartFolder, foldersUpTo } from '../../pipeline/scripts/start-folder.ts';
import type { Choice, Choices, Question } from './choices.ts';
import { chooseCommands, type Chosen } from './page-entries.ts';
import { isBackup, readScript, type ScriptFacts } from './read-script.ts';
import { listCalls, OWN_FOLDER, OWN_SCRIPT } from '../../support/shell/calls.ts';
import { withCalledScripts } from '../../pipeline/restore/runbook/called-scripts.ts';
import { dockerCallsIn } from '../../pipeline/scripts/docker-call.ts';

export interface FoundRunbook extends Chosen {
  /** Absolute path. */
  readonly file: string;
  /** With the scripts of the project that it sources or calls. */
  readonly whole: Pick<Runbook, 'script'>;
  /** Set while nobody has said which compose file it works on. */
  readonly whichFile: Question | undefined;
  readonly script: ScriptFacts;
  /** The first stack that it deploys. */
  readonly stack: string | undefined;
  /** Compose files of this project that it starts. */
  readonly composeFiles: readonly string[];
  /** By path on the manager, what this project has of it. */
  readonly place: Readonly<Record<string, string>>;
  /** Other paths that it reads there. */
  readonly others: readonly string[];
}

/** @param project directory where the files are that people bring along @param given the compose files, if the user has named them */
export async function findRunbook(
  file: string,
  project: string,
  given: readonly string[],
  choices: Choices,
): Promise<FoundRunbook> {
  const [name, text] = [basename(file), await readText(file)];
  const { runbook, entries, questions } = chooseCommands(name, text, choices);
  const files = await listProject(project);
  const start = findStartFolder(runbook.script, foldersUpTo(dirname(file), project)) ?? project;
  const whole = await withCalledScripts(runbook.script, start, readText);
  const read = readScript(whole, posix.join(OWN_FOLDER, relative(dirname(file), start)));
  const { script, place, composeFiles } = placeBesideScript(read, { file, start }, project);
  const others: string[] = [];
  const ofStacks = Object.values(script.stacks).flat();
  const isPlaced = (path: string): boolean => Object.keys(place).some((one) => isWithin(path, one));
  const isOfProject = (path: string): boolean =>
    Object.keys(place).some((one) => isWithin(path, one) && !isBackup(posix.relative(one, path)));
  /** A compose file has its settings beside it. */
  const placeFolder = (path: string, found: string): void => {
    place[posix.dirname(path)] = dirname(found);
    composeFiles.push(found);
  };
  for (const path of ofStacks) {
    const found = findLike(path, files, file);
    if (found !== undefined && !isPlaced(path)) placeFolder(path, found);
  }
  for (const path of script.reads) {
    if (isOfEachHost(path) || isOfProject(path)) continue;
    const found = isBackup(path) ? undefined : findLike(path, files, file);
    const usual = USUAL.map((one) => findLike(`${path}/${one}`, files, file)).find(Boolean);
    if (found !== undefined && /\.ya?ml$/.test(found) && script.composes) placeFolder(path, found);
    else if (found !== undefined) place[path] = found;
    // `cd /opt/shop`, and then `docker compose up`.
    else if (usual !== undefined && script.composes && composeFiles.length === 0 && !isBackup(path))
      placeFolder(`${path}/${basename(usual)}`, usual);
    else others.push(path);
  }
  // A runbook that does not start its services may name no compose file.
  const chosen =
    composeFiles.length + given.length === 0 ? await chooseComposeFile(files, project, choices) : undefined;
  const named = chosen && !chosen.todo ? [resolve(project, chosen.value)] : given;
  if (named[0] !== undefined && composeFiles.length === 0) {
    const folder = dirname(named[0]);
    if (!Object.values(place).some((from) => isWithin(folder, from)))
      place[`/opt/${basename(folder)}`] = folder;
    composeFiles.push(...named);
  }
  return {
    file,
    runbook,
    entries,
    questions: chosen?.todo ? [...questions, chosen.todo] : questions,
    whichFile: chosen?.todo,
    whole: { script: whole },
    script,
    place,
    composeFiles,
    stack: Object.keys(script.stacks)[0] ?? stackOfServices(whole),
    others: others.filter((path) => !isOfProject(path)),
  };
}

/** Returns `shop` for `docker service scale shop_web=0`. */
const stackOfServices = (script: string): string | undefined =>
  dockerCallsIn(listCalls(script))
    .flatMap(({ verb, operands }) => (/^service (?:scale|update)$/.test(verb) ? operands : []))
    .flatMap((service) => /^([a-z][a-z\d-]*)_\w/.exec(service)?.[1] ?? [])[0];

/** @returns undefined if the project has none */
async function chooseComposeFile(
  files: readonly string[],
  project: string,
  choices: Choices,
): Promise<Choice | undefined> {
  const fitting = [];
  for (const file of files.filter((one) => /(?<!\.override)\.ya?ml$/.test(one)))
    if (/^services:/m.test(await readText(file).catch(() => '')))
      fitting.push({ value: relative(project, file) });
  if (fitting.length === 0) return undefined;
  return choices.choose(
    {
      about: 'compose',
      what: 'the compose file of the services that the runbook restores: pass it as an argument to `init`',
      placeholder: 'TODO-file',
    },
    { fitting },
  );
}

/** People bring files with settings and passwords to /etc, too. */
const isOfEachHost = (path: string): boolean =>
  OF_EACH_HOST.some((one) => isWithin(path, one)) &&
  !/^\/etc\/.*(?:\.env$|restic|borg|rclone|backup)/i.test(path);

/** A script that looks beside itself needs its project around it. Returns its facts with the paths that this has on the manager. */
function placeBesideScript(
  read: ScriptFacts,
  { file, start }: Readonly<Record<'file' | 'start', string>>,
  project: string,
) {
  const isBeside = (path: string): boolean =>
    path.startsWith(OWN_FOLDER.slice(0, OWN_FOLDER.indexOf('/', 1)));
  const here = (path: string): string => resolve(dirname(file), posix.relative(OWN_FOLDER, path));
  const beside = [start, ...[...read.reads, ...read.projects.flat()].filter(isBeside).map(here)];
  // The smallest folder that has all of it.
  let folder = dirname(file);
  while (folder !== project && isWithin(folder, project) && !beside.every((path) => isWithin(path, folder)))
    folder = dirname(folder);
  const root = `/opt/${basename(folder)}`;
  const there = (path: string): string =>
    isBeside(path) ? posix.join(root, relative(folder, here(path))) : path;
  const existing = (paths: readonly string[]): string[] =>
    paths
      .filter(isBeside)
      .map(here)
      .flatMap(
        (path) =>
          (/\.ya?ml$/.test(path) ? [path] : USUAL.map((one) => join(path, one))).find((one) =>
            existsSync(one),
          ) ?? [],
      );
  // The files of two commands are not merged.
  const composeFiles =
    [...read.projects, ...Object.values(read.stacks)].map(existing).find(({ length }) => length > 0) ?? [];
  const isNeeded = composeFiles.length > 0 || start !== dirname(file) || read.reads.some(isBeside);
  const stacks = Object.entries(read.stacks).map(([name, paths]) => [name, paths.map(there)] as const);
  const reads = read.reads.filter((path) => path !== OWN_SCRIPT).map(there);
  return {
    script: { ...read, reads, stacks: Object.fromEntries(stacks) },
    place: (isNeeded ? { [root]: folder } : {}) as Record<string, string>,
    composeFiles: [...new Set(composeFiles)],
  };
}

/** Returns the file whose path ends most like this one; of several, the one nearest to the runbook. */
function findLike(path: string, files: readonly string[], runbook: string): string | undefined {
  const words = path.split('/').toReversed();
  const same = (file: string): number => {
    const own = file.split('/').toReversed();
    const end = words.findIndex((word, index) => word !== own[index]);
    return end < 0 ? words.length : end;
  };
  const distance = (file: string): number => relative(dirname(runbook), file).split('/').length;
  const [best] = files
    .filter((file) => same(file) > 0)
    .toSorted((a, b) => same(b) - same(a) || distance(a) - distance(b));
  return best;
}

/** Deeper ones are none that people bring along. */
const DEPTH = 4;
const LEFT_OUT = new Set(['node_modules', 'drills', 'reports', 'backup', 'backups']);

async function listProject(folder: string, depth = DEPTH): Promise<string[]> {
  if (depth === 0 || !existsSync(folder)) return [];
  const entries = await readdir(folder, { withFileTypes: true });
  const lists = entries.map(async (one) => {
    const path = join(folder, one.name);
    if (one.isFile()) return [path];
    const isWanted = one.isDirectory() && !one.name.startsWith('.') && !LEFT_OUT.has(one.name);
    return isWanted ? listProject(path, depth - 1) : [];
  });
  return (await Promise.all(lists)).flat();
}
