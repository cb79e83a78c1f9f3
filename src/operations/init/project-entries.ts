// Proposes the entries that one project or stack adds to a drill: what to restore, expect, leave out and allow.
import type { Target } from '../../project/drill-file/targets.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { findData } from '../../project/mounts/data.ts';
import { commandLine } from '../../support/program/shell.ts';
import { describeIgnored, type ObjectFacts, type StackFacts } from '../../project/compose/facts.ts';
import { readArchive } from '../../pipeline/locate/search/archive.ts';
import { primariesOf } from '../../pipeline/locate/search/dump-jobs.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import { type PlaceWithoutEntry, sortPlaces } from '../../pipeline/locate/origins/sort.ts';
import { fullPath } from '../../project/mounts/lookup.ts';
import { chooseLeftOut, proposeAllow } from './allow-entries.ts';
import { Choices, type Topic } from './choices.ts';
import type { Entry } from './drill-text.ts';
import { proposeExpectations } from './expect.ts';
import { noteGaps } from './gaps.ts';
import { proposeLeftOut } from './leave-out-entries.ts';
import { proposeRestore } from './restore-entries.ts';

export interface Member {
  /** In a drill of several projects, a service or volume with an ambiguous name has its full one. */
  readonly stack: StackFacts;
  /** With the names of its compose files. Default: `stack`. */
  readonly original?: StackFacts;
  /** As the drill file has them: `../deploy/shop.yml`. */
  readonly files: readonly string[];
  /** What the newest backup has. */
  readonly stored?: Sources | undefined;
}

export type ProjectEntries = Record<
  'secrets' | 'configs' | 'restore' | 'expect' | 'leave-out' | 'allow',
  Entry[]
> & {
  readonly notes: readonly string[];
};

export async function proposeEntries(
  { stack: whole, original = whole, stored }: Member,
  choices: Choices,
): Promise<ProjectEntries> {
  const sources = stored ?? readArchive(whole);
  const chosen = chooseLeftOut(original, choices);
  const stack = { ...whole, services: whole.services.filter(({ fullName }) => !chosen.includes(fullName)) };
  const found = proposeRestore(stack, sources, await findMissingEntries(stack, stored, choices), choices);
  const restore = found.map((entry) => withOwnArchive(entry, sources));
  const privileged = whole.services.filter(({ fullName }) => chosen.includes(fullName));
  const leftOut = [
    ...proposeLeftOut(stack, choices),
    ...privileged.map(({ name }) => ({ name, value: 'needs privileges' })),
  ];
  const idle = whole.services
    .filter(({ name }) => leftOut.some((one) => one.name === name))
    .map(({ fullName }) => fullName);
  return {
    secrets: externalValues('secrets', stack.secrets, choices),
    configs: externalValues('configs', stack.configs, choices),
    restore,
    expect: proposeExpectations(stack, found, sources, choices),
    'leave-out': leftOut,
    allow: proposeAllow(original, restore, idle, choices),
    notes: [...describeIgnored(whole), ...noteGaps(stack, found, sources)],
  };
}

/** Beside other projects, `./data` and a statement without `in` would be ambiguous. */
export function amongOthers(entries: ProjectEntries, stack: StackFacts): ProjectEntries {
  const expect = entries.expect.map((entry) => {
    const value = entry.value as Readonly<Record<string, unknown>>;
    if (typeof value['files'] === 'string')
      return { ...entry, value: { ...value, files: fullPath(value['files'], stack) } };
    return 'sql' in value
      ? { ...entry, value: { sql: value['sql'], in: primariesOf(stack)[0]?.name, ...value } }
      : entry;
  });
  return {
    ...entries,
    expect,
    restore: entries.restore.map((one) => ({ ...one, name: fullPath(one.name ?? '', stack) })),
  };
}

/** Where each volume has an archive of its own, no common `from` is right for all. */
function withOwnArchive(entry: Entry, sources: Sources): Entry {
  const value = entry.value as Readonly<Record<string, unknown>>;
  const [[kind, path] = ['', '']] = Object.entries(value);
  const own = typeof path === 'string' ? sources.inOwnArchive?.(path) : undefined;
  return {
    ...entry,
    ...(own && { value: { ...value, [kind]: own.path, ...(own.from && { from: own.from }) } }),
  };
}

const EXTERNAL_VALUES: Topic = {
  key: 'external values',
  what: 'external secrets and configs: type a command that prints one, with {name} for its name, such as `pass show swarm/{name}`',
  answers: [],
};

const externalValues = (field: string, objects: readonly ObjectFacts[], choices: Choices): Entry[] =>
  objects
    .filter(({ isExternal }) => isExternal)
    .map(({ fullName: name }) => {
      const { value, todo } = choices.choose({
        about: `${field}.${name}.command`,
        what: 'a command that prints the value; or { file: … }, { env: … }',
        placeholder: 'TODO-command',
        topic: EXTERNAL_VALUES,
      });
      // The name may come from a backup, and the command runs on this machine.
      return { name, value: { command: value.replaceAll('{name}', () => commandLine([name])) }, todo };
    });

/** Finds the places that need an entry, if the drill leaves out what `init` proposes. */
export async function findMissingEntries(
  stack: StackFacts,
  stored: Sources | undefined,
  choices = new Choices(),
): Promise<readonly PlaceWithoutEntry[]> {
  const names = proposeLeftOut(stack, choices).map(({ name }) => name);
  const companions = stack.services.filter(({ name }) => names.includes(name));
  const found: PlaceWithoutEntry[] = [];
  const targets: Target[] = [];
  for (;;) {
    const { withoutEntry } = await sortPlaces([stack], {
      targets,
      leftOut: new Set(companions.map(({ fullName }) => fullName)),
      isStored: async (place) => stored?.folderOf(place) !== undefined,
    });
    const added = withoutEntry.filter(
      ({ name, place }) => (targets.length === 0 || place) && !found.some((one) => one.name === name),
    );
    found.push(...added);
    // A directory that comes with the project does not stand for the mounts in it, as one from the backup does.
    const ofProject = added.filter(
      ({ place, isOfProject, name }) =>
        isOfProject &&
        place &&
        stored?.folderOf(place) === undefined &&
        findData(stack).some((inner) => inner.name !== name && isWithin(inner.name, name)),
    );
    if (ofProject.length === 0 || !stored?.isOfJob) return found;
    targets.push(
      ...ofProject.map(({ name, services }) => ({ kind: 'project', name, reason: '', services }) as const),
    );
  }
}
