// A check: a name, what a pass leaves open, and an observation that compares things and says how many.
import { z } from 'zod';
import type { Aspect } from './aspect.ts';
import type { CheckKind } from './check-kinds.ts';
import { Comparison } from './contents.ts';
import { DataFact } from './data.ts';
import { count, duration, type Fact } from './fact.ts';
import { Message, Reason } from './finding.ts';
import type { ObjectKind } from './object-kind.ts';

/** What was seen of one aspect: how many things have it, and how many of them came back changed. */
export interface AspectSeen {
  readonly aspect: Aspect;
  readonly compared: number;
  readonly mismatched: number;
}

/** Something that a check left out of its comparison. */
export interface Exclusion {
  /** E.g. a path, or why it was left out. */
  readonly what: string;
  /** How many things. */
  readonly count: number;
}

/** What a check of the restored application has found, for the first screen. */
export const FindingFact = z.object({
  text: z.string(),
  is: z
    .enum(['fault', 'doubt', 'remark'])
    .describe('a fault fails the check, a doubt leaves it unproven, and a remark decides nothing'),
  accept: z.string().optional().describe('the command that accepts a fault or a doubt'),
});
export type FindingFact = Fact<typeof FindingFact>;

/** What an observation saw: how many things it compared and how they differ, or why it could not compare any. */
export type Observation =
  /**
   * What was compared, and the differences found, one sentence each. Nothing compared is never a pass. A difference in an
   * aspect that the backup's method declares as lost is counted in `aspects` only.
   */
  | {
      readonly compared: number;
      readonly differences: readonly string[];
      /** How many things differ, if there are more than sentences about them. */
      readonly mismatched?: number;
      readonly detail?: string;
      readonly aspects?: readonly AspectSeen[];
      /** What was there and not compared. Default nothing. */
      readonly excluded?: readonly Exclusion[];
      /** With production and earlier backups. */
      readonly comparison?: Comparison;
      /** A row for the report's table of restored data. */
      readonly data?: DataFact;
      readonly findings?: readonly FindingFact[];
      /** @internal Its findings as data. */
      readonly reasons?: readonly Reason[];
      /** @internal The parts of `detail`. */
      readonly message?: Message;
    }
  /** Nothing could be observed here, and why. */
  | {
      readonly unproven: string;
      /** True if there is nothing to compare, as with the first backup. The check is shown as "not checked", and does not change the verdict. */
      readonly isOpen?: boolean;
      readonly excluded?: readonly Exclusion[];
      /** With production and earlier backups. */
      readonly comparison?: Comparison;
      readonly data?: DataFact;
      readonly findings?: readonly FindingFact[];
      /** @internal Its findings as data. */
      readonly reasons?: readonly Reason[];
      /** @internal The parts of `unproven`. */
      readonly message?: Message;
    };

export interface Situation {
  /** Whether nothing comes after the check, so that what it has stopped may stay stopped. */
  readonly isLast: boolean;
  /** Whether `checks.mustDiffer` has turned it round. Files and databases are then compared strictly. */
  readonly mustDiffer?: boolean | undefined;
}

/** A comparison of the restored swarm with the baseline or with an expectation. */
export interface Check {
  readonly name: string;
  /** @internal Set for checks that swarm-drill adds to a drill. */
  readonly kind?: string | undefined;
  /** @internal Files and folders of `src/` with its rule. */
  readonly ruleFiles?: readonly string[];
  /** @internal The text of the user's function that `observe` calls. */
  readonly source?: string;
  /** @internal A sentence to add to the reason why it is unproven. */
  readonly adviceIfUnproven?: string;
  /** @internal What it looks at, if a drill may have several of its kind: `db`. */
  readonly subject?: string | undefined;
  /** @internal An expectation as a sentence. Messages show it in place of the name. */
  readonly claim?: string | undefined;
  /** A required check that stays unproven makes the drill inconclusive. */
  readonly required: boolean;
  /** What a pass leaves open; one sentence. */
  readonly doesNotProve: string;
  /** The kinds of object that this check compares. */
  readonly covers: readonly ObjectKind[];
  /** What the whole check is about, if that is one aspect; `Observation.aspects` lists several. */
  readonly aspect?: Aspect;
  /** Whether it stops something and starts it again: it is made after all others, so that the start can be left out. */
  readonly disrupts?: boolean;
  /** Whether it passes if it finds differences, and fails if all is equal. `checks.mustDiffer` sets it. Default false. */
  readonly mustDiffer?: boolean;
  /** Compares, and returns what it saw. One that throws a finding fails; with any other error it is unproven. */
  observe(situation?: Situation): Promise<Observation>;
}

/** What a check found. */
export const CheckResult = z.object({
  name: z.string(),
  kind: z
    .string()
    .optional()
    .describe('of a check that swarm-drill adds to a drill; stays when its name is reworded'),
  subject: z.string().optional().describe('what it looks at, if a drill may have several of its kind'),
  claim: z.string().optional().describe('an expectation as a sentence; unlike its name, it may be reworded'),
  /** What could not be observed is `unproven`, never a pass. */
  result: z.enum(['pass', 'fail', 'unproven']),
  required: z.boolean(),
  notChecked: z
    .literal(true)
    .optional()
    .describe('set if it is unproven because there was nothing to compare; `detail` has the reason'),
  /** How many things were compared; 0 never passes. */
  compared: count,
  mismatched: count,
  /** One sentence: what was seen. */
  detail: z.string(),
  /** The first differences, one a line; at most 50. */
  differences: z.array(z.string()),
  doesNotProve: z.string(),
  definition: z.string().optional().describe('SHA-256 of what the check is'),
  excluded: z.array(z.object({ what: z.string(), count })).describe('what was there and not compared'),
  aspects: z.array(z.object({ aspect: z.string(), compared: count, mismatched: count })),
  comparison: Comparison.optional().describe('with production and earlier backups'),
  data: DataFact.optional().describe('how much of a database or volume was restored'),
  findings: z.array(FindingFact).optional().describe('of a check of the restored application'),
  reasons: z.array(Reason).optional().describe('what the texts of a built-in check say, as data'),
  message: Message.optional().describe('the parts of `detail`, if it has a cause or advice'),
  seconds: duration,
});
export type CheckResult = Fact<typeof CheckResult>;

/** Returns undefined for a check that only its name identifies, such as a drill's own. */
export const kindOf = ({ kind }: Pick<CheckResult, 'kind'>) => kind as CheckKind | undefined;

export const isOfKind = ({ kind }: Pick<CheckResult, 'kind'>, ...kinds: readonly CheckKind[]): boolean =>
  kinds.some((one) => one === kind);

/** Returns the detail of a failed check that has none of its own. */
export function summariseDifferences({
  mismatched,
  differences: [first],
}: Pick<CheckResult, 'mismatched' | 'differences'>): string {
  const total = `${mismatched} ${mismatched === 1 ? 'difference' : 'differences'}`;
  if (first === undefined) return total;
  return mismatched === 1 ? first : `${total}, for example: ${first}`;
}

/** Returns how a message refers to a check, such as `check "rows match"`. */
export const labelCheck = ({ kind, name, claim }: Pick<CheckResult, 'kind' | 'name' | 'claim'>): string =>
  `${kind === 'expectation' ? 'expectation' : 'check'} "${claim ?? name}"`;

/** Each check runs as a step, whose name is this and the name of the check. */
export const CHECK_STEP = 'check: ';
