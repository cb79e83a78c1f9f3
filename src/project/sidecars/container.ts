// What the container of a service would start with, whether a compose file or a swarm defines it.
import { posix } from 'node:path';
import { isWithin } from '../mounts/project.ts';

/** The text of a file, or the names in a directory. Undefined for anything else, and for what is not known. */
export type Entry = string | readonly string[] | undefined;

/** Returns what is at a path of the host, or in a volume, as `<full name>/<path>`. */
export type ReadHost = (path: string) => Entry;

/** Where the container gets a file or a directory from. */
export interface FileSource {
  readonly target: string;
  /** @param path relative to `target` */
  readonly read: (path: string) => Entry;
}

export interface Container {
  /** As a shell script. Empty if only the image knows it. */
  readonly command: string;
  readonly workingDirectory: string;
  readonly environment: Readonly<Record<string, string>>;
  /** The `RUN` lines of its Dockerfile, which may install a crontab. */
  readonly buildSteps: readonly string[];
  /** The first that has a path counts. */
  readonly files: readonly FileSource[];
  /** The targets of its volumes and bind mounts. */
  readonly mounts: readonly string[];
}

export const mountedFrom = (source: string, target: string, readHost: ReadHost): FileSource => ({
  target,
  read: (path) => readHost(posix.join(source, path)),
});

export const withText = (target: string, text: string | undefined): FileSource => ({
  target,
  read: (path) => (path === '' ? text : undefined),
});

const entriesAt = ({ files }: Container, path: string): Entry[] =>
  files
    .filter(({ target }) => isWithin(path, target))
    .map(({ target, read }) => read(posix.relative(target, path)));

export const readFile = (container: Container, path: string): string | undefined =>
  entriesAt(container, path).find((entry) => typeof entry === 'string');

/** Returns the paths of what is directly in a directory, and of the mounts at any depth below it. */
export const listDirectory = (container: Container, directory: string): string[] => [
  ...entriesAt(container, directory)
    .flatMap((entry) => (typeof entry === 'object' ? entry : []))
    .map((name) => posix.join(directory, name)),
  ...container.files
    .map(({ target }) => target)
    .filter((target) => target !== directory && isWithin(target, directory)),
];

/** Runs `body`, which can't wait, on files that take time to read: it is repeated until it asks for no new one. */
export async function withSlowHost<T>(
  fetch: (path: string) => Promise<Entry>,
  body: (readHost: ReadHost) => T,
): Promise<T> {
  const known = new Map<string, Entry>();
  for (;;) {
    const lacking = new Set<string>();
    const result = body((path) => {
      if (!known.has(path)) lacking.add(path);
      return known.get(path);
    });
    if (lacking.size === 0) return result;
    for (const path of lacking) known.set(path, await fetch(path));
  }
}
