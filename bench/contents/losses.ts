// What can be missing from a backup: each loss damages what a night's backup contains, and names what is damaged.
import type { AmountKind, Counted, Numbers } from '../../src/model/contents.ts';
import type { Random } from './random.ts';
import type { Night, Part } from './year.ts';

export interface Loss {
  readonly what: string;
  readonly part: Part;
  readonly damaged: Counted;
  /** The names that a finding may give; any is right if the whole is another one. */
  readonly names: readonly string[] | 'any';
  /** Whether production has lost it too, so that its counts agree with the backup. */
  readonly isInProduction?: boolean;
}

/** Damages tonight's backup. @param nights those before, too: `nights[index]` is tonight's */
type Damage = (random: Random, nights: readonly Night[], index: number) => Loss | undefined;

const KIND = { database: 'tables', uploads: 'folders' } as const;
const numbersOf = (counted: Counted, kind: AmountKind): Numbers => counted.amounts[kind] ?? {};
const without = (numbers: Numbers, names: readonly string[]): Numbers =>
  Object.fromEntries(Object.entries(numbers).filter(([name]) => !names.includes(name)));
const withAmounts = (counted: Counted, amounts: Counted['amounts']): Counted => ({
  ...counted,
  amounts: { ...counted.amounts, ...amounts },
});
const nightAt = (nights: readonly Night[], index: number): Night => {
  const night = nights[index];
  if (night === undefined) throw new Error(`there is no night ${index}`);
  return night;
};

/** Leaves `share` of the rows of a table, or of the files of a folder. Owners and modes stay, so that only its own numbers can tell. */
function leave(counted: Counted, part: Part, name: string, share: number): Counted | undefined {
  const all = numbersOf(counted, KIND[part]);
  const had = all[name] ?? 0;
  const left = Math.min(Math.floor(had * share), had - 1);
  if (had === 0) return undefined;
  const bytes = numbersOf(counted, 'bytes');
  return withAmounts(counted, {
    [KIND[part]]: { ...all, [name]: left },
    ...(part === 'uploads' && { bytes: { ...bytes, [name]: Math.floor(((bytes[name] ?? 0) * left) / had) } }),
  });
}

function remove(counted: Counted, part: Part, names: readonly string[]): Counted {
  const kind = KIND[part];
  const { definitions = {} } = counted;
  return {
    ...withAmounts(counted, {
      [kind]: without(numbersOf(counted, kind), names),
      ...(part === 'uploads' && { bytes: without(numbersOf(counted, 'bytes'), names) }),
    }),
    definitions: Object.fromEntries(
      Object.entries(definitions).filter(
        ([definition]) => !names.some((name) => definition.endsWith(` of ${name}`)),
      ),
    ),
  };
}

/** A tenth or more of a table or folder that does not fluctuate. */
export const largeLoss: Damage = (random, nights, index) => {
  const { backup, steady } = nightAt(nights, index);
  const part = random.pick(['database', 'uploads'] as const);
  const name = random.pick(steady[part]);
  const isGone = random.chance(0.15);
  const share = random.chance(0.15) ? 0 : random.between(0, 0.9);
  const damaged = isGone ? remove(backup[part], part, [name]) : leave(backup[part], part, name, share);
  if (damaged === undefined || numbersOf(backup[part], KIND[part])[name] === 0) return undefined;
  return { what: isGone ? 'gone' : share === 0 ? 'emptied' : 'a part', part, damaged, names: [name] };
};

/** When a loss is easily taken for something harmless. Each says whether a table or folder of a night is such a case. */
export const OCCASIONS: Readonly<Record<string, (night: Night, index: number, name: string) => boolean>> = {
  'any night': () => true,
  'first week': (_, index) => index < 7,
  'growing table': ({ habits }, _, name) => habits[name] === 'booms',
  'first of a month': ({ backup }) => backup.database.takenAt.slice(8, 10) === '01',
  migration: ({ isMigrated }) => isMigrated,
};

/** Over half, and more than five, of what a steady table or folder had the night before. Production shares every other loss. */
export const majorLoss =
  (isOccasion: (typeof OCCASIONS)[string]): Damage =>
  (random, nights, index) => {
    const night = nightAt(nights, index);
    const part = random.pick(['database', 'uploads'] as const);
    const name = random.pick(night.steady[part]);
    const had = numbersOf(nightAt(nights, index - 1).backup[part], KIND[part])[name] ?? 0;
    const has = numbersOf(night.backup[part], KIND[part])[name] ?? 0;
    const what = random.pick(['gone', 'emptied', 'a part', 'a part']);
    const left = what === 'a part' ? Math.floor(had * random.between(0, 0.5)) : 0;
    if (had - left <= 5 || left >= has || !isOccasion(night, index, name)) return undefined;
    const backup = night.backup[part];
    const damaged = what === 'gone' ? remove(backup, part, [name]) : leave(backup, part, name, left / has);
    return damaged && { what, part, damaged, names: [name], isInProduction: random.chance(0.5) };
  };

