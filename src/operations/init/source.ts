// Which store `init --from` means, and how the drill file names it.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { type AnyStoreKind, STORE_KINDS, type StoreSource, USUAL_STORE } from '../../sources/kinds.ts';
import { usage } from '../../support/errors.ts';
import { isCalledZip, isTar } from '../../support/file-extensions.ts';
import { readPaths } from '../../pipeline/locate/search/dated-paths.ts';
import { isNamedAsDump } from '../../pipeline/locate/search/stored-dumps.ts';
import { namesFiles } from '../../sources/archives/archives.ts';

/**
 * Returns the field `from` of a drill file in that directory.
 * @param env path of a file with what the tool needs @throws DrillError `usage` for a folder that does not exist
 */
export function findSource(text: string, env: string | undefined, directory: string): StoreSource {
  const [, prefix, after = text] = /^([^:]+):(.+)$/.exec(text) ?? [];
  const named = STORE_KINDS.find(({ field }) => field === prefix);
  const rest = named ? after : text;
  const path = resolve(rest);
  const isLocal = existsSync(path);
  if (!isLocal && !rest.includes(':'))
    throw usage(
      `--from ${text}: no such directory`,
      'Correct the path, or give the repository address in the form that restic or borg uses.',
    );
  if (isLocal && statSync(path).isFile())
    return {
      ...sourceOfFile(path, directory),
      ...(env !== undefined && { env: nearPath(directory, resolve(env)) }),
    };
  const { field } =
    named ?? (isLocal ? kindOfFolder(path) : STORE_KINDS.find((kind) => kind.isAddress(rest))) ?? USUAL_STORE;
  return {
    [field]: isLocal ? nearPath(directory, path) : rest,
    ...(env !== undefined && { env: nearPath(directory, resolve(env)) }),
  } as object as StoreSource;
}

/** Tomorrow's archive has another date. A dump is found in its directory. */
function sourceOfFile(path: string, directory: string): StoreSource {
  const folder = nearPath(directory, dirname(path)) || '.';
  if (!isTar(path) && !isCalledZip(path)) return { directory: folder };
  return { archives: join(folder, readPaths([basename(path)])[0]?.series ?? '') };
}

/** A path outside of the project is easier to read from the root. */
function nearPath(directory: string, path: string): string {
  const near = relative(directory, path);
  return near.startsWith('../..') ? path : near;
}

function kindOfFolder(path: string): AnyStoreKind | undefined {
  const names = readdirSync(path);
  return STORE_KINDS.find((kind) => kind.isFolder({ path, names, hasDumps: names.some(isNamedAsDump) }));
}

/** Returns a folder of archives as one whose files count as they are, and any other store unchanged. */
export function asDirectory(source: StoreSource): StoreSource {
  if (!('archives' in source) || namesFiles(source.archives)) return source;
  const { archives: directory, ...others } = source;
  return { directory, ...others };
}
