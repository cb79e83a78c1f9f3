// The packages, files and variables that a drill file needs on the machine that runs it. `ci init` writes
// jobs that provide them.
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { MachineNeeds } from '../../drill/conditions.ts';
import { findStoreNeeds } from '../../sources/needs.ts';
import { storeKindOf, type StoreSource } from '../../sources/kinds.ts';
import { resolvePath } from '../../sources/tool.ts';
import { hereOf, type StackFacts } from '../../project/compose/facts.ts';
import { headersOf } from '../verify/expect/header-values.ts';
import { findRepository, readClone } from '../../project/mounts/clone.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { BackupDrill, Source } from '../../project/drill-file/definition.ts';
import { isCalledZip } from '../../support/file-extensions.ts';
import { pathsIn } from '../../project/drill-file/known-paths.ts';
import { isInBackup } from '../../project/drill-file/in-backup.ts';

/** Returns the files and directories of this machine that the fields of a drill name, committed or not. */
export async function listLocalPaths(drill: BackupDrill, base: string): Promise<string[]> {
  const { files, stores } = await findNamed(drill, base, []);
  const pathOf = (name: string): string => resolvePath(base, name);
  return [
    ...files,
    ...stores.flatMap((one) => storeKindOf(one).placeOf(one).path ?? []).map(pathOf),
    // The script of a `fetch` command.
    ...stores
      .flatMap(({ fetch = '' }) => fetch.split(/[\s'";]+/))
      .map(pathOf)
      .filter((path) => existsSync(path) && isFile(path)),
  ];
}

const hasTestValues = (path: string, stacks: readonly StackFacts[]): boolean =>
  stacks.some((stack) => hereOf(stack, path) !== path);

async function findNamed(drill: BackupDrill, base: string, stacks: readonly StackFacts[]) {
  const sources = sourcesOf(drill);
  const stores = sources.filter((one): one is StoreSource => !('swarm-state' in one));
  const needs = await Promise.all(stores.map((one) => findStoreNeeds(one, base)));
  const values = [
    ...Object.values(drill.secrets ?? {}),
    ...Object.values(drill.configs ?? {}),
    ...Object.values(drill.runbook?.place ?? {}),
    ...Object.values(drill.copies ?? {}),
    ...headersOf(drill.expect),
  ].filter((one) => typeof one === 'object');
  const swarms = [drill.swarm, ...sources.filter((one) => 'swarm-state' in one)];
  const named = [
    ...[drill.env, ...Object.values(drill['env-files'] ?? {})]
      .flat()
      .flatMap((one) => (typeof one === 'string' && !isInBackup(one) ? one : [])),
    // The drill file does not name these files, but Docker reads them, and git often ignores them.
    ...stacks.flatMap(({ project, files, envFiles, secrets }) => [
      ...(project ? files : []),
      ...envFiles,
      ...secrets.map(({ file }) => file),
    ]),
    ...values.flatMap((one) => ('file' in one ? one.file : [])),
    ...swarms.flatMap((one) => [one?.identity, one?.passphrase, one?.['unlock-key']]),
  ].filter((name) => name !== undefined);
  const files = [
    ...needs.flatMap((one) => one.files),
    ...named.map((name) => resolvePath(base, name)),
  ].filter((path) => !hasTestValues(path, stacks));
  const directories = unique(needs.flatMap(({ path }) => path ?? []));
  return { stores, needs, values, files, directories };
}

/** @param base directory of the drill file */
export async function findMachineNeeds(
  drill: BackupDrill,
  base: string,
  all: readonly StackFacts[] = [],
): Promise<MachineNeeds> {
  const stacks = all.filter(({ backedUp }) => !backedUp);
  const { stores, needs, values, files, directories } = await findNamed(drill, base, stacks);
  const configs = stacks.flatMap((stack) => stack.configs.flatMap(({ file }) => file ?? []));
  const placed = Object.values(drill.runbook?.place ?? {}).filter((one) => typeof one === 'string');
  // These are usually committed, so they are listed only if git says that they are not.
  const others = [...configs, ...placed.map((name) => resolvePath(base, name))].filter(
    (path) => isFile(path) && !hasTestValues(path, stacks),
  );
  return {
    packages: unique([...needs.flatMap(({ packages }) => packages), ...(namesZip(drill) ? ['7zip'] : [])]),
    files: unique([...((await notCloned(files, base)) ?? files), ...((await notCloned(others, base)) ?? [])]),
    variables: unique(values.flatMap((one) => ('env' in one ? one.env : []))),
    usesSsh: needs.some(({ usesSsh }) => usesSsh),
    directories: (await notCloned(directories, base)) ?? directories,
    hasFetch: stores.some(({ fetch }) => fetch !== undefined),
  };
}

const namesZip = ({ from, restore, runbook, compose, stack }: BackupDrill): boolean =>
  !runbook && pathsIn({ from, restore, compose, stack }).some((path) => path.split('/').some(isCalledZip));

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;

const unique = (values: readonly string[]): string[] => [...new Set(values)];

/** Returns every backup source: the drill's `from`, and those of the swarm state, restore targets and copies. */
export function sourcesOf({ from, swarm, restore, copies = {} }: BackupDrill): Source[] {
  const entries = [...Object.values(restore), ...Object.values(copies)].filter(
    (one) => typeof one === 'object',
  );
  const own = entries.map((one) => ('from' in one ? one.from : undefined));
  return [from, swarm?.from, ...own].filter((one) => one !== undefined);
}

/** Returns the paths that a fresh clone of the project lacks; undefined outside of a git repository. */
async function notCloned(paths: readonly string[], base: string): Promise<string[] | undefined> {
  if (paths.length === 0) return [];
  const top = await findRepository(realpathSync(base)).catch(() => undefined);
  if (top === undefined) return undefined;
  const known = paths.map((path) => ({ path, real: realPath(path) }));
  const inside = known.filter(({ real }) => isWithin(real, top)).map(({ real }) => real);
  const { files } = await readClone(top, inside);
  return known.filter(({ real }) => !files.some((one) => isWithin(one.path, real))).map(({ path }) => path);
}

/** Resolves symlinks in the directory only, because the file itself may be missing. */
function realPath(path: string): string {
  try {
    return join(realpathSync(dirname(path)), basename(path));
  } catch {
    return path;
  }
}
