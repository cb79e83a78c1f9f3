// Proposes the line for a backup job that has no manifest yet, with a path that this backup includes and that the search covers.
import { posix } from 'node:path';
import type { ManifestAdvice } from '../../../model/production.ts';
import { startOf } from '../../../sources/find.ts';
import { commandLine } from '../../../support/program/shell.ts';
import type { RestoredItem } from './areas.ts';
import { DOCUMENTED } from './list-files.ts';

const NAME = 'manifest.json.gz';
const COMMAND = 'swarm-drill manifest --output';
const commandFor = (directory: string): string =>
  `${COMMAND} ${commandLine([posix.join(directory, NAME)])} || true`;

export const DEFAULT_ADVICE: ManifestAdvice = {
  command: commandFor(DOCUMENTED),
  note: `Add ${DOCUMENTED} to the backup.`,
};

/** Prefers the directory of a dump, and never proposes one of the application's own. */
export async function proposeManifestLine(stored: readonly RestoredItem[]): Promise<ManifestAdvice> {
  const data = stored.flatMap(({ item }) => (item.kind === 'directory' ? posix.join(item.path, '/') : []));
  const rank = ({ target }: RestoredItem): number => Number(target.kind === 'files');
  for (const one of stored.toSorted((a, b) => rank(a) - rank(b))) {
    const advice = data.some((path) => one.item.path.startsWith(path) && one.item.path !== path)
      ? undefined
      : await proposeBeside(one);
    if (advice) return advice;
  }
  return DEFAULT_ADVICE;
}

async function proposeBeside({ item, target }: RestoredItem): Promise<ManifestAdvice | undefined> {
  if (!item.location) return undefined;
  const { point, file } = item.location.tar ?? item.location;
  const directory = posix.dirname(file.path);
  const isDated = !posix.join(startOf(target.path).start, '/').startsWith(posix.join(directory, '/'));
  const isWholeArchive = 'archives' in target.from && file.path === '/';
  if (point.isSlow ?? (isDated || !(point.takenAt ?? point.localPath)))
    return {
      command: `${COMMAND} "$backup_dir/${NAME}" || true`,
      note: `Replace $backup_dir with the directory in production that ${isWholeArchive ? 'contains' : `your backup job saves as ${directory} in`} ${point.name}.`,
    };
  // Docker's own directories are no place for it, and borgmatic deletes its own after each run.
  if (point.takenAt && (directory === '/' || /\/docker\/volumes\b|\/\.?borgmatic\//.test(directory)))
    return undefined;
  const isIncluded = point.paths
    ? point.paths.some((path) => `${directory}/`.startsWith(posix.join(path, '/')))
    : Iterator.from(await point.list([directory])).some(
        ({ path, isImplied }) => path === directory && !isImplied,
      );
  if (!isIncluded) return undefined;
  return {
    command: commandFor((await point.localPath?.({ ...file, path: directory })) ?? directory),
    note: 'The backup must include that file, so --output has to be in a directory that your backup job saves.',
  };
}
