// Finds files that a tar may have put one folder too deep: `tar czf uploads.tar.gz uploads` has the folder itself, and so would the volume.
import { posix } from 'node:path';
import type { Check } from '../../../model/check.ts';
import { unproven } from '../../../model/observation.ts';
import type { StoredItem } from '../../../sources/store.ts';
import type { Session } from '../../deploy/session.ts';
import type { FilesTarget } from '../../../project/drill-file/targets.ts';
import type { Arrived } from '../../restore/files.ts';
import { folderOfPlace, OF_TOOLS } from '../../locate/search/top-folder.ts';
import type { RestoredStacks } from './restored.ts';
import { DOES_NOT_PROVE, found, nameCheck } from './wording/folder-of-tar.ts';

/** The application may look in either place: no fact decides, so the author of the drill does. Returns a check for each such tar. */
export const tarsAreInPlace = ({ found: { stored }, data, session }: RestoredStacks): Check[] =>
  stored.flatMap(({ target, item, mounted }) => {
    if (target.kind !== 'files' || target.forRunbook || mounted) return [];
    const entry = data.entries.get(target.name);
    const folder = folderInTar(target, item, entry?.kind === 'files' ? entry : undefined, session);
    if (folder === undefined) return [];
    const { name, path, source } = target;
    const nested = { subject: name, archive: path, directory: folder, isBindMount: source.startsWith('/') };
    return {
      kind: 'tar-in-place',
      subject: name,
      name: nameCheck(name),
      required: true,
      doesNotProve: DOES_NOT_PROVE,
      covers: [],
      observe: async () => unproven(found('archive-possibly-nested', nested)),
    };
  });

/** Returns the folder of the tar that may be the volume itself; undefined if the files are in no such folder. */
const folderInTar = (
  target: FilesTarget,
  { kind }: Pick<StoredItem, 'kind'>,
  arrived: Pick<Arrived, 'top'> | undefined,
  session: Pick<Session, 'stacks'>,
): string | undefined =>
  kind === 'file' ? folderOfPlace(arrived?.top ?? '', namesOf(target, session)) : undefined;

/** What a folder with these files is called: as the volume or directory, as the place where it is mounted, or as the engine calls it. */
function namesOf({ name, source, services }: FilesTarget, { stacks }: Pick<Session, 'stacks'>): string[] {
  const users = stacks
    .flatMap((stack) => stack.services)
    .filter(({ fullName }) => services.includes(fullName));
  const volume = stacks.flatMap((stack) => stack.volumes).find(({ fullName }) => fullName === source)?.name;
  const mounts = users.flatMap(({ mounts }) => mounts).filter((one) => [source, volume].includes(one.source));
  const places = [name, source, ...mounts.map(({ target }) => target)];
  return [...places.map((place) => posix.basename(place).toLowerCase()), ...OF_TOOLS];
}
