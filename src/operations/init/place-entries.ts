// Proposes the entry of `restore` for one volume or directory.
import { posix } from 'node:path';
import { NOTHING_IN_BACKUP } from '../../formats/released-words.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { databaseOfKind } from '../../databases/recognise.ts';
import { likelyEntry, nameInDrill } from '../../pipeline/locate/origins/missing-entries.ts';
import type { PlaceWithoutEntry } from '../../pipeline/locate/origins/sort.ts';
import { isPerTask } from '../../project/mounts/data.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { Candidate } from '../../pipeline/locate/search/candidates.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import { BACK_UP_TARGET, ONLY_A_LINK } from '../../sources/links.ts';
import type { Entry } from './drill-text.ts';
import type { Choices, Topic } from './choices.ts';
import { chooseBackup } from './tool-entries.ts';
import { isTar } from '../../support/file-extensions.ts';

/** What the backup has is restored. Anything else is a question, for which words in the path may suggest an answer. */
export function proposePlace(one: PlaceWithoutEntry, sources: Sources, choices: Choices): Entry {
  const { place, isCommitted } = one;
  // A variable may have the whole path.
  const name = nameInDrill(one).replace(/^\.\/(?=TODO-)/, '');
  const path = sources.folderOf(place ?? { kind: 'bind', name: one.name });
  const snapshot = place?.server && proposeSnapshot(place.server, path, sources, choices);
  if (snapshot && sources.has) return snapshot;
  const isInBackup = path !== undefined && sources.has?.(path) === true;
  if (!isInBackup && place?.guess !== undefined) return askWhetherNeeded(name, one, sources, choices);
  if (!sources.has && isCommitted)
    return { name, value: { project: 'TODO-why' }, todo: `${OF_PROJECT}; or { empty: <why> }` };
  if (path === undefined) return askForFolder(name, one, sources, choices);
  if (sources.has?.(path) === false)
    return {
      name,
      value: { empty: NOTHING_IN_BACKUP },
      todo: 'empty in the backup: fix the backup job, or state why it may be empty',
    };
  return snapshot ?? { name, value: { files: path } };
}

const LOOKS_DISPOSABLE: Topic = {
  key: 'looks disposable',
  what: 'volumes and directories that the backup lacks, and whose names suggest caches, logs, sockets or backups',
  answers: [{ value: 'empty', note: 'none of them needs a backup' }],
};

/** A volume that is called `orders_cache` may have the orders. */
function askWhetherNeeded(name: string, one: PlaceWithoutEntry, sources: Sources, choices: Choices): Entry {
  const [[kind, guess] = ['', '']] = Object.entries(likelyEntry(one));
  const { fitting = [] } = (one.place && sources.foldersFor?.(one.place)) ?? {};
  const { value, todo } = choices.choose(
    {
      about: `restore.${name}`,
      what: `why it needs no backup${sources.has ? ' (the backup has no data for it)' : ''}; or { files: <path in the backup> } if it has data${one.isOfProject && kind !== 'project' ? `; or ${OR_PROJECT}` : ''}`,
      placeholder: 'TODO-why',
      topic: LOOKS_DISPOSABLE,
    },
    { fitting: [], others: [{ value: guess, note: 'a guess from its name' }, ...fitting] },
  );
  if (value.startsWith('/')) return { name, value: { files: value } };
  return { name, value: { [kind]: value === 'empty' ? guess : value }, todo };
}

export const STAYS_EMPTY = 'nothing has to be restored';
export const OR_EMPTY = '{ empty: <why> } if it needs no backup';
const OR_PROJECT = '{ project: <why> } if no service keeps data there';

/** Answers that are not a path: the note next to the answer, and the reason that is written to the drill file. */
const WITHOUT_BACKUP: Readonly<Record<string, Readonly<Record<'note' | 'inFile' | 'reason', string>>>> = {
  project: {
    note: '(restore nothing; use the files in the project directory)',
    inFile: OR_PROJECT,
    reason: 'it is part of the project',
  },
  empty: { note: '(restore nothing; leave it empty)', inFile: OR_EMPTY, reason: STAYS_EMPTY },
};

