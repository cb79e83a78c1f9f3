// What may be shown of a reason that an older release recorded, if no journal tells which of its words are swarm-drill's own.
import { knowOnlyNamesIn, shownAgain } from '../journal/secret-texts.ts';
import { NOTHING_STARTED } from '../released-words.ts';

/** Reasons of comparisons contain only numbers, days, and names of tables and directories. */
const OF_COMPARISON =
  /has all that|earlier backups|the newest backup|the backup is |\d (?:rows?|files?) on \d{4}-/;
/** How the verdict names a check that is no expectation. */
const FAILED_CHECK = /^check "[^"]*" failed: /;

/** @param names that the ledger shows anyway */
export function shownWithoutJournal(reason: string, names: readonly string[]): string {
  if (OF_COMPARISON.test(reason)) return reason;
  using _names = knowOnlyNamesIn(names);
  const [start = ''] = FAILED_CHECK.exec(reason) ?? [];
  return start + shownAgain(reason.slice(start.length));
}

/** Returns what may be shown of why a run was removed. If the run could not start, the ledger quotes the error. */
export function shownRemoval(reason: string): string {
  if (!reason.startsWith(NOTHING_STARTED)) return reason;
  using _names = knowOnlyNamesIn([]);
  return NOTHING_STARTED + shownAgain(reason.slice(NOTHING_STARTED.length));
}