/** Any kind, also in what fluctuates, and as little as a hundredth. */
const ANY: Readonly<Record<string, Damage>> = {
  'rows or files': (random, nights, index) => {
    const { backup } = nightAt(nights, index);
    const part = random.pick(['database', 'uploads'] as const);
    const name = random.pick(Object.keys(numbersOf(backup[part], KIND[part])));
    const damaged = leave(backup[part], part, name, 1 - random.scale(0.01, 1));
    return damaged && { what: 'rows or files', part, damaged, names: [name] };
  },
  'a table or a folder': (random, nights, index) => {
    const { backup } = nightAt(nights, index);
    const part = random.pick(['database', 'uploads'] as const);
    const name = random.pick(Object.keys(numbersOf(backup[part], KIND[part])));
    return { what: 'a table or a folder', part, damaged: remove(backup[part], part, [name]), names: [name] };
  },
  'the end of the dump': (random, nights, index) => {
    const { database } = nightAt(nights, index).backup;
    const tables = Object.keys(numbersOf(database, 'tables')).sort();
    const names = tables.slice(random.whole(1, tables.length - 1));
    return {
      what: 'the end of the dump',
      part: 'database',
      damaged: remove(database, 'database', names),
      names,
    };
  },
  'pictures one directory off': (_, nights, index) => {
    const { uploads } = nightAt(nights, index).backup;
    const sum = (kind: AmountKind): Numbers => ({
      _data: Object.values(numbersOf(uploads, kind)).reduce((total, number) => total + number, 0),
    });
    const damaged = withAmounts(uploads, { folders: sum('folders'), bytes: sum('bytes') });
    return {
      what: 'pictures one directory off',
      part: 'uploads',
      damaged,
      names: Object.keys(numbersOf(uploads, 'folders')),
    };
  },
  'files without content': (random, nights, index) => {
    const { uploads } = nightAt(nights, index).backup;
    const flaws = { 'empty files': (uploads.flaws['empty files'] ?? 0) + Math.ceil(random.scale(1, 100)) };
    return {
      what: 'files without content',
      part: 'uploads',
      damaged: { ...uploads, flaws },
      names: ['empty files'],
    };
  },
  'files cut short': (random, nights, index) => {
    const { uploads } = nightAt(nights, index).backup;
    const bytes = numbersOf(uploads, 'bytes');
    const name = random.pick(Object.keys(bytes).filter((folder) => (bytes[folder] ?? 0) > 0));
    const left = Math.floor((bytes[name] ?? 0) * random.between(0.1, 0.95));
    return {
      what: 'files cut short',
      part: 'uploads',
      damaged: withAmounts(uploads, { bytes: { ...bytes, [name]: left } }),
      names: [name],
    };
  },
  'owned by root': (_, nights, index) => {
    const { uploads } = nightAt(nights, index).backup;
    const owners = numbersOf(uploads, 'owners');
    const all = Object.values(owners).reduce((total, number) => total + number, 0);
    return {
      what: 'owned by root',
      part: 'uploads',
      damaged: withAmounts(uploads, { owners: { '0:0': all } }),
      names: Object.keys(owners),
    };
  },
  'a definition': (random, nights, index) => {
    const { database } = nightAt(nights, index).backup;
    const { [random.pick(Object.keys(database.definitions ?? {}))]: _, ...definitions } =
      database.definitions ?? {};
    const names = Object.keys(database.definitions ?? {}).filter((name) => !(name in definitions));
    return { what: 'a definition', part: 'database', damaged: { ...database, definitions }, names };
  },
  'sequences at 1': (random, nights, index) => {
    const { database } = nightAt(nights, index).backup;
    const flaws = { 'sequences behind their data': random.whole(8, 20) };
    return {
      what: 'sequences at 1',
      part: 'database',
      damaged: { ...database, flaws },
      names: Object.keys(flaws),
    };
  },
  "staging's data": (random, nights, index) => {
    const { database } = nightAt(nights, index).backup;
    const tables = Object.entries(numbersOf(database, 'tables'));
    const staging = tables.map(([name, rows]) => [
      name,
      rows < 300 ? rows : Math.floor(rows * random.scale(0.01, 0.5)),
    ]);
    const damaged = withAmounts(database, { tables: Object.fromEntries(staging) as Numbers });
    return { what: "staging's data", part: 'database', damaged, names: 'any' };
  },
  "last month's dump": (random, nights, index) => {
    const old = nights[index - random.whole(20, 40)];
    return old && { what: "last month's dump", part: 'database', damaged: old.backup.database, names: 'any' };
  },
};

/** Each kind is as likely as any other. */
export const anyLoss: Damage = (random, nights, index) =>
  random.pick(Object.values(ANY))(random, nights, index);
