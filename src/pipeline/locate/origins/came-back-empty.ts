// What an entry restores without any data, while nobody has said that it may: no earlier backup shows that, if it was empty in all of them.
import { NOTHING_IN_BACKUP } from '../../../formats/released-words.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import type { Tops } from '../top-folders.ts';
import { isPhysical } from '../../../project/drill-file/load-target.ts';
import { nameInDrill } from './missing-entries.ts';

/** Applications make many folders that stay empty. These are for what people have brought. */
const OF_PEOPLE =
  /^(?:uploads?|media|attachments|files|photos|pictures|images|documents|originals|library|storage|repositories)$/i;

interface Drill {
  readonly targets: readonly Target[];
  readonly stacks: readonly StackFacts[];
}

/**
 * Returns the names that their restore targets would have: `uploads`, `data/media`.
 * @param tops what a `files` entry restores, or the folder that `load` gets; undefined if that is not known
 */
export function findEmptyParts(target: Target, tops: Tops | undefined, { targets, stacks }: Drill): string[] {
  const [stack] = stacks;
  const part = (name: string): string =>
    stack && name.startsWith('/') ? nameInDrill({ name, isOfProject: false, stack }, stacks) : name;
  if (target.kind === 'empty') return target.reason === NOTHING_IN_BACKUP ? [part(target.name)] : [];
  if (!tops || (target.kind === 'files' && target.forRunbook)) return [];
  if (!tops.hasData && !tops.areLinks) return [part(target.name)];
  if (target.kind === 'load' && (isPhysical(target) || target.into !== undefined)) return [];
  // In what a tool restores, each folder is a bucket or a database.
  return tops.emptyFolders
    .filter((folder) => (target.kind === 'load' ? !folder.startsWith('.') : OF_PEOPLE.test(folder)))
    .map((folder) => `${target.name}/${folder}`)
    .filter((name) => !targets.some((one) => one.name === name) && !isMountedOver(target, name, stacks))
    .map(part);
}

/** The engine makes an empty folder where a service mounts something else into the volume. */
function isMountedOver(target: Target, name: string, stacks: readonly StackFacts[]): boolean {
  const folder = name.slice(target.name.length);
  return stacks
    .flatMap(({ services }) => services)
    .filter(({ fullName }) => target.services.includes(fullName))
    .some(({ mounts }) =>
      mounts.some((outer) =>
        mounts.some((inner) => `${inner.target}/`.startsWith(`${outer.target}${folder}/`)),
      ),
    );
}
