// What the verifier says: for each of its twelve points whether it passed, what failed and where, or why it can't be shown.
import type { Problem } from '../format/json.ts';
import type { StoredRun } from '../format/run.ts';
import type { AbsentRun } from './absent.ts';
import type { Pinned } from './pinned.ts';
import type { Reports } from './reports.ts';

/** What points about all runs look at. */
export interface Scene extends Reports {
  readonly pinned: Pinned;
  readonly absent: readonly AbsentRun[];
  /** Whether a run passes the points about itself. */
  readonly isSound: (run: StoredRun) => boolean;
}

export type Outcome = 'passed' | 'failed' | 'not shown' | 'not applicable';

/** One point, for one run or for the whole directory. */
export type PointResult = ReturnType<Findings['result']>;

/** The `title` of each point in `verify --json`. Scripts may select points by it, so it must not change. */
const POINTS = {
  1: 'signature of a pinned key',
  2: 'time-stamps of a pinned authority',
  3: 'plan stamped before the first step, end after the last',
  4: 'digest of every file, and no other file',
  5: 'journals rendered again give the same reports',
  6: 'verdicts follow from the checks',
  7: 'ledger: no gap, no fork, no hidden run',
  8: 'drills ran as often as required',
  9: 'every kind of object compared or excluded',
  10: 'findings closed by a later, verified run, or explained and not overdue',
  11: 'reviewer is another person than the operator',
  12: 'artifacts equal a file of the auditor',
} as const;
export type PointNumber = keyof typeof POINTS;

export const NO_STATEMENT = 'the statement of the run is missing or unreadable: see point 1';

const OTHER_VERSION = 'another version wrote the run, possibly under different rules: see point 5';

type Comparable = string | number | null | undefined;

/** Collects what one point finds. */
export class Findings {
  /** What was compared, in one line each. */
  readonly #seen: string[] = [];
  readonly #problems: Problem[] = [];
  /** What can't be decided from what is there, and why. */
  readonly #notShown: string[] = [];
  readonly #isDecisive: boolean;
  #isSkipped = false;

  /** @param isDecisive false if it is judged by rules that may not be those of the run: problems decide nothing then */
  constructor(isDecisive = true) {
    this.#isDecisive = isDecisive;
  }

  see(line: string): void {
    this.#seen.push(line);
  }
  fail(...problems: readonly Problem[]): void {
    this.#problems.push(...problems);
  }
  /** Fails unless both values are the same. */
  compare(where: string, what: string, expected: Comparable, got: Comparable): void {
    if (expected !== got)
      this.fail({ where, what, expected: `${expected ?? 'none'}`, got: `${got ?? 'none'}` });
  }
  /** Records something that can't be decided, with the reason and what to do. */
  cannotShow(reason: string): void {
    this.#notShown.push(reason);
  }
  /** Makes the point not applicable, unless something fails. */
  skip(reason: string): void {
    this.#isSkipped = true;
    this.see(reason);
  }

  /** Returns whether nothing has failed or stayed unproven so far. */
  isClear(): boolean {
    return this.#problems.length + this.#notShown.length === 0;
  }

  /** Adds what was found in a part of the run, with its place in front. */
  include(place: string, part: Findings): void {
    this.#seen.push(...part.#seen.map((line) => `${place}/${line}`));
    // What holds for the whole run is not repeated for its parts.
    this.#notShown.push(
      ...part.#notShown
        .filter((line) => !this.#notShown.includes(line))
        .map(
          (line) => `this merged run contains a copy of another run, in ${place}/. About that copy: ${line}`,
        ),
    );
    this.fail(...part.#problems.map((problem) => ({ ...problem, where: `${place}/${problem.where}` })));
  }

  /** @param run its name; null for a point about the whole directory */
  result(point: PointNumber, run: string | null) {
    const seen = this.#seen;
    const problems = this.#isDecisive ? this.#problems : [];
    const isOtherVersion = problems.length < this.#problems.length;
    const notShown = [...this.#notShown, ...(isOtherVersion ? [OTHER_VERSION] : [])];
    const open = notShown.length > 0 ? 'not shown' : this.#isSkipped ? 'not applicable' : 'passed';
    const outcome: Outcome = problems.length > 0 ? 'failed' : open;
    return { point, title: POINTS[point], run, outcome, seen, problems, notShown };
  }
}
