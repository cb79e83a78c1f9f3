// The texts of a check's result, each in the parts that views show separately.
import { type CheckResult, summariseDifferences } from './check.ts';
import { type Message, partsOf, wholeOf } from './finding.ts';
import { readStoredText } from './stored-text.ts';

interface Recorded {
  readonly message?: Message | undefined;
  readonly reasons?: readonly Message[] | undefined;
}

/** Returns the parts of a text of an observation or a result, if it has recorded them. */
export function findMessage({ message, reasons = [] }: Recorded, whole: string): Message | undefined {
  const recorded = [...(message ? [message] : []), ...reasons].find((one) => wholeOf(one) === whole);
  return recorded && partsOf(recorded);
}

/** @param whole the detail of the check, or the text of one of its differences or findings */
export function messageOf(check: CheckResult, whole: string): Message {
  const recorded = findMessage(check, whole);
  if (recorded) return recorded;
  const { differences, mismatched } = check;
  const [first] = differences;
  if (first === undefined || whole === first || whole !== summariseDifferences(check))
    return readStoredText(whole);
  const example = messageOf(check, first);
  return { ...example, text: summariseDifferences({ mismatched, differences: [example.text] }) };
}

export const detailOf = (check: CheckResult): Message => messageOf(check, check.detail);
