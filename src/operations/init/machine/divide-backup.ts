// Gives each project of a machine its own view of the backup, and reads the small dumps of all in one pass.
import { isCalledCompressed, isCalledZip, isTar } from '../../../support/file-extensions.ts';
import { once } from '../../../support/once.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { newestOfEach } from '../../../pipeline/locate/search/candidates.ts';
import { isNamedAsEmbedded } from '../../../pipeline/locate/search/embedded.ts';
import type { Share } from '../../../pipeline/locate/search/look-into.ts';
import { findDumps, isNamedAsDump } from '../../../pipeline/locate/search/stored-dumps.ts';
import { isCalledBackup, type Stored, tarsAmong } from '../../../pipeline/locate/search/tars.ts';
import type { Machine } from './find-projects.ts';
import { ownerFinder } from './owners.ts';
import { canReadAhead, readAhead } from './read-ahead.ts';
import type { ReadProject } from './read-found.ts';
import type { Group } from './shared-servers.ts';

/** Each has to be read in full. */
const MOST_ARCHIVES = 5;

export async function divideBackup(
  machine: Machine,
  groups: readonly Group[],
): Promise<ReadonlyMap<ReadProject, Share>> {
  await keepSmallFiles([...machine.files.values()]);
  const owners = groups.flatMap(({ projects, databases }) =>
    projects.map((project) => ({
      project,
      stack: project.stack,
      databases: project.stack.services.flatMap(({ fullName }) => databases.get(fullName) ?? []),
      clients: projects,
      shared: databases,
      files: new Map<string, Stored>(),
    })),
  );
  const ownersOf = ownerFinder(owners);
  const byProject = new Map(owners.map((one) => [one.project, one]));
  const spare: Stored[] = [];
  const hand = (stored: Stored): void => {
    const { path } = stored.file;
    const found = ownersOf(path);
    // The dump of a shared server may be in the directory of the project that uses it.
    const servers = isNamedAsDump(path)
      ? found
          .flatMap(({ clients }) => clients.flatMap((one) => byProject.get(one) ?? []))
          .filter(({ databases }) => databases.length > 0)
      : [];
    for (const { files } of [...found, ...servers]) files.set(path, stored);
    if (found.length === 0) spare.push(stored);
  };
  for (const stored of machine.files.values()) hand(stored);
  if (owners.some(({ stack }) => stack.services.some(runsSql)))
    for (const dump of await dumpsInArchives(spare)) hand(dump);
  const spareDumps = once(() =>
    findDumps(
      spare.filter(({ file }) => isNamedAsDump(file.path)),
      { name: '\0', services: [] },
    ),
  );
  return new Map(
    owners.map((owner) => [
      owner.project,
      {
        night: machine,
        files: owner.files,
        isOwn: (path) => ownersOf(path).includes(owner),
        spareDumps,
        databases: owner.shared,
      },
    ]),
  );
}

/** One archive of the night may have the dumps of all projects. */
async function dumpsInArchives(files: readonly Stored[]): Promise<Stored[]> {
  const isOfJob = (path: string): boolean => isCalledBackup(path) || /\/(?:backups?|dumps?)\//i.test(path);
  const archives = tarsAmong(files, (path) => (isTar(path) || isCalledZip(path)) && isOfJob(path));
  const lists = await Promise.all(archives.slice(0, MOST_ARCHIVES).map(({ list }) => list().catch(() => [])));
  return lists.flat().filter(({ file }) => file.type === 'file' && isNamedAsDump(file.path));
}

async function keepSmallFiles(files: readonly Stored[]): Promise<void> {
  const isOpened = (path: string): boolean =>
    isNamedAsDump(path) || isNamedAsEmbedded(path) || isCalledCompressed(path) || isTar(path);
  const named = files.filter((one) => canReadAhead(one) && isOpened(one.file.path));
  await readAhead(
    newestOfEach(named.map((stored) => ({ ...stored.file, stored })))
      .sort((a, b) => Number(isNamedAsDump(b.path)) - Number(isNamedAsDump(a.path)) || a.bytes - b.bytes)
      .map(({ stored }) => stored),
  );
}
