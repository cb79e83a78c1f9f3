// A finding that has its own advice. Both are in one text, so that JSON, JUnit and notifications carry both; views show them apart.

const SEPARATOR = '. What to do: ';

export interface AdvisedText {
  readonly text: string;
  readonly advice?: string | undefined;
}

/** If the finding already has advice, this is added to it. */
export const advised = (finding: string, advice: string): string =>
  `${finding.replace(/\.$/, '')}${finding.includes(SEPARATOR) ? '. ' : SEPARATOR}${advice}`;

/** Reports of older versions have no separator, so their advice stays in the text. */
export function splitAdvice(whole: string): AdvisedText {
  const at = whole.lastIndexOf(SEPARATOR);
  return at < 0 ? { text: whole } : { text: whole.slice(0, at), advice: whole.slice(at + SEPARATOR.length) };
}

const CAUSE = '. Possible cause: ';

/** As with advice, views may show the cause on a line of its own. */
export const withCause = (finding: string, cause: string): string =>
  `${finding.replace(/\.$/, '')}${CAUSE}${cause}`;

export function splitCause(whole: string): { readonly text: string; readonly cause?: string } {
  const at = whole.lastIndexOf(CAUSE);
  return at < 0 ? { text: whole } : { text: whole.slice(0, at), cause: whole.slice(at + CAUSE.length) };
}

/** Returns one text: all findings, then each of their advices once. */
export function joinAdvised(findings: readonly string[]): string {
  const parts = findings.map(splitAdvice);
  const advices = new Set(parts.flatMap(({ advice }) => advice ?? []));
  return [...advices].reduce(advised, parts.map(({ text }) => text).join('; '));
}

/** Returns an advice that ends with two cases. It is stored as one line, because it becomes part of a verdict's reason. */
export const withCases = (lead: string, first: string, second: string): string =>
  `${lead}: (a) ${first} (b) ${second}`;

/** Returns the lines of an advice: each of its cases, and a line to copy into the drill file, stands alone. */
export const linesOfAdvice = (advice: string): string[] =>
  advice
    .replace(/: (- \{ .* \})$/, ':\n$1')
    .replace(/: \(a\) (.*) \(b\) /, ':\n(a) $1\n(b) ')
    .split('\n');
