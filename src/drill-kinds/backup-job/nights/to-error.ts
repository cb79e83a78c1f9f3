// Ends a drill with a finding about one of its nights.
import { adviceOf, type Finding } from '../../../model/finding.ts';
import { DrillError, isFinding } from '../../../support/errors.ts';

/** @param from the error that the finding quotes, whose output is kept */
export const toError = (blame: 'finding' | 'lab', fault: Finding, from?: DrillError): DrillError =>
  new DrillError(fault.text, {
    code: fault.code,
    blame,
    hint: adviceOf(fault),
    findings: [fault],
    node: from?.node,
    output: from?.output,
    isOwnOutput: from?.isOwnOutput,
  });

/** For `catch`. */
export function ignoreFinding(error: unknown): undefined {
  if (!isFinding(error)) throw error;
}
