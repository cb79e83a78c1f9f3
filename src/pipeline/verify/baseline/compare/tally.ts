// Adds up what the comparison has judged, in bounded memory: how much is equal, and the differences in groups with a few examples each.
import { posix } from 'node:path';
import { type Aspect, ASPECTS } from '../../../../model/aspect.ts';
import type { AspectSeen } from '../../../../model/check.ts';
import type { ItemAspect, ItemKind } from '../../../../model/item.ts';
import type { Weight } from './aspects.ts';
import type { Judged, Seen } from './compare.ts';

/** Items that differ in the same way: the rows of one table, the missing files of one directory, one definition. */
export interface Group {
  readonly kind: ItemKind;
  readonly outcome: Judged['outcome'];
  /** Undefined for what was not compared because it changes. */
  readonly seen: Seen | undefined;
  /** The table, directory or definition. Empty if it has items of several. */
  readonly within: string;
  count: number;
  readonly examples: Judged[];
}

/** An item that is in both is `changed` only if that fails. */
export type Amounts = Record<'equal' | 'changed' | 'missing' | 'added' | 'notCompared', number>;

const EXAMPLES = 5;
/** More than a person reads, and few enough to limit memory when everything differs. */
const MOST_GROUPS = 1000;

const noAmounts = (): Amounts => ({ equal: 0, changed: 0, missing: 0, added: 0, notCompared: 0 });
const matters = (weight: Weight | undefined): boolean => weight === 'fail' || weight === 'warn';

export class Tally {
  /** How many items fail. */
  mismatched = 0;
  /** The topmost directories that are missing. */
  readonly lostDirectories = new Set<string>();
  readonly #groups = new Map<string, Group>();
  readonly #amounts = new Map<ItemKind, Amounts>();
  readonly #rowsOfTables = new Map<string, number>();
  readonly #aspects = new Map<Aspect, { compared: number; mismatched: number }>();
  #lostDirectory: string | undefined;

  readonly take = (judged: Judged): void => {
    const { item, outcome, count, seen } = judged;
    if (count === 0) return;
    // A new table fails by its rows and its definition, and the table of a key-value server by its keys.
    if (item.kind === 'table' && outcome !== 'in both' && (outcome === 'extra' || item.name === '')) return;
    const failing = seen.filter(({ weight }) => weight === 'fail');
    if (failing.length > 0) this.mismatched += count;
    this.#countAspects(judged);
    // The logs of a database file come and go. Its rows are counted instead.
    if (item.presence === 'database files' && failing.length === 0) return;
    this.#countAmounts(judged, failing.length > 0);
    if (outcome === 'missing' && item.kind === 'directory' && !this.#isInLostDirectory(item.name)) {
      this.#lostDirectory = item.name;
      if (this.lostDirectories.size < MOST_GROUPS) this.lostDirectories.add(item.name);
    }
    if (outcome === 'volatile' || outcome === 'rewritten') this.#group(judged, undefined);
    else
      for (const one of failing.length > 0 ? failing : seen)
        if (one.weight && one.weight !== 'ignore') this.#group(judged, one);
  };

  get groups(): readonly Group[] {
    return [...this.#groups.values()];
  }

  /** Every aspect that an item has, whatever a difference in it weighs. */
  get aspects(): AspectSeen[] {
    return ASPECTS.flatMap((aspect) => {
      const seen = this.#aspects.get(aspect);
      return seen ? { aspect, ...seen } : [];
    });
  }

  /** How many items of the baseline were compared. */
  get compared(): number {
    const { equal, changed, missing } = this.amountsOf(...this.#amounts.keys());
    return equal + changed + missing;
  }

  amountsOf(...kinds: readonly ItemKind[]): Amounts {
    const sum = noAmounts();
    for (const kind of kinds)
      for (const [name, count] of Object.entries(this.#amounts.get(kind) ?? {}))
        sum[name as keyof Amounts] += count;
    return sum;
  }

  /** Returns how many rows of the table were compared. */
  rowsOf(table: string): number {
    return this.#rowsOfTables.get(table) ?? 0;
  }

  #countAmounts({ item, outcome, count, seen }: Judged, fails: boolean): void {
    // Even an empty mount has its root.
    if (item.kind === 'directory' && item.name === '.') return;
    const amounts = this.#amounts.get(item.kind) ?? noAmounts();
    this.#amounts.set(item.kind, amounts);
    const weight = seen.find(({ aspect }) => aspect === item.presence)?.weight;
    if (outcome === 'extra') amounts.added += matters(weight) ? count : 0;
    else if (fails || (outcome === 'missing' && matters(weight)))
      amounts[outcome === 'missing' ? 'missing' : 'changed'] += count;
    else if (outcome === 'in both' && (weight === undefined || matters(weight))) amounts.equal += count;
    else return void (amounts.notCompared += count);
    if (item.kind === 'row' && outcome !== 'extra')
      this.#rowsOfTables.set(item.name, this.rowsOf(item.name) + count);
  }

  /** Several aspects of an item may have one declared name, which counts once. */
  #countAspects({ seen, count }: Judged): void {
    for (const one of seen) {
      const { declared } = one;
      if (seen.find((other) => other.declared === declared) !== one) continue;
      const known = this.#aspects.get(declared) ?? { compared: 0, mismatched: 0 };
      known.compared += count;
      if (seen.some((other) => other.weight && other.declared === declared)) known.mismatched += count;
      this.#aspects.set(declared, known);
    }
  }

  #isInLostDirectory(path: string): boolean {
    return (
      this.#lostDirectory === '.' ||
      (this.#lostDirectory !== undefined && path.startsWith(`${this.#lostDirectory}/`))
    );
  }

  #withinOf({ item: { kind, name }, outcome }: Judged, seen: Seen | undefined): string {
    if (this.#groups.size >= MOST_GROUPS || (seen && seen.weight !== 'fail')) return '';
    if (kind === 'privilege')
      return BY_ACCOUNT.includes(seen?.aspect as ItemAspect) ? name.replace(/ on .*/s, '') : '';
    if (kind !== 'file' && kind !== 'directory') return name;
    if (outcome === 'in both' || outcome === 'extra') return '';
    return outcome === 'missing' && this.#isInLostDirectory(name)
      ? (this.#lostDirectory ?? '')
      : posix.dirname(name);
  }

  #group(judged: Judged, seen: Seen | undefined): void {
    const { item, count } = judged;
    const within = this.#withinOf(judged, seen);
    // One warning tells of all grants or comments, and one finding of files and directories alike.
    const outcome =
      seen && seen.weight !== 'fail' && seen.aspect !== 'directories' ? 'in both' : judged.outcome;
    const kind = item.kind === 'directory' && outcome === 'in both' ? 'file' : item.kind;
    const key = [
      kind,
      outcome,
      seen?.aspect,
      seen?.weight,
      outcome === 'in both' && seen?.declared,
      within,
    ].join('\0');
    const group = this.#groups.get(key) ?? { kind, outcome, seen, within, count: 0, examples: [] };
    this.#groups.set(key, group);
    group.count += count;
    if (group.examples.length < EXAMPLES) group.examples.push(judged);
  }
}

const BY_ACCOUNT: readonly ItemAspect[] = ['effective privileges', 'passwords'];
