// Proposes the restore targets that a backup job does not save. Whether that is on purpose is one question for all of them.
import { shareText } from '../../../support/yaml.ts';
import { dataStoreOf, runsSql } from '../../../databases/recognise.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { isFilledByTool } from '../../../project/drill-file/is-about.ts';
import { nameInDrill } from '../../../pipeline/locate/origins/missing-entries.ts';
import type { PlaceWithoutEntry } from '../../../pipeline/locate/origins/sort.ts';
import type { Choices } from '../choices.ts';
import type { Entry } from '../drill-text.ts';

const EACH = { value: 'each', note: '(ask about each one)' };

/**
 * The files of a database server are a question about its dump, and a path from a variable is one about that path.
 * @param mayDump whether the job may save this data store with its own tool
 */
export function isPlainPlace(
  { name, place, mend }: PlaceWithoutEntry,
  mayDump: (service: ServiceFacts) => boolean,
): boolean {
  if (mend !== undefined || name.includes('TODO-')) return false;
  if (place?.server && runsSql(place.server)) return false;
  return !(
    place &&
    dataStoreOf(place.service) &&
    isFilledByTool(place.service, place) &&
    mayDump(place.service)
  );
}

/** Returns undefined if each of them gets a question of its own. */
export function proposeUnsaved(places: readonly PlaceWithoutEntry[], choices: Choices): Entry[] | undefined {
  if (places.length < 2) return undefined;
  const names = places.map((one) => nameInDrill(one));
  const { value, todo } = choices.choose({
    about: 'restore',
    what: `why ${names.join(', ')} need no backup: the commands of the job do not show that it saves them. If one does need it, add it to the job, and write { files: <path in the backup> }`,
    placeholder: 'TODO-why',
    otherwise: [EACH],
  });
  if (value === EACH.value) return undefined;
  const { anchored, alias } = shareText('unsaved', value);
  return places.map(({ isCommitted }, index) => ({
    name: names[index] as string,
    value: { [isCommitted ? 'project' : 'empty']: index === 0 ? anchored : alias },
    ...(index === 0 && {
      todo,
      comment: 'not in the backup: `empty` starts without data, and `project` with the files from git',
    }),
  }));
}
