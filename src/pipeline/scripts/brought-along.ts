// What the field `place` copies to the manager before a runbook or backup script runs: local files and
// folders, and values.
import { readFile, realpath, stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { STORE_KINDS } from '../../sources/kinds.ts';
import { resolvePath } from '../../sources/tool.ts';
import { usage } from '../../support/errors.ts';
import { systemReason } from '../../support/system-error.ts';
import { isWithin, readProject } from '../../project/mounts/project.ts';
import { orTestFile, testFilesOf } from '../../project/compose/test-files.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { readValue } from '../deploy/externals.ts';
import { type HostFile, listFiles } from '../deploy/host-files.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import type { WithPlace } from './placed.ts';
import { collectedOf } from '../../sources/collected.ts';
import { fieldPath } from '../../support/field-path.ts';

export interface BroughtAlong {
  readonly files: readonly HostFile[];
  /** By path on the manager. */
  readonly values: Readonly<Record<string, Buffer>>;
  /** What nothing may show, the longest first. */
  readonly secrets: readonly string[];
}

/**
 * @param options.base directory of the drill file
 * @param options.stores see `storesOf`
 * @throws DrillError `usage` for what is not there
 */
export async function readBroughtAlong(
  { place }: WithPlace,
  {
    base,
    stacks,
    stores = [],
    field = 'runbook',
  }: {
    readonly base: string;
    readonly stacks: readonly StackFacts[];
    readonly stores?: readonly string[];
    readonly field?: string;
  },
): Promise<BroughtAlong> {
  // A script may source an env file, and so does its `docker compose`.
  const files: HostFile[] = testFilesOf(stacks).flatMap(({ path, here, field }) =>
    field === 'env-files' ? { path, from: here } : [],
  );
  const values: Record<string, Buffer> = {};
  // No new manager has them. From a store, it gets what `restore` names: the newest backup.
  const unwanted = await Promise.all(
    [...stores, '../reports', '../node_modules'].map((path) =>
      realpath(resolvePath(base, path)).catch(() => []),
    ),
  );
  // A folder comes before what takes the place of a file in it.
  for (const [path, from] of Object.entries(place).sort(([a], [b]) => a.length - b.length)) {
    const where = fieldPath(`${field}.place`, path);
    if (typeof from === 'string') {
      const real = await realpath(orTestFile(stacks, resolvePath(base, from))).catch((error: unknown) => {
        throw usage(`${where}: ${from}: ${systemReason(error)}`, 'Correct the path.');
      });
      files.push(...(await listPlaced(path, real, stacks, unwanted.flat())));
    } else values[path] = await readValue(where, from, base);
  }
  return { files, values, secrets: await listSecrets(files, Object.values(values)) };
}

/** Returns the addresses of the drill's stores, as it has them. */
export const storesOf = ({ from, restore }: Pick<BackupDrill, 'from' | 'restore'>): string[] =>
  [from, ...Object.values(restore).map((entry) => ('from' in entry ? entry.from : undefined))].flatMap(
    (source) =>
      collectedOf(source ?? {})?.nodePath ??
      Object.entries(source ?? {}).flatMap(([kind, address]) =>
        STORE_KINDS.some(({ field }) => field === kind) ? String(address) : [],
      ),
  );

/** Files that are called like this have passwords. */
const SECRET = /pass|secret|token|key|cred|pgpass|netrc|\.env$/i;
/** In bytes. */
const LARGEST = 8192;
/** Long enough not to be a word of a message. */
const SHORTEST = 5;

async function listSecrets(files: readonly HostFile[], values: readonly Buffer[]): Promise<string[]> {
  const read = files.map(async ({ path, from, isLink }) => {
    const isSmall =
      isLink !== true && SECRET.test(posix.basename(path)) && (await stat(from)).size <= LARGEST;
    return isSmall ? [await readFile(from)] : [];
  });
  const texts = [...values, ...(await Promise.all(read)).flat()].map((value) => value.toString());
  // A file may have one value, or several as NAME=value.
  const all = texts.flatMap((text) => {
    const named = [...text.matchAll(/\w+=("[^"]*"|'[^']*'|\S+)/g)].map(([, value = '']) => value);
    return named.length > 0 ? named : text.split('\n');
  });
  const known = all.map((one) => one.trim().replaceAll(/^["']|["']$/g, ''));
  // Paths are no secrets, and tell what is wrong.
  return known
    .filter((one) => one.length >= SHORTEST && !one.startsWith('/'))
    .toSorted((a, b) => b.length - a.length);
}

/**
 * Leaves live data out: what services write to, but for the files that git has there, and those that Docker
 * reads with the compose file.
 */
async function listPlaced(
  path: string,
  real: string,
  stacks: readonly StackFacts[],
  unwanted: readonly string[],
): Promise<HostFile[]> {
  const { mode } = await stat(real);
  // Shells and programs find a placed script as executable as it is here.
  if ((await stat(real)).isFile()) return [{ path, from: real, mode: mode & 0o777 }];
  const asPlaced = (one: string): string => posix.join(path, posix.relative(real, one));
  const live = unwanted.filter((one) => one !== real && isWithin(one, real)).map(asPlaced);
  const committed: HostFile[] = [];
  for (const stack of stacks) {
    const project = await readProject(stack);
    const written = stack.services.flatMap(({ mounts }) =>
      mounts.filter(({ kind, readOnly }) => kind === 'bind' && !readOnly).map(({ source }) => source),
    );
    for (const source of new Set(written)) {
      const mounted = project.look(source);
      if (mounted.real === real || !isWithin(mounted.real, real)) continue;
      const to = asPlaced(mounted.real);
      live.push(to);
      if (mounted.clone && mounted.clone.files.length > 0)
        committed.push(...(await listFiles({ ...mounted, path: to, except: [] })));
    }
    for (const file of [
      ...stack.envFiles,
      ...[...stack.secrets, ...stack.configs].flatMap((one) => one.file ?? []),
    ]) {
      const from = await realpath(file).catch(() => undefined);
      if (from !== undefined && written.some((source) => isWithin(file, source)) && isWithin(from, real))
        committed.push({ path: asPlaced(from), from, mode: (await stat(from)).mode & 0o777 });
    }
  }
  const all = await listFiles({
    path,
    real,
    type: 'directory',
    isInside: true,
    clone: undefined,
    except: live,
  });
  const withTestValues = testFilesOf(stacks).flatMap(({ path: file, here }) =>
    isWithin(file, real) ? { path: asPlaced(file), from: here } : [],
  );
  const isKept = (file: HostFile): boolean => !withTestValues.some((one) => one.path === file.path);
  return [...[...all, ...committed].filter(isKept), ...withTestValues];
}
