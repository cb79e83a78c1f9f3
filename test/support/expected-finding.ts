// Expected findings for tables of cases, and for controls, which record a match before they assert it.
import { expect } from 'vitest';
import type { Reason } from '../../src/model/finding.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { reasonsOf } from './findings.ts';

/** A part of a finding, as `toMatchObject` takes it. */
export interface ExpectedFinding {
  readonly code?: string;
  readonly is?: Reason['is'];
  readonly subject?: string;
  readonly params?: object;
}

export const above = (least: number): number =>
  expect.toSatisfy((number: number) => number > least) as number;

/** Parameters of `files-damaged`. */
export const allFilledWithNulls = (kind?: string): object =>
  expect.toSatisfy(
    ({ damaged, filledWithNulls, ...params }: Reason['params']) =>
      Number(damaged) > 0 && filledWithNulls === damaged && (kind === undefined || params['kind'] === kind),
  ) as object;

export const hasFinding = (findings: readonly Reason[], expected: ExpectedFinding): boolean =>
  findings.some((finding) => {
    try {
      expect(finding).toMatchObject(expected);
      return true;
    } catch {
      return false;
    }
  });

export function expectFinding(findings: readonly Reason[], expected: ExpectedFinding, note = ''): void {
  // With a single candidate, a failure shows what differs.
  if (findings.length === 1) expect(findings[0], note).toMatchObject(expected);
  const message = `expected ${JSON.stringify(expected)} among ${JSON.stringify(findings, undefined, 1)}`;
  expect(hasFinding(findings, expected), `${note}\n${message}`).toBe(true);
}

/** Expects the verdict, and that the first fault or doubt in its reason is such a finding. Returns that finding. */
export function expectVerdict(report: Report, verdict: Report['verdict'], expected: ExpectedFinding): Reason {
  const weight = verdict === 'not-recovered' ? 'fault' : 'doubt';
  const finding = findingsInReason(report).find(({ is }) => is === weight);
  expect({ verdict: report.verdict, finding }, report.reason).toMatchObject({ verdict, finding: expected });
  return finding as Reason;
}

/** Returns them in the order in which the reason shows them. */
export function findingsInReason(report: Report): Reason[] {
  // The reason leaves out the output of a test suite, which follows the first line.
  const positionOf = ({ text }: Reason): number => report.reason.indexOf(text.replace(/\n.*/s, ''));
  return reasonsOf(report)
    .filter((one) => positionOf(one) >= 0)
    .sort((a, b) => positionOf(a) - positionOf(b));
}

export const faultsOf = (source: Parameters<typeof reasonsOf>[0]): Reason[] =>
  reasonsOf(source).filter(({ is }) => is === 'fault');

/** Matches a finding in a list. Parameters that are not given may have any value. */
export const like = ({ params = {}, ...rest }: ExpectedFinding): unknown =>
  expect.objectContaining({ ...rest, params: expect.objectContaining(params) });
