// Proposes `restore` for a runbook: which part of the backup lies at each place where the runbook looks.
import { posix } from 'node:path';
import type { StackFacts } from '../../project/compose/facts.ts';
import { parseAddress } from '../../project/drill-file/address.ts';
import type { Candidate } from '../../pipeline/locate/search/candidates.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { Choices } from './choices.ts';
import type { Entry } from './drill-text.ts';
import type { Fetched } from './fetched.ts';
import { findKept } from '../../project/mounts/kept.ts';

interface Looked {
  /** On the manager. */
  readonly paths: readonly string[];
  readonly fetched: readonly Fetched[];
}

const NONE = 'none';

/** Returns `.sql.gz`. */
const kindOf = (path: string): string | undefined => /(?:\.sql|\.tar)?\.\w+$/.exec(path)?.[0];

export function proposeBackupEntries(
  { paths, fetched }: Looked,
  stack: StackFacts,
  sources: Sources,
  choices: Choices,
): Entry[] {
  const below = (path: string): string[] => paths.filter((one) => one !== path && isWithin(one, path));
  const outer = [...new Set(paths)].filter((path) => !paths.some((one) => below(one).includes(path)));
  // With the backup in a service's own folder, a runbook that restores nothing would pass.
  const isLive = (path: string): boolean =>
    findKept(stack).some(
      ({ name, role, guess }) => role === 'data' && guess === undefined && isWithin(name, path),
    );
  const fittingFor = (path: string): readonly Candidate[] => {
    const named = findFitting(path, below(path), sources);
    const isAlike = (other: string): boolean => kindOf(path) !== undefined && kindOf(other) === kindOf(path);
    // The runbook has an example for a name, and reads only one file of this kind.
    return named.length === 0 && outer.filter(isAlike).length === 1
      ? filesOf(sources).filter(({ value }) => isAlike(value))
      : named;
  };
  const entries = [
    ...outer.flatMap((path) => proposeEntry(path, isLive(path) ? [] : fittingFor(path), sources, choices)),
    ...fetched.flatMap((one) => proposeFetched(one, stack, sources, choices)),
  ];
  if (entries.length > 0) return entries;
  const folder = choices.choose({
    about: 'restore',
    what: 'the directory on the manager in which the runbook finds the backup',
    placeholder: 'TODO-folder',
  });
  return proposeEntry(folder.value, [], sources, choices).map((entry) => ({
    ...entry,
    todo: [folder.todo, entry.todo].flat(),
  }));
}

/**
 * The backup may have the whole path of production, or the end of it.
 * @param inside paths in this folder that the runbook names, too
 */
function findFitting(path: string, inside: readonly string[], sources: Sources): readonly Candidate[] {
  const names = path.split('/').slice(1);
  const ends = names.map((_, index) => `/${names.slice(index).join('/')}`);
  const parts = sources.parts?.() ?? [];
  const has = (wanted: string): boolean =>
    sources.has?.(`${wanted}/`) === true || parts.some(({ value }) => value === wanted);
  const whole = ends.find(has);
  if (whole !== undefined) return [{ value: whole }];
  const withAll = parts.filter(
    ({ value, isFolder }) =>
      isFolder &&
      inside.length > 0 &&
      inside.every((one) =>
        parts.some((part) => part.value === posix.join(value, posix.relative(path, one))),
      ),
  );
  return (
    [withAll, ...ends.map((end) => parts.filter(({ value }) => value.endsWith(end)))].find(
      ({ length }) => length > 0,
    ) ?? []
  );
}

function proposeEntry(
  name: string,
  fitting: readonly Candidate[],
  sources: Sources,
  choices: Choices,
): Entry[] {
  const parts = sources.parts?.() ?? [];
  const isAlike = ({ value }: Candidate): number => Number(posix.extname(value) === posix.extname(name));
  const { value, todo } = choices.choose(
    {
      about: `restore.${name}`,
      what: 'its path in the backup. Remove the line if the runbook creates this path',
      placeholder: 'TODO-path',
      otherwise: [{ value: NONE, note: 'remove the line' }],
    },
    {
      fitting,
      others: parts.toSorted((a, b) => isAlike(b) - isAlike(a)),
      // A path that is the end of the runbook's own was not found by a search.
      isPartial:
        sources.hasMoreParts?.() && !fitting.every((one) => name.replace(/\/$/, '').endsWith(one.value)),
    },
  );
  if (value === NONE) return [];
  // A file goes into a folder under its own name.
  const isFile = parts.some((one) => one.value === value && !one.isFolder);
  if (isFile && name.includes('*')) return [{ name: `${posix.dirname(name)}/`, value: { files: value } }];
  const isIntoFolder = isFile && !/\.\w+$|\/$/.test(name) && posix.basename(name) !== posix.basename(value);
  return [{ name: isIntoFolder ? `${name}/` : name, value: { files: value }, todo }];
}

function proposeFetched(
  { address, isRepository }: Fetched,
  { volumes }: StackFacts,
  sources: Sources,
  choices: Choices,
): Entry[] {
  const dumps = sources.dumps.map((value) => ({ value }));
  if (!isRepository) {
    const fitting = findFitting(parseAddress(address)?.path.replace(/\/$/, '') ?? '', [], sources);
    return proposeEntry(address, fitting.length > 0 ? fitting : filesOf(sources), sources, choices);
  }
  const folders = volumes.flatMap(({ name }) => sources.folderOf({ kind: 'volume', name }) ?? []);
  const { value, todo } = choices.choose(
    {
      about: `restore.${address}`,
      what: 'a path in the backup whose age is checked, preferably a dump',
      placeholder: 'TODO-path',
    },
    { fitting: dumps.length > 0 ? dumps : folders.map((one) => ({ value: one })), others: sources.parts?.() },
  );
  return [{ name: address, value: { repository: value }, todo }];
}

export const filesOf = (sources: Sources): Candidate[] =>
  (sources.parts?.() ?? []).filter(({ isFolder }) => !isFolder);
