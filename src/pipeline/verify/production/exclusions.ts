// Applies a drill's `empty` and `unused` to a mount of production.
import type { Mount } from './manifest/format.ts';
import { matches, partsOf } from '../../../sources/find.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { isWithin } from '../../../project/mounts/project.ts';

interface NamedMount {
  readonly mount: Mount;
  /** All names by which a drill file can refer to it. */
  readonly names: readonly string[];
  /** An `empty` entry for one of these services covers it. */
  readonly services: readonly string[];
}

/** Returns the excluded paths, relative to the mount. An empty path stands for all of it. */
export function findExclusions(
  { restore, unused = {} }: Pick<BackupDrill, 'restore' | 'unused'>,
  { mount, names, services }: NamedMount,
): string[] {
  const declared = Object.entries(restore);
  const hasOwnEntry = declared.some(([name, entry]) => names.includes(name) && 'files' in entry);
  const empty = declared.flatMap(([name, entry]) => ('empty' in entry ? name : []));
  const paths = [
    ...empty.flatMap((one) =>
      services.includes(one) ? '' : names.flatMap((name) => pathIn(name, one) ?? []),
    ),
    ...Object.keys(unused).flatMap((pattern) => matchUnused(partsOf(pattern), mount) ?? []),
  ];
  return paths.filter((path) => path !== '' || !hasOwnEntry);
}

function pathIn(mount: string, path: string): string | undefined {
  if (isWithin(mount, path)) return '';
  return isWithin(path, mount) ? path.slice(mount.length + 1) : undefined;
}

/** The pattern is a path in the backup. It refers to a bind mount by its path on the host, and to a volume by its name. */
function matchUnused(pattern: readonly string[], { kind, source, uses }: Mount): string | undefined {
  if (kind === 'bind') {
    const parts = partsOf(source);
    const isMatch = pattern.slice(0, parts.length).every((part, index) => matches(part, parts[index] ?? ''));
    return isMatch ? pattern.slice(parts.length).join('/') : undefined;
  }
  const last = pattern.findLast((part) => part !== '_data') ?? '';
  // An archive has the name of its volume before a date and an extension.
  const names = [last, last.replace(/[-_]?[*?.].*/, '')].filter((name) => /\w/.test(name));
  const prefixes = ['', ...uses.map(({ project }) => `${project}_`)];
  return names.some((name) => prefixes.some((prefix) => matches(prefix + name, source))) ? '' : undefined;
}