function askForFolder(name: string, one: PlaceWithoutEntry, sources: Sources, choices: Choices): Entry {
  const { place = { kind: 'bind', name: one.name } as const, stack, isOfProject, isCommitted } = one;
  const { fitting = [], others = [] } = sources.foldersFor?.(place) ?? {};
  const isSettings = isCommitted && fitting.length === 0;
  const unknown = isSettings ? OF_PROJECT : whyUnknown(one, stack, sources, [...fitting, ...others]);
  if (name.includes('TODO-'))
    return { name, value: { files: 'TODO-path' }, todo: `${unknown}; or ${OR_EMPTY}` };
  const otherwise = Object.entries(WITHOUT_BACKUP).flatMap(([value, { note, inFile }]) =>
    value === 'project' && !isOfProject
      ? []
      : { value, note, ...(!(isSettings && value === 'project') && { inFile }) },
  );
  const { value, todo } = choices.choose(
    {
      about: `restore.${name}`,
      what: fitting.length > 0 ? `the directory in the backup from which to restore ${name}` : unknown,
      placeholder: isSettings ? 'TODO-why' : 'TODO-path',
      otherwise,
      topic: fitting.length === 0 ? topicOfAbsent(one, sources) : undefined,
    },
    { fitting, others },
  );
  if (Object.hasOwn(WITHOUT_BACKUP, value))
    return { name, value: { [value]: WITHOUT_BACKUP[value]?.reason } };
  if (isSettings && !value.startsWith('/')) return { name, value: { project: value }, todo };
  // With the slash, a drill does not ask again whether a folder in the tar was meant.
  return { name, value: { files: isTar(value) ? `${value}/` : value }, todo };
}

/** Media on a disk of its own is often left out on purpose, for all projects that mount it. */
function topicOfAbsent({ name, place, stack }: PlaceWithoutEntry, sources: Sources): Topic | undefined {
  const answers = [{ value: 'empty', note: 'they are not backed up on purpose' }];
  const { type } = stack.volumes.find((one) => one.name === name)?.driverOptions ?? {};
  if (type !== undefined && type !== 'none')
    return { key: `share ${type}`, what: `volumes on a share (${type}), which the backup lacks`, answers };
  const isOutside = place?.kind === 'bind' && !isWithin(name, stack.backedUp?.folder ?? '/');
  const top = isOutside ? sources.absentAbove?.(name) : undefined;
  return top === undefined
    ? undefined
    : { key: `absent ${top}`, what: `directories in ${top}, which the backup lacks`, answers };
}

/** Finds the dump of a server that reads it from its volume: in the backup of that volume, or else anywhere in the store. */
function proposeSnapshot(
  server: ServiceFacts,
  folder: string | undefined,
  sources: Sources,
  choices: Choices,
): Entry | undefined {
  const { name, database, run } = server;
  const { at, findBackups, isRead } = databaseOfKind(database)?.dumps?.inVolume ?? {};
  if (database === undefined || at === undefined || !findBackups) return undefined;
  if (!sources.backupsOf)
    return folder === undefined
      ? undefined
      : { name, value: { [database]: posix.join(folder, posix.basename(at)) } };
  const { fitting, others } = sources.backupsOf(server, findBackups);
  const inFolder = others.filter(({ value }) => folder !== undefined && isWithin(value, folder));
  const own = [inFolder.filter(({ value }) => isRead?.(value, run)), inFolder, fitting].find(
    ({ length }) => length > 0,
  );
  if (!own) return undefined;
  const { value, todo } = chooseBackup(server, name, { fitting: own }, choices);
  return { name, value: { [database]: value }, todo };
}

const OF_PROJECT =
  'why this directory needs no backup, such as "settings" (all of it is committed to git); or { files: <path in the backup> } if a service keeps data there';

function whyUnknown(
  { name, place, services: [user = ''] }: PlaceWithoutEntry,
  { volumes }: StackFacts,
  sources: Sources,
  candidates: readonly Candidate[],
): string {
  const where = 'its path in the backup';
  const { missing } = sources;
  const link = sources.linkTo?.(place ?? { kind: 'bind', name });
  if (link !== undefined) return `${where}: ${link} ${ONLY_A_LINK}. ${BACK_UP_TARGET.slice(0, -1)}`;
  if (name.includes('TODO-'))
    return `the directory that this variable names, and ${where}: ${place?.service.name ?? user} keeps data there`;
  const namesake = candidates.find(({ value }) => posix.basename(value) === posix.basename(name));
  if (namesake)
    return `${where}: ${namesake.value} has the same name, but its path does not show that it has this data`;
  if (missing !== undefined) return `${where}: ${missing}`;
  if (place?.kind === 'anonymous')
    return `${where}: an anonymous volume gets a new name with each deployment`;
  const volume = volumes.find((one) => one.name === name);
  const { driver = 'local', driverOptions: { type } = {}, fullName = '' } = volume ?? {};
  if (isPerTask(fullName)) return `${where}: each task has its own volume, and a drill restores only one`;
  if (driver !== 'local') return `${where}: the driver ${driver} keeps it`;
  return type === undefined ? where : `${where}: it is on a share (${type})`;
}
