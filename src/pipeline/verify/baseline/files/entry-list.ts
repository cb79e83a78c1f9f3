// Lists the entries that fail, one by one and with all that differs: for the strict policy, where the details of metadata are the subject.
import type { Aspect } from '../../../../model/aspect.ts';
import type { Finding } from '../../../../model/finding.ts';
import type { Item, ItemAspect } from '../../../../model/item.ts';
import { declarePresence } from '../compare/aspects.ts';
import type { Judged } from '../compare/compare.ts';
import { nameOf, SINGLE_FILE } from './entry.ts';
import { countByFolder, type Severity } from './without-names.ts';
import { found } from './wording.ts';

interface Difference {
  readonly path: string;
  readonly judged: Judged;
  /** Of a missing or new directory: how many entries are below it. */
  within: number;
}

/** More than a person reads, and few enough to limit memory when everything differs. */
const KEPT = 1000;

/** These concern what an entry is or holds, not only what is noted about it. */
const OF_CONTENT = /^(?:type|content|database files|symbolic links|devices)$/;

export class EntryList {
  /** How many entries there were before, without those of a type that is declared as lost. */
  compared = 0;
  missing = 0;
  readonly areNamesHidden: boolean;
  /** The first of each severity, the worst first. */
  readonly #differences: Record<Severity, Difference[]> = {
    missing: [],
    extra: [],
    content: [],
    metadata: [],
  };
  readonly #loses: readonly Aspect[];
  /** The last directory that was missing or new. */
  #whole: Difference | undefined;

  constructor(loses: readonly Aspect[], { areNamesHidden }: { readonly areNamesHidden: boolean }) {
    this.#loses = loses;
    this.areNamesHidden = areNamesHidden;
  }

  /** The declared name of the first aspect that fails, if only metadata does. */
  get lostMetadata(): Aspect | undefined {
    const { missing, extra, content, metadata } = this.#differences;
    const seen = missing.length + extra.length + content.length === 0 ? metadata[0]?.judged.seen : [];
    return seen?.find(({ weight }) => weight === 'fail')?.declared;
  }

  take(judged: Judged): void {
    const { item, outcome, seen } = judged;
    if (outcome !== 'extra' && !this.#loses.includes(declarePresence(item))) this.compared++;
    if (outcome === 'missing') this.missing++;
    const failing = seen.filter(({ weight }) => weight === 'fail');
    if (failing.length === 0) return;
    const difference = { path: item.name, judged, within: 0 };
    if (outcome !== 'missing' && outcome !== 'extra')
      return this.#add(
        failing.some(({ aspect }) => OF_CONTENT.test(aspect)) ? 'content' : 'metadata',
        difference,
      );
    if (this.#whole?.judged.outcome === outcome && item.name.startsWith(`${this.#whole.path}/`)) {
      this.#whole.within++;
      return;
    }
    this.#whole = item.kind === 'directory' ? difference : undefined;
    this.#add(outcome, difference);
  }

  describe(): Finding[] {
    if (this.areNamesHidden) return countByFolder(this.#differences);
    return Object.values(this.#differences).flat().slice(0, KEPT).map(describe);
  }

  #add(severity: Severity, difference: Difference): void {
    const kept = this.#differences[severity];
    if (kept.length < KEPT) kept.push(difference);
  }
}

const NAMES = new Map([
  ['.', 'the top-level directory'],
  [SINGLE_FILE, 'the mounted file'],
]);

/** Returns the path of an entry for a message. */
export const showPath = (path: string): string => NAMES.get(path) ?? nameOf(path);

function describe({ path, judged: { item, restored, outcome, seen }, within }: Difference): Finding {
  const entry = showPath(path);
  if (!restored) return found(outcome === 'missing' ? 'entry-missing' : 'entry-added', { entry, within });
  const changes = seen.flatMap(({ aspect, weight }) =>
    weight === 'fail' ? describeChange(aspect, item, restored) : [],
  );
  return found('entry-changed', { entry, changes });
}

/** What an aspect is called, and what an entry has in its place. Those that follow from others have no row. */
const CALLED: Partial<Record<ItemAspect, readonly [called: string, otherwise?: string]>> = {
  content: ['content'],
  'database files': ['content'],
  owner: ['owner'],
  mode: ['mode'],
  'set-uid bits': ['set-uid mode', '0000'],
  'symbolic links': ['target'],
  devices: ['device'],
  'hard links': ['number of names', '1'],
  'extended attributes': ['attributes'],
  'file capabilities': ['capability'],
  ACLs: ['ACL'],
  'file flags': ['flags'],
  'immutable files': ['protection'],
  'sparse files': ['sparse', 'false'],
  mtime: ['mtime'],
  'mtime below a second': ['mtime'],
};

export function describeChange(aspect: ItemAspect, was: Item, is: Item): string[] {
  if (aspect === 'type') return [`changed from a ${was.aspects.type} to a ${is.aspects.type}`];
  const [called, otherwise = 'none'] = CALLED[aspect] ?? [];
  const [before, now] = [was, is].map(({ aspects: { [aspect]: value = otherwise } }) =>
    called === 'mtime' ? moment(value) : value,
  );
  return called === undefined ? [] : [`${called} changed from ${before} to ${now}`];
}

function moment(mtime: string): string {
  const [whole, below] = mtime.split('.');
  const date = new Date(Number(whole) * 1000);
  return Number.isNaN(date.getTime()) ? `${mtime} s` : date.toISOString().replace('000Z', `${below}Z`);
}
