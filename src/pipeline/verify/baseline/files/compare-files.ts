// Compares two lists of entries in the same order, without the drill's own writes.
import { posix } from 'node:path';
import type { Aspect } from '../../../../model/aspect.ts';
import type { AspectSeen } from '../../../../model/check.ts';
import type { ItemAspect } from '../../../../model/item.ts';
import { namesOwnWrite } from '../../../../model/own-writes.ts';
import type { Policy } from '../compare/aspects.ts';
import { compare, type Judged } from '../compare/compare.ts';
import { Tally } from '../compare/tally.ts';
import type { Entry } from './entry.ts';
import { itemsOf } from './entry-items.ts';
import { EntryList } from './entry-list.ts';
import type { FileManifest } from './manifest.ts';

/** How two lists of entries differ. */
export interface Comparison {
  /** How many entries there were before, without those of a type that is declared as lost. */
  readonly compared: number;
  /** How many entries are missing, new or changed in an aspect that is not declared as lost. */
  readonly mismatched: number;
  /** How many entries are missing, including those of a type that is declared as lost. */
  readonly missing: number;
  /**
   * A sentence for each of the first of them: missing, new, other content, other metadata. A missing or new directory is one, with
   * everything in it. Of files of production, a number for each folder.
   */
  readonly differences: readonly string[];
  /** Every aspect that an entry has, including those declared as lost. */
  readonly aspects: readonly AspectSeen[];
  /** How many new entries are writes of swarm-drill itself. Neither they nor the times of their directories are differences. */
  readonly ownWrites: number;
}

export const TIMES: readonly ItemAspect[] = ['mtime', 'mtime below a second'];

/** Compares two lists of entries that are in the same order, strictly. @param loses aspects whose differences are counted in `aspects` only */
export async function compareFiles(
  before: AsyncIterable<Entry>,
  now: AsyncIterable<Entry>,
  {
    loses = [],
    ignoresTimes = false,
  }: { readonly loses?: readonly Aspect[]; readonly ignoresTimes?: boolean } = {},
): Promise<Comparison> {
  const policy = { isStrict: true, loses, skips: ignoresTimes ? TIMES : [] };
  const { tally, list, ownWrites } = await compareEntries(before, now, policy);
  const { mismatched, aspects } = tally;
  const differences = list.describe().map(({ text }) => text);
  return { compared: list.compared, mismatched, missing: list.missing, differences, aspects, ownWrites };
}

export async function compareEntries(
  before: AsyncIterable<Entry>,
  now: AsyncIterable<Entry>,
  policy: Policy,
): Promise<{ readonly tally: Tally; readonly list: EntryList; readonly ownWrites: number }> {
  const areNamesHidden = [before, now].some((one) => (one as Partial<FileManifest>).areNamesHidden);
  const [tally, list] = [new Tally(), new EntryList(policy.loses ?? [], { areNamesHidden })];
  let ownWrites = 0;
  /** From the root to the directory of the present entry. A directory's time may differ because of what is in it. */
  const open: Judged[] = [];
  const pass = (judged: Judged): void => {
    tally.take(judged);
    list.take(judged);
  };
  const closeUpTo = (path?: string): void => {
    for (let last = open.at(-1); last && !isIn(path, last.item.name); last = open.at(-1))
      pass(open.pop() as Judged);
  };
  await compare({ before: itemsOf(before), restored: itemsOf(now) }, policy, (judged) => {
    const { item, outcome, restored } = judged;
    closeUpTo(item.name);
    if (outcome === 'extra' && namesOwnWrite(item.name)) {
      ownWrites++;
      const parent = open.at(-1);
      if (parent?.item.name === posix.dirname(item.name))
        open[open.length - 1] = {
          ...parent,
          seen: parent.seen.filter(({ aspect }) => !TIMES.includes(aspect)),
        };
    } else if (item.kind === 'directory' && restored?.kind === 'directory') open.push(judged);
    else pass(judged);
  });
  closeUpTo();
  return { tally, list, ownWrites };
}

const isIn = (path: string | undefined, directory: string): boolean =>
  path !== undefined && (directory === '.' ? path !== '.' : path.startsWith(`${directory}/`));
