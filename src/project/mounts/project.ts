// What comes with the project: the folder of the compose file, or the repository that has it. Live data may be among it on this machine.
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { DrillError, reasonOf } from '../../support/errors.ts';
import type { StackFacts } from '../compose/facts.ts';
import { asClone, type Clone, findRepository, readClone, readWorkTree } from './clone.ts';

export interface Project {
  /** Why git can't say what a fresh clone has, such as a repository of another user. */
  readonly doubt: string | undefined;
  /** @param path absolute, as the compose file mounts it, or below that */
  look(path: string): MountedPath;
}

/** A path of this machine. */
export interface MountedPath {
  /** Without symbolic links. */
  readonly real: string;
  /** Undefined if nothing is there. */
  readonly type: 'file' | 'directory' | undefined;
  /** Whether it is in the project, and not elsewhere on the machine. */
  readonly isInside: boolean;
  /** What a fresh clone has of it; undefined if no repository has the project, or git can't say. */
  readonly clone: Clone | undefined;
}

export async function readProject({ files, services, backedUp, workTree }: StackFacts): Promise<Project> {
  // Nothing of it is here, whatever this machine has at the same paths.
  if (backedUp)
    return {
      doubt: undefined,
      look: (path) => ({ real: path, type: undefined, isInside: false, clone: undefined }),
    };
  const [first = '/'] = files;
  const directory = realPath(dirname(first));
  const sources = services
    .flatMap(({ mounts, inProject }) => [
      ...mounts.filter(({ kind }) => kind === 'bind').map(({ source }) => source),
      ...[inProject?.built?.from?.context ?? []].flat(),
    ])
    .map(realPath);
  const read = async () => {
    const top = await findRepository(directory);
    if (top === undefined) return undefined;
    const clone = await (workTree === undefined ? readClone : readWorkTree)(
      top,
      [realPath(first), ...sources].filter((path) => isWithin(path, top)),
    );
    // Nobody has committed the project yet, or it lies in an ignored folder of another one.
    return clone.files.length === 0 ? undefined : { top, clone };
  };
  let doubt: string | undefined;
  const repository = await read().catch((error: unknown) => {
    doubt = error instanceof DrillError ? error.message : reasonOf(error);
    return undefined;
  });
  const root = repository?.top ?? realPath(workTree ?? directory);
  return {
    doubt,
    look(path) {
      const real = realPath(path);
      const isInside = isWithin(real, root);
      const type = typeOf(real);
      // Without git, a writable directory may be live data, but a single file is taken to be a script or a setting.
      const single = workTree !== undefined && type === 'file' ? asClone([real]) : undefined;
      const clone = repository ? below(repository.clone, real) : single;
      return { real, type, isInside, clone: isInside ? clone : undefined };
    },
  };
}

export const isWithin = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(join(directory, '/'));

/** What is missing has the real path of the folder that it would be in. */
function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path === dirname(path) ? path : join(realPath(dirname(path)), basename(path));
  }
}

function typeOf(path: string): MountedPath['type'] {
  const found = statSync(path, { throwIfNoEntry: false });
  if (!found) return undefined;
  if (found.isDirectory()) return 'directory';
  return found.isFile() ? 'file' : undefined;
}

const below = ({ files, lacks, empty }: Clone, path: string): Clone => ({
  files: files.filter((one) => isWithin(one.path, path)),
  // All of an ignored folder is missing, whichever part of it is mounted.
  lacks: lacks.flatMap((one) => (isWithin(one, path) ? one : isWithin(path, one) ? path : [])),
  empty: empty.flatMap((one) => (isWithin(one, path) ? one : isWithin(path, one) ? path : [])),
});

/** Git keeps no empty folder: projects have one of these files in it. */
export const PLACEHOLDER = /^\.(?:git)?(?:keep|ignore)$/;

/** Whether there is anything at this path that a service could read. @param path as `look` was asked */
export function hasContent({ real, type, clone }: MountedPath): boolean {
  if (type === 'file') return clone === undefined || clone.files.length > 0;
  const names = clone ? clone.files.map((file) => basename(file.path)) : listNames(real);
  return names.some((name) => !PLACEHOLDER.test(name));
}

function listNames(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/** A path that the lab gets from this machine. */
export interface ProjectPath extends MountedPath {
  /** As the compose file mounts it, or below that. */
  readonly path: string;
  /** Paths below it that come from elsewhere, or not at all. */
  readonly except: readonly string[];
}
