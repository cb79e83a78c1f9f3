// The command of a service, and the files of this machine that it mounts.
import { readdirSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { readTextSync } from '../../support/read-text.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { isWithin } from '../mounts/project.ts';
import type { Entry } from './container.ts';

/** Returns the bind mounts and configs of a service, with their paths on this machine, the innermost first. */
export const mountedFilesOf = ({ mounts, objectMounts }: ServiceFacts, { configs }: StackFacts) =>
  [
    ...objectMounts.flatMap(({ kind, source, target }) => {
      const file = kind === 'configs' ? configs.find(({ name }) => name === source)?.file : undefined;
      return file === undefined ? [] : { source: file, target };
    }),
    ...mounts.filter(({ kind }) => kind === 'bind'),
  ].sort((a, b) => b.target.length - a.target.length);

/** Returns undefined for anything but a text file, such as a program or a socket. */
export function readIfText(file: string | undefined): string | undefined {
  try {
    return file !== undefined && statSync(file).isFile() ? readTextSync(file) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns what this machine has at a path of the host. It does not look into volumes. */
export function readLocal(path: string): Entry {
  if (!path.startsWith('/')) return undefined;
  try {
    return readIfText(path) ?? readdirSync(path);
  } catch {
    return undefined;
  }
}

/** @param path in the container */
export function readMounted(path: string, service: ServiceFacts, stack: StackFacts): string | undefined {
  const mount = mountedFilesOf(service, stack).find(({ target }) => isWithin(path, target));
  return readIfText(mount && join(mount.source, relative(mount.target, path)));
}

/** `run` has lost the quotes around the script of `[sh, -c, …]`, and Compose leaves `$$` in it. */
export const ownCommandOf = ({ run }: ServiceFacts): string =>
  run.replace(/^\s*\S*sh\s+(?:(?:-\w+|pipefail)\s+)*?-\w*c\s+(?=[^\s'"])/, '').replaceAll('$$', '$');
