// The texts of a check's result, each in the parts that views show separately.
import { type CheckResult, summariseDifferences } from './check.ts';
import { type Message, partsOf, wholeOf } from './finding.ts';
import { readStoredText } from './stored-text.ts';

/** @param whole the detail of the check, or the text of one of its differences or findings */
export function messageOf(check: CheckResult, whole: string): Message {
  const { message, reasons = [], differences, mismatched } = check;
  const recorded = [...(message ? [message] : []), ...reasons].find((one) => wholeOf(one) === whole);
  if (recorded) return partsOf(recorded);
  const [first] = differences;
  if (first === undefined || whole === first || whole !== summariseDifferences(check))
    return readStoredText(whole);
  const example = messageOf(check, first);
  return { ...example, text: summariseDifferences({ mismatched, differences: [example.text] }) };
}

export const detailOf = (check: CheckResult): Message => messageOf(check, check.detail);
