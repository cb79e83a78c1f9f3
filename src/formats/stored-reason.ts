// The ledger is signed, so it keeps each reason in the words of the release that wrote it. `verify` prints it in today's words.
import { displayName } from './display-name.ts';
import { statementOf } from '../model/finding.ts';
import { readStoredText } from '../model/stored-text.ts';
import { count } from '../support/count.ts';

const REWORDINGS: readonly (readonly [stored: RegExp, shown: string])[] = [
  [
    /^(.+) \((\S+)\): gone on (\S+), (.+?) on (\d[\d-]+)/,
    '$2: $1 is missing from the backup of $3, but it had $4 in the backup of $5',
  ],
  [
    /^(.+) \((\S+)\) is gone: it was as before on (\S+), and not on (\d[\d-]+)/,
    '$2: $1 is missing from the backup of $4, but it was in the backup of $3',
  ],
  [/^line (\d+): (`.+`) ended with (\d+)/, 'line $1 of the runbook: $2 exited with code $3'],
  [/^(select .+): (at (?:least|most) \d+), got /i, 'the result of `$1` should be $2, but it was '],
  // Only after these texts is a word in brackets known to be the restore target.
  [/^((?:the dump ends too early|the newest backup is missing).*) \((\S+)\)$/, '$2: $1'],
];

/** Returns the lines for an auditor. They omit the advice, which was for the person who ran the drill. */
export function describeStoredReason(stored: string): string[] {
  const [, first = stored, more] = /^(.*) \(and (\d+) more(?: problems?)?\)$/s.exec(stored) ?? [];
  const reason = REWORDINGS.reduce(
    (text, [pattern, shown]) => text.replace(pattern, shown),
    displayName(statementOf(readStoredText(first))),
  );
  return [
    `reason: ${reason}`,
    ...(more === undefined ? [] : [`the report of this drill lists ${count(Number(more), 'more problem')}`]),
  ];
}
