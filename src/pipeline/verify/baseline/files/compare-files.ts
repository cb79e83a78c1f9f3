// Compares two lists of entries in the same order: what is missing, what is new, what changed. Only one entry of each list is in
// memory at a time, and the directories that it is in.
import { FILE_ASPECTS, type Aspect } from '../../../../model/aspect.ts';
import type { AspectSeen } from '../../../../model/check.ts';
import { namesOwnWrite } from '../../../../model/own-writes.ts';
import { isBefore, nameOf, SINGLE_FILE, type Entry } from './entry.ts';
import { compareEntries, isContent, presence, type Seen } from './file-aspects.ts';
import type { FileManifest } from './manifest.ts';
import { countByFolder } from './without-names.ts';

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

/** Compares two lists of entries that are in the same order. @param loses aspects whose differences are counted in `aspects` only */
export async function compareFiles(
  before: AsyncIterable<Entry>,
  now: AsyncIterable<Entry>,
  {
    loses = [],
    ignoresTimes = false,
  }: { readonly loses?: readonly Aspect[]; readonly ignoresTimes?: boolean } = {},
): Promise<Comparison> {
  const areNamesHidden = [before, now].some((one) => (one as Partial<FileManifest>).areNamesHidden);
  const tally = new Tally(loses, { areNamesHidden, ignoresTimes });
  const [left, right] = [before[Symbol.asyncIterator](), now[Symbol.asyncIterator]()];
  const next = async (list: AsyncIterator<Entry>): Promise<Entry | undefined> => {
    const { done, value } = await list.next();
    return done ? undefined : value;
  };
  try {
    let [was, is] = [await next(left), await next(right)];
    while (was || is)
      if (was && is && was.path === is.path) {
        tally.both(was, is);
        [was, is] = [await next(left), await next(right)];
      } else if (was && !(is && isBefore(is, was))) {
        tally.missing(was);
        was = await next(left);
      } else if (is) {
        tally.extra(is);
        is = await next(right);
      }
  } finally {
    await Promise.all([left.return?.(), right.return?.()]);
  }
  return tally.result();
}

/** The worst first. */
const SEVERITIES = ['missing', 'extra', 'content', 'metadata'] as const;
type Severity = (typeof SEVERITIES)[number];

interface Difference {
  readonly path: string;
  /** Returns the sentence, given the readable path. */
  readonly say: (name: string) => string;
  /** Of a missing or new directory: how many entries are below it. */
  within: number;
}

/** Sentences kept: more than a person reads, and few enough to limit memory when everything differs. */
const KEPT = 1000;

/** A directory on both sides, until everything in it was seen. */
interface OpenDirectory {
  readonly was: Entry;
  readonly is: Entry;
  hasOwnWrite: boolean;
}

const isIn = (path: string, directory: string): boolean =>
  directory === '.' ? path !== '.' : path.startsWith(`${directory}/`);
const parentOf = (path: string): string => (path.includes('/') ? path.slice(0, path.lastIndexOf('/')) : '.');

