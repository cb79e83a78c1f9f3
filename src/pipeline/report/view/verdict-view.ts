// How verdicts and check results look: a word, a mark with a distinct shape, and a colour: colour is never the only sign.
import type { CheckResult } from '../../../model/check.ts';
import type { Verdict } from '../../../drill/verdict/verdict.ts';
import { type CheckStatus, isNotApplicable, statusOf } from '../check-status.ts';

export type Sign = ReturnType<typeof createSign>;

/** @param tone CSS class, and which of the marks is drawn */
export const createSign = (tone: 'good' | 'bad' | 'open' | 'neutral', word: string) => ({
  word,
  tone,
  good: tone === 'good',
  bad: tone === 'bad',
  open: tone === 'open',
  neutral: tone === 'neutral',
});

export const VERDICT_SIGNS: Readonly<Record<Verdict, Sign>> = {
  recovered: createSign('good', 'Recovered'),
  'not-recovered': createSign('bad', 'Not recovered'),
  inconclusive: createSign('open', 'Inconclusive'),
};

const CHECK_SIGNS: Readonly<Record<CheckStatus, Sign>> = {
  pass: createSign('good', 'Pass'),
  fail: createSign('bad', 'Fail'),
  unproven: createSign('open', 'Unproven'),
  'not checked': createSign('open', 'Not checked'),
};

export function signOfCheck(check: CheckResult): Sign {
  const sign = CHECK_SIGNS[statusOf(check)];
  return isNotApplicable(check) ? createSign('neutral', sign.word) : sign;
}
