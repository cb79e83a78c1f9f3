// Turns the groups of files that differ into findings, the worst first.
import type { Aspect } from '../../../../model/aspect.ts';
import type { Finding } from '../../../../model/finding.ts';
import type { ItemAspect } from '../../../../model/item.ts';
import type { Weight } from '../compare/aspects.ts';
import type { Described } from '../compare/observe.ts';
import type { Group, Tally } from '../compare/tally.ts';
import type { Names } from '../compare/wording.ts';
import { describeChange, showPath } from './entry-list.ts';
import { found } from './wording.ts';

export interface DescribedMount {
  /** In a sentence: `volume uploads`. */
  readonly mount: string;
  /** Returns how this kind of drill declares that a path needs no backup. */
  readonly ifUnneeded: (path: string) => string;
}

const ORDER = [
  'directory-missing',
  'files-missing',
  'files-changed',
  'symlinks-changed',
  'access-lost',
  'attributes-lost',
  'files-added',
];

const ATTRIBUTES: Partial<Record<ItemAspect, Aspect>> = {
  'user attributes': 'extended attributes',
  'file capabilities': 'file capabilities',
  ACLs: 'ACLs',
};

const namesOf = (...groups: readonly Group[]): Names => ({
  names: groups.flatMap(({ examples }) => examples.map(({ item }) => showPath(item.name))).slice(0, 5),
  total: groups.reduce((sum, { count }) => sum + count, 0),
});

export const missingFiles = ({ groups }: Tally): Group[] =>
  groups.filter(
    ({ kind, outcome, seen }) => kind === 'file' && outcome === 'missing' && seen?.weight === 'fail',
  );

export const notRestored = (tally: Tally, mount: string, advice: string): Finding =>
  found('mount-not-restored', { mount, advice, ...namesOf(...missingFiles(tally)) });

const weighing = ({ groups }: Tally, weight: Weight): Group[] =>
  groups.filter(({ seen }) => seen?.weight === weight);

export function describeFiles(tally: Tally, subject: DescribedMount): Described {
  const faults = weighing(tally, 'fail')
    .toSorted((a, b) => b.count - a.count)
    .map((group) => describeFault(group, tally, subject))
    .toSorted((a, b) => ORDER.indexOf(a.code) - ORDER.indexOf(b.code));
  const warnings = describeWarnings(tally, subject.mount, namesOf);
  return { faults, warnings, nameOf: ({ item }) => showPath(item.name) };
}

export const describeWarnings = (tally: Tally, mount: string, name: (group: Group) => Names): Finding[] =>
  weighing(tally, 'warn').flatMap((group) => {
    const { seen, outcome } = group;
    if (seen?.aspect !== 'directories')
      return found('metadata-changed', { mount, aspect: seen?.declared as Aspect, ...name(group) });
    const isEmpty = outcome === 'missing' && missingFiles(tally).length === 0;
    return isEmpty ? found('empty-directories-missing', { mount, ...name(group) }) : [];
  });

function describeFault(
  group: Group,
  { lostDirectories }: Tally,
  { mount, ifUnneeded }: DescribedMount,
): Finding {
  const { outcome, within, seen, examples } = group;
  const files = { mount, ...namesOf(group) };
  const { item, restored } = examples[0] as Group['examples'][number];
  const attribute = seen && ATTRIBUTES[seen.aspect];
  if (outcome === 'extra')
    return found('files-added', { ...files, ifUnneeded: ifUnneeded(showPath(item.name)) });
  if (outcome === 'missing' && within !== '.' && lostDirectories.has(within))
    return found('directory-missing', {
      ...files,
      directory: showPath(within),
      ifUnneeded: ifUnneeded(showPath(within)),
    });
  if (seen?.declared === 'symbolic links') return found('symlinks-changed', files);
  if (!restored) return found('files-missing', files);
  if (attribute) return found('attributes-lost', { ...files, aspect: attribute });
  if (seen?.aspect !== 'access') return found('files-changed', files);
  const changed = (['owner', 'mode'] as const).filter((one) => item.aspects[one] !== restored.aspects[one]);
  const change = changed.flatMap((one) => describeChange(one, item, restored)).join('; ');
  return found('access-lost', { ...files, aspect: seen.declared, change });
}
