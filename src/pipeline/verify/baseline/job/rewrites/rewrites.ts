// Judges data that was read after the application had started again: what the application may rewrite, and what it has destroyed.
import { posix } from 'node:path';
import type { Item } from '../../../../../model/item.ts';
import { comesAndGoes } from '../../../../locate/search/comes-and-goes.ts';
import type { Judged, Take, Versions } from '../../compare/compare.ts';
import { isEmptyFile } from '../../files/entry-items.ts';
import { type FindSuccessor, findSuccessors } from './successors.ts';
import { pathOf, SuspectList } from './suspects.ts';

/**
 * One of two readings of the same data.
 * - `before-start`: of surviving data, while the application is stopped. It may have written to its own files until the failure.
 * - `after-start`: of restored data, which was compared exactly before the application started.
 */
export type Turn = 'before-start' | 'after-start';

export interface Rewriting {
  /** Of the mount or database, as `rewrites` in the drill names it. */
  readonly path: string;
  /** The drill's `rewrites`. */
  readonly declared: readonly string[];
  readonly turn: Turn | undefined;
  /** Whether counters are numbers of documents that the application may have lowered. */
  readonly hasCounts: boolean;
}

export interface Rewrites {
  readonly take: Take;
  /** Changes that may be harmless, and may be a loss. */
  readonly unclear: SuspectList;
  readonly lost: SuspectList;
  /** Whether a lost file is still there, but empty. */
  hasEmptied: boolean;
}

type Fate = 'rewritten' | 'unclear' | 'lost';

/** Whether the drill's `rewrites` cover the item. */
export const isDeclared = ({ kind, name }: Item, { path, declared }: Rewriting): boolean =>
  declared.some((one) =>
    posix.join(pathOf(path, name, kind === 'file'), '/').startsWith(posix.join(one, '/')),
  );

/** The `take` of the result passes on what is not lost as `rewritten`. It reads the versions once. */
export async function judgeRewrites(versions: Versions, rewriting: Rewriting, take: Take): Promise<Rewrites> {
  const { path, turn, hasCounts } = rewriting;
  const findSuccessor = await findSuccessors(versions);
  const isData = ({ kind }: Item): boolean =>
    kind === 'file' || kind === 'row' || kind === 'table' || (kind === 'counter' && hasCounts);
  const rewrites: Rewrites = {
    unclear: new SuspectList(),
    lost: new SuspectList(),
    hasEmptied: false,
    take(judged) {
      const { item, restored, seen } = judged;
      const failing = seen.filter(({ weight }) => weight === 'fail');
      const isGone = failing.some(({ aspect }) => aspect === item.presence || aspect === 'type');
      let fate: Fate | undefined;
      if (isGone && isData(item))
        fate = isDeclared(item, rewriting) ? 'rewritten' : decide(judged, turn, findSuccessor);
      // Permissions and definitions were right in the restore, and a starting application may set its own.
      else if (failing.length > 0 && turn === 'after-start') fate = 'rewritten';
      else if (isEmptiedAgain(judged) && !isDeclared(item, rewriting)) fate = 'unclear';
      // The restore had it. A `seed` step that signs in also creates sessions and caches, and only a name hints at those.
      if (fate === 'lost' && turn === 'after-start' && comesAndGoes(item.name)) fate = 'unclear';
      if (fate === 'unclear' || fate === 'lost') rewrites[fate].add(judged, path);
      if (fate === 'lost' && isEmptyFile(restored)) rewrites.hasEmptied = true;
      take(fate === undefined || fate === 'lost' ? judged : { ...judged, outcome: 'rewritten', seen: [] });
    },
  };
  return rewrites;
}

/** A job that restarts the application lets it empty a fixture before the failure, too. That is no sign of a log. */
const isEmptiedAgain = ({ item, after, restored, unseeded }: Judged): boolean =>
  after !== undefined && !unseeded && isEmptyFile(restored) && isEmptyFile(item) !== isEmptyFile(after);

/** A fixture is what `seed` has created. Everything else the application has created by itself, on empty volumes. */
function decide(judged: Judged, turn: Turn | undefined, findSuccessor: FindSuccessor): Fate {
  const { item, restored, unseeded, wasWritten } = judged;
  const isFixture = !unseeded && !wasWritten;
  if (turn === 'before-start') return isFixture ? 'lost' : 'rewritten';
  if (!restored) {
    if (turn === 'after-start' && !isFixture)
      return wasWritten || findSuccessor(item, 'beside') ? 'rewritten' : 'unclear';
    if (!findSuccessor(item, 'numbered')) return 'lost';
    return isFixture ? 'unclear' : 'rewritten';
  }
  // Nothing has written to a file that has kept its time.
  if (item.kind === 'file' && item.version === restored.version) return 'lost';
  if (isEmptyFile(restored)) return isFixture ? 'lost' : 'unclear';
  // The digest of a row does not show whether it was emptied.
  const isReset = unseeded?.aspects[item.presence] === restored.aspects[item.presence];
  return isFixture || isReset || item.kind === 'counter' ? 'unclear' : 'rewritten';
}
