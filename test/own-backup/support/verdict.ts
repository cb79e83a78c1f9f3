// Compares a verdict, and the finding that its reason gives, by code and parameters.
import { expect } from 'vitest';
import type { Reason } from '../../../src/model/finding.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { reasonsOf } from '../../support/findings.ts';

export type Expected = Partial<Pick<Reason, 'code' | 'subject' | 'is' | 'params'>>;

/** Matches a finding in a list. Parameters that are not given may have any value. */
export const like = ({ params = {}, ...rest }: Expected): unknown =>
  expect.objectContaining({ ...rest, params: expect.objectContaining(params) });

export const faultsOf = (source: Parameters<typeof reasonsOf>[0]): Reason[] =>
  reasonsOf(source).filter(({ is }) => is === 'fault');

/** Returns the first fault that the reason of a red report shows, or the first doubt of an inconclusive one. */
function findDecisive(report: Report): Reason | undefined {
  const weight = report.verdict === 'not-recovered' ? 'fault' : 'doubt';
  // The reason leaves out the output of a test suite, which follows the first line.
  const positionOf = ({ text }: Reason): number => report.reason.indexOf(text.replace(/\n.*/s, ''));
  return reasonsOf(report)
    .filter((one) => one.is === weight && positionOf(one) >= 0)
    .sort((a, b) => positionOf(a) - positionOf(b))[0];
}

/** Expects the verdict, and that its reason shows such a finding first. Returns that finding. */
export function expectVerdict(report: Report, verdict: Report['verdict'], expected: Expected): Reason {
  const finding = findDecisive(report);
  expect({ verdict: report.verdict, finding }, report.reason).toMatchObject({ verdict, finding: expected });
  return finding as Reason;
}
