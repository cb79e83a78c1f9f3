// Proposes a drill for compose files: what they tell is filled in, and what only the user knows is marked.
import type { ObjectFacts, StackFacts, Variable } from '../compose/facts.ts';
import { type PlaceWithoutEntry, sortPlaces } from '../origins/sort.ts';
import { readArchive } from '../locate/search/archive.ts';
import type { Sources } from '../locate/search/sources.ts';
import { countLines } from './count-lines.ts';
import { DrillText, type Entry } from './drill-text.ts';
import { findElsewhere } from './elsewhere.ts';
import { proposeExpectations } from './expect.ts';
import { proposeRestore } from './restore-entries.ts';
import { noteGaps } from './gaps.ts';
import { proposeAllow } from './allow-entries.ts';
import { findData } from '../places/data.ts';
import { Choices } from './choices.ts';

const OTHER_STACK = 'TODO-stack';
const OTHER_VOLUME = 'TODO-volume';

interface ProposeOptions {
  /** As the drill file has them: `../deploy/shop.yml`. */
  readonly files: readonly string[];
  /** Has values for variables; undefined if there is none. */
  readonly envFile: string | undefined;
  /** Those of the compose files; in `stack`, a placeholder stands for each that has no value. */
  readonly variables?: readonly Variable[];
  /** What the newest backup has. */
  readonly stored?: Sources | undefined;
  /** Whether the user has given the name: a project needs it in the drill then. */
  readonly isNamed?: boolean;
  /** Whether nobody has said that the files are a stack. */
  readonly mayBeProject?: boolean;
  /** As in the drill file. */
  readonly folder?: string | undefined;
}

export async function proposeDrill(stack: StackFacts, options: ProposeOptions, choices = new Choices()) {
  const { files, envFile, variables = stack.variables, stored } = options;
  const text = new DrillText(`Would the last backup bring ${stack.name} back?`, choices);
  const { todos, questions } = text;
  const add = (entry: Entry): void => text.add(entry);
  const addAll = (parent: string, entries: readonly Entry[]): void => text.addAll(parent, entries);

  const archive = readArchive(stack);
  const sources = stored ?? archive;
  const found = proposeRestore(stack, sources, await findMissingEntries(stack, stored), choices);
  const expected = proposeExpectations(stack, found, sources, choices);
  const restore = found.map((entry) => withOwnArchive(entry, sources));
  const [elsewhere] = findElsewhere(stack);
  /** How many entries of `restore` are about data of this stack. */
  const restored = restore.length + Number(elsewhere !== undefined);
  const paths = files.length === 1 ? files[0] : files;
  const named = { [stack.name]: paths };
  const field = stack.project ? 'compose' : 'stack';
  if (restored === 0 && archive.ofAnother !== undefined) {
    // A stack that only makes backups has those of another one.
    restore.push({
      name: OTHER_VOLUME,
      value: { files: archive.ofAnother },
      todo: 'a line for each of its volumes',
    });
    const value = { files: `${OTHER_VOLUME}/TODO-pattern`, 'at-least': 1 };
    expected.push({ value, todo: 'what its application needs: files, rows, pages' });
    const todo = 'a stack whose data is in the backup, and its compose file';
    add({ name: field, value: { [OTHER_STACK]: 'TODO-file', ...named }, todo });
  } else if (elsewhere) {
    const { host, database, user, network } = elsewhere;
    const todo = `the stack with the service ${host} in the network ${network}: ${user} keeps its data there`;
    add({ name: field, value: { [OTHER_STACK]: 'TODO-file', ...named }, todo });
    restore.push({
      name: host,
      value: { [database]: 'TODO-dump' },
      todo: `path of the dump that has the data of ${user}`,
    });
    expected.push({
      value: { sql: 'select count(*) from TODO-table', in: host, 'at-least': 1 },
      todo: `a table of ${user}`,
    });
  } else if (stack.project) add({ name: field, value: options.isNamed ? named : paths });
  else {
    add({ name: field, value: named });
    if (options.mayBeProject)
      text.addAlternative(
        { name: 'compose', value: options.isNamed ? named : paths },
        'in place of stack, for `docker compose`',
      );
  }

  if (options.folder !== undefined)
    add({ name: 'folder', value: options.folder, comment: 'where `restore` puts the project' });
  const unset = variables.filter(({ isSet }) => !isSet).map(({ name }) => name);
  if (envFile !== undefined)
    add({
      name: 'env',
      value: envFile,
      todo: unset.length > 0 ? `add ${unset.join(', ')} to it` : undefined,
    });
  else {
    const todo = 'its value; or write `env: <file>` for all';
    addAll(
      'env',
      unset.map((name) => ({ name, value: 'TODO-value', todo })),
    );
  }
  addAll('secrets', externalValues(stack.secrets));
  addAll('configs', externalValues(stack.configs));
  if (
    stack.backedUp ||
    restore.some(({ value }) => !('empty' in (value as object)) && !('from' in (value as object)))
  )
    add({ name: 'from', value: sources.from, todo: sources.todo });
  addAll('restore', restore);
  addAll('expect', expected);
  const companions = companionsOf(stack);
  addAll('leave-out', companions);
  addAll(
    'allow',
    proposeAllow(
      stack,
      restore,
      companions.map(({ name = '' }) => name),
    ),
  );
  add({ name: 'rto', value: '4h' });
  add({ name: 'rpo', value: '26h' });
  const withData = restore.filter(({ value, todo }) => !('empty' in (value as object)) || todo !== undefined);
  return {
    text: text.toString(),
    todos,
    questions,
    restored,
    keepsData: withData.length > 0,
    /** Whether the backup has any of that. */
    isInBackup:
      withData.some(
        ({ value }) => !('empty' in (value as object)) && !JSON.stringify(value).includes('TODO-'),
      ) || findData(stack).some((place) => sources.foldersFor?.(place).fitting[0]),
    counts: countLines(
      stack,
      Object.fromEntries(restore.map(({ name = '', value }) => [name, value as object])),
    ),
    notes: noteGaps(stack, found, sources),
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

const externalValues = (objects: readonly ObjectFacts[]): Entry[] =>
  objects
    .filter(({ isExternal }) => isExternal)
    .map(({ fullName }) => ({
      name: fullName,
      value: { command: 'TODO-command' },
      todo: 'prints the value; or { file: … }, { env: … }',
    }));

/** Finds the places that need an entry, if the drill leaves out what `init` proposes. */
export async function findMissingEntries(
  stack: StackFacts,
  stored: Sources | undefined,
): Promise<readonly PlaceWithoutEntry[]> {
  const names = companionsOf(stack).map(({ name }) => name);
  const companions = stack.services.filter(({ name }) => names.includes(name));
  const { withoutEntry } = await sortPlaces([stack], {
    targets: [],
    leftOut: new Set(companions.map(({ fullName }) => fullName)),
    isStored: async (place) => stored?.folderOf(place) !== undefined,
  });
  return withoutEntry;
}

const companionsOf = ({ services }: StackFacts): Entry[] =>
  services.flatMap(({ name, backsUp, schedules }) => {
    if (backsUp !== undefined) return [{ name, value: `makes backups, ${backsUp}` }];
    return schedules === undefined ? [] : [{ name, value: `starts other services, ${schedules}` }];
  });
