// Proposes what a drill needs to follow a runbook: where its backup lies, what people bring to the manager, and the images that it starts.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { readText } from '../../support/read-text.ts';
import type { StackFacts, Variable } from '../../project/compose/facts.ts';
import { placeholdersOf } from '../../project/compose/read-stack.ts';
import { readArchive } from '../../pipeline/locate/search/archive.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import { DrillText, type Entry } from './drill-text.ts';
import { proposeExpectations } from './expect.ts';
import { findFetched, findPackages } from './fetched.ts';
import type { FoundRunbook } from './find-runbook.ts';
import { findMissingEntries } from './project-entries.ts';
import { proposeRestore } from './restore-entries.ts';
import { proposeArguments, proposeStarts } from './typed-entries.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { proposeBackupEntries } from './backup-entries.ts';
import { Choices } from './choices.ts';
import { isBackup } from './read-script.ts';

const SECRET = /pass(?:word|phrase|wd)?|secret|token|key|credential|\.env$/i;

export const isSecretPath = (path: string): boolean => SECRET.test(path) && !isBackup(path);

/** Returns the folders on the manager in which a service has the backup, and that the runbook names as the service has them. */
const mountedBackups = ({ place, whole }: FoundRunbook, { services }: StackFacts): string[] =>
  services
    .flatMap(({ mounts }) => mounts)
    .filter(({ kind, target }) => kind === 'bind' && isBackup(target) && whole.script.includes(target))
    .map(({ source }) => {
      const [there = '/', here = '/'] =
        Object.entries(place).find(([, from]) => isWithin(source, from)) ?? [];
      return join(there, relative(here, source));
    });

/** Returns entries of `place` for what services read in the project, outside of the folder of their compose file: `../conf`. */
const mountedBeside = (
  place: FoundRunbook['place'],
  services: StackFacts['services'],
  project: string,
): (readonly [string, string])[] =>
  services.flatMap(({ mounts, position }) => {
    const placedWith = (path: string) => Object.entries(place).find(([, from]) => isWithin(path, from));
    const own = placedWith(position.file);
    return mounts.flatMap(({ source, readOnly }) =>
      own && readOnly && isWithin(source, project) && existsSync(source) && !placedWith(source)
        ? [[join(own[0], relative(own[1], source)), source] as const]
        : [],
    );
  });

/** @param base directory of the drill file */
function proposeBrought(
  { file, runbook, script, place, others }: FoundRunbook,
  { services }: StackFacts,
  base: string,
): Entry[] {
  const near = (path: string): string => relative(base, path) || '.';
  const secrets = others.filter(isSecretPath);
  const packages = findPackages(runbook.script);
  const placed = [
    ...[...Object.entries(place), ...mountedBeside(place, services, dirname(base))].map(
      ([path, from]) => [path, near(from)] as const,
    ),
    ...secrets.map((path) => [path, { command: 'TODO-command' }] as const),
  ];
  const known = services.map(({ image }) => image);
  const pulls = script.images.filter((image) => !known.includes(image));
  const typed = script.typed.map((one) => one ?? 'yes');
  return [
    { name: 'run', value: near(file) },
    ...(placed.length === 0
      ? []
      : [
          {
            name: 'place',
            value: Object.fromEntries(placed),
            todo:
              secrets.length > 0 ? 'a command that prints the value; or { file: … }, { env: … }' : undefined,
          },
        ]),
    ...(pulls.length === 0 ? [] : [{ name: 'pulls', value: pulls }]),
    ...(packages.length === 0 ? [] : [{ name: 'packages', value: packages }]),
    ...(typed.length === 0
      ? []
      : [
          {
            name: 'answers',
            value: typed,
            todo: typed.includes('TODO-answer') ? 'answers to the prompts of the runbook' : undefined,
          },
        ]),
  ];
}

/** Returns the texts of the files with variables that people bring along, also in folders. */
async function readSettings(placed: readonly string[]): Promise<string[]> {
  const listed = placed.map(async (path) => {
    const names = await readdir(path).catch(() => undefined);
    return names?.filter((name) => /\.(?:env|conf)$/.test(name)).map((name) => join(path, name)) ?? [path];
  });
  return Promise.all((await Promise.all(listed)).flat().map((file) => readText(file).catch(() => '')));
}

interface ProposeOptions {
  /** Compose files as the drill file has them; none where the drill asks what the runbook has started. */
  readonly files: readonly string[];
  readonly envFile: string | undefined;
  readonly variables: readonly Variable[];
  /** What the newest backup has. */
  readonly stored: Sources | undefined;
  /** Directory of the drill file. */
  readonly base: string;
}

/** @param stack of all compose files that it starts */
export async function proposeRunbookDrill(
  found: FoundRunbook,
  stack: StackFacts,
  { files, envFile, variables, stored, base }: ProposeOptions,
  choices: Choices,
) {
  const sources = stored ?? readArchive(stack);
  const text = new DrillText(`Would ${basename(found.file)} bring ${stack.name} back tonight?`, choices);
  const paths = files.length === 1 ? files[0] : files;
  if (found.whichFile) text.add({ name: 'compose', value: 'TODO-file', todo: found.whichFile });
  else if (files.length > 0)
    text.add(
      stack.project ? { name: 'compose', value: paths } : { name: 'stack', value: { [stack.name]: paths } },
    );
  if (envFile !== undefined) text.add({ name: 'env', value: envFile });
  else text.addAll('env', proposeVariables(stack, variables));
  text.add({ name: 'from', value: sources.from, todo: sources.todo });
  const typed = proposeArguments(found.runbook, sources, choices);
  const fetched = findFetched(found.runbook.script, await readSettings(Object.values(found.place)));
  const read = found.others.filter(
    (path) => !isSecretPath(path) && !fetched.some(({ address }) => address === path),
  );
  const looked = { paths: [...typed.paths, ...read, ...mountedBackups(found, stack)], fetched };
  text.addAll('restore', proposeBackupEntries(looked, stack, sources, choices));
  text.addAll('runbook', [
    ...proposeBrought(found, stack, base),
    ...found.entries,
    ...typed.entries,
    ...proposeStarts(found, stack, choices),
  ]);
  // What a drill would restore by itself shows what can be asked.
  const restored = proposeRestore(stack, sources, await findMissingEntries(stack, stored), new Choices());
  const expected = proposeExpectations(stack, restored, sources, choices);
  const none = {
    value: { command: 'TODO-command', in: 'TODO-service', 'at-least': 1 },
    todo: 'a check that passes only with the restored data',
  };
  text.addAll('expect', expected.length === 0 ? [none] : expected);
  text.add({ name: 'rto', value: '4h' });
  text.add({ name: 'rpo', value: '26h' });
  // An argument may say where the backup lies.
  const questions = text.questions.toSorted(
    (a, b) => Number(b.about.startsWith('runbook.')) - Number(a.about.startsWith('runbook.')),
  );
  return { text: text.toString(), questions, notes: [], todos: text.todos, restored: 1, counts: [] };
}

/** The runbook sets variables itself, but the lab has to load the images before. */
function proposeVariables({ services }: StackFacts, variables: readonly Variable[]): Entry[] {
  const placeholders = Object.entries(placeholdersOf(variables));
  const ofImages = placeholders.filter(([, value]) => services.some(({ image }) => image.includes(value)));
  return ofImages.map(([name]) => ({
    name,
    value: 'TODO-value',
    todo: 'its value, which is used in an image name',
  }));
}