class Tally {
  #compared = 0;
  #ownWrites = 0;
  #mismatched = 0;
  #missing = 0;
  /** The first of each severity. */
  readonly #differences: Record<Severity, Difference[]> = {
    missing: [],
    extra: [],
    content: [],
    metadata: [],
  };
  readonly #aspects = new Map<Aspect, { compared: number; mismatched: number }>();
  readonly #loses: readonly Aspect[];
  readonly #areNamesHidden: boolean;
  readonly #comparesTimes: boolean;
  /** From the root to the directory of the present entry. */
  readonly #open: OpenDirectory[] = [];
  /** The last directory that was missing or new. */
  #whole: (Difference & { readonly severity: Severity }) | undefined;

  constructor(
    loses: readonly Aspect[],
    { areNamesHidden, ignoresTimes }: Readonly<Record<'areNamesHidden' | 'ignoresTimes', boolean>>,
  ) {
    this.#comparesTimes = !ignoresTimes;
    this.#loses = loses;
    this.#areNamesHidden = areNamesHidden;
  }

  both(was: Entry, is: Entry): void {
    this.#closeUpTo(was.path);
    this.#countEntry(was);
    if (was.type === 'd' && is.type === 'd') this.#open.push({ was, is, hasOwnWrite: false });
    else this.#judge(was.path, compareEntries(was, is, this.#comparesTimes));
  }

  missing(was: Entry): void {
    this.#closeUpTo(was.path);
    this.#countEntry(was);
    this.#missing++;
    this.#onOneSide(was, 'missing', (name) => `${name} is missing`);
  }

  extra(is: Entry): void {
    this.#closeUpTo(is.path);
    if (namesOwnWrite(is.path)) {
      this.#ownWrites++;
      const directory = this.#open.at(-1);
      if (directory?.was.path === parentOf(is.path)) directory.hasOwnWrite = true;
    } else this.#onOneSide(is, 'extra', (name) => `unexpected file or directory: ${quote(name)}`);
  }

  result(): Comparison {
    this.#closeUpTo(undefined);
    return {
      compared: this.#compared,
      mismatched: this.#mismatched,
      missing: this.#missing,
      differences: this.#areNamesHidden
        ? countByFolder(this.#differences)
        : SEVERITIES.flatMap((severity) => this.#differences[severity])
            .slice(0, KEPT)
            .map(describe),
      aspects: FILE_ASPECTS.flatMap((aspect) => {
        const seen = this.#aspects.get(aspect);
        return seen ? { aspect, ...seen } : [];
      }),
      ownWrites: this.#ownWrites,
    };
  }

  /** Judges the directories that `path` is not in: a directory's time may differ because of what is in it. */
  #closeUpTo(path: string | undefined): void {
    for (let last = this.#open.at(-1); last; last = this.#open.at(-1)) {
      if (path !== undefined && isIn(path, last.was.path)) return;
      this.#open.pop();
      this.#judge(last.was.path, compareEntries(last.was, last.is, this.#comparesTimes && !last.hasOwnWrite));
    }
  }

  #judge(path: string, seen: readonly Seen[]): void {
    this.#count(seen);
    const differing = seen.filter(
      ({ aspect, difference }) => difference !== undefined && !this.#loses.includes(aspect),
    );
    if (differing.length === 0) return;
    const severity = differing.some(({ aspect }) => isContent(aspect)) ? 'content' : 'metadata';
    const what = differing.map(({ difference }) => difference).join('; ');
    this.#add(severity, { path, say: (name) => `${name}: ${what}`, within: 0 });
  }

  #onOneSide(entry: Entry, severity: 'missing' | 'extra', say: Difference['say']): void {
    const aspect = presence(entry);
    this.#count([{ aspect, difference: severity }]);
    if (this.#loses.includes(aspect)) return;
    if (this.#whole?.severity === severity && entry.path.startsWith(`${this.#whole.path}/`)) {
      this.#mismatched++;
      this.#whole.within++;
      return;
    }
    const difference = { path: entry.path, severity, say, within: 0 };
    this.#whole = entry.type === 'd' ? difference : undefined;
    this.#add(severity, difference);
  }

  #add(severity: Severity, difference: Difference): void {
    this.#mismatched++;
    const kept = this.#differences[severity];
    if (kept.length < KEPT) kept.push(difference);
  }

  #countEntry(was: Entry): void {
    if (!this.#loses.includes(presence(was))) this.#compared++;
  }

  #count(seen: readonly Seen[]): void {
    for (const { aspect, difference } of seen) {
      const known = this.#aspects.get(aspect) ?? { compared: 0, mismatched: 0 };
      known.compared++;
      if (difference !== undefined) known.mismatched++;
      this.#aspects.set(aspect, known);
    }
  }
}

/** A name with control characters already has its quotes. */
const quote = (name: string): string => (name.startsWith('"') ? name : `"${name}"`);

const NAMES = new Map([
  ['.', 'the top-level directory'],
  [SINGLE_FILE, 'the mounted file'],
]);

const describe = ({ path, say, within }: Difference): string =>
  `${say(NAMES.get(path) ?? nameOf(path))}${within > 0 ? `, with ${within} ${within > 1 ? 'entries' : 'entry'} in it` : ''}`;
