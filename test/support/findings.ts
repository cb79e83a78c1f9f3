// Tests state what a check found by code and parameters. Only test/unit/wording.test.ts knows the sentences.
import {
  type FindingMaker,
  type ParamsOf,
  type Reason,
  toMessage,
  wholeOf,
  type Wording,
} from '../../src/model/finding.ts';

interface WithReasons {
  readonly reasons?: readonly Omit<Reason, 'params'>[] | undefined;
}

/** An observation, the result of a check, or a report. */
type Source =
  | WithReasons
  | { readonly checks: readonly WithReasons[]; readonly failure?: WithReasons | null }
  | undefined;

/** Returns the findings, first those of an error that ended the drill, and not the reasons why checks of a report did not apply. */
export const reasonsOf = (source: Source): Reason[] =>
  (source && 'checks' in source
    ? [source.failure ?? {}, ...source.checks].flatMap(({ reasons = [] }) =>
        reasons.filter(({ is }) => is !== 'not-checked'),
      )
    : (source?.reasons ?? [])) as Reason[];

/** Returns a text with its advice, as a journal without codes has it. */
export const advised = (text: string, advice: string): string => wholeOf(toMessage({ text, advice }));

export const codesOf = (source: Source): string[] => reasonsOf(source).map(({ code }) => code);

/** Returns the first finding with this code. Its `text` is for tests of what a page or the terminal shows. */
export function findingOf(source: Source, code: string): Reason {
  const found = reasonsOf(source).find((one) => one.code === code);
  if (found) return found;
  const others = reasonsOf(source).map((one) => `${one.code} (${one.text})`);
  throw new Error(`expected the finding ${code}, got ${others.join(', ') || 'none'}`);
}

/** The parameters with which test/unit/wording.test.ts shows each code of a wording: a sample for each form of its sentence. */
export type Samples<Maker> =
  Maker extends FindingMaker<infer Table extends Wording>
    ? {
        readonly [Code in keyof Table]: ParamsOf<Table[Code]> extends []
          ? readonly []
          : readonly [ParamsOf<Table[Code]>[0], ...ParamsOf<Table[Code]>[0][]];
      }
    : never;
