// Proposes the entries of databases without a server. A copy of a volume may have a torn database, and only loading it shows that.
import { posix } from 'node:path';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { EmbeddedFile } from '../../pipeline/locate/search/embedded.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { Choices } from './choices.ts';
import type { Entry } from './drill-text.ts';

/** A volume or directory of the service. */
export interface Filled {
  /** In the service. */
  readonly path: string;
  /** In the backup; undefined if no folder restores it. */
  readonly folder: string | undefined;
}

const NONE = 'none';

/** @param copies databases that are in no restored folder, and may be the service's */
export function proposeEmbedded(
  { name, environment }: ServiceFacts,
  places: readonly Filled[],
  { all, copies }: Readonly<Record<'all' | 'copies', readonly EmbeddedFile[]>>,
  choices: Choices,
): Entry | undefined {
  const own = places.flatMap(({ path, folder }) =>
    all.flatMap((file) =>
      folder !== undefined && isWithin(file.value, posix.resolve(folder))
        ? { ...file, at: posix.join(path, posix.relative(folder, file.value)) }
        : [],
    ),
  );
  const [first] = [...own, ...copies];
  if (!first) return undefined;
  const file = choices.choose(
    {
      about: `restore.${name}.${first.kind}`,
      what: `the file that restores the database of ${name}: a copy that the job has written is safer than the live file`,
      placeholder: 'TODO-database',
      otherwise: [
        {
          value: NONE,
          note: `${name} has no such database`,
          inFile: `remove the line if ${name} has no such database`,
        },
      ],
    },
    own.length > 0 ? { fitting: [...own, ...copies] } : { fitting: [], others: copies },
  );
  if (file.value === NONE) return undefined;
  const inSettings = Object.values(environment)
    .flatMap((value) => /\/[^/:][^:?]*\.(?:sqlite3?|db3?)\b/.exec(value)?.[0] ?? [])
    .filter((at) => places.some(({ path }) => isWithin(at, path)))
    .map((value) => ({ value }));
  const live = own
    .filter(({ at, isDump }) => !isDump && !at.includes('*'))
    .map((one) => ({ ...one, value: one.at }));
  const at = choices.choose(
    {
      about: `restore.${name}.at`,
      what: `the path at which ${name} opens its database`,
      placeholder: 'TODO-file',
    },
    { fitting: inSettings.length > 0 ? inSettings : live },
  );
  return { value: { [first.kind]: file.value, at: at.value }, todo: [file.todo, at.todo] };
}
