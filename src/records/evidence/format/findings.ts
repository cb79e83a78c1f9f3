// What did not recover, and what people have signed about it: for the verifier, the exports and the page of all runs.
import type { Attestation } from './attestation.ts';
import type { DrillResult, EndEntry } from './ledger.ts';
import type { StoredRun } from './run.ts';

/** Returns what did not recover in a run, with what people signed about it. @param run null if its files are not here */
export function listFindings(
  { drills }: { readonly drills: readonly (DrillResult & { readonly then?: string })[] },
  run: Pick<StoredRun, 'attestations'> | null,
) {
  const failed = drills.filter(({ verdict }) => verdict === 'not-recovered');
  const findings = failed.map((result) => ({
    result,
    // If it is the only finding of its run, an attestation need not name it.
    about: run?.attestations.filter(
      ({ finding }) => finding === (result.then ?? result.drill) || (failed.length === 1 && !finding),
    ),
  }));
  // An inconclusive drill is no finding, unless somebody made it one.
  const explained = drills.flatMap((result) => {
    const about = run?.attestations.filter(({ finding }) => finding === (result.then ?? result.drill)) ?? [];
    return result.verdict === 'inconclusive' && about.length > 0 ? { result, about } : [];
  });
  return [...findings, ...explained];
}

/** @param ends in which the run is looked up that closes the finding @param now when findings are due, in ms since 1970 */
export function describeOutcome(
  about: readonly Attestation[],
  ends: readonly Pick<EndEntry, 'directory' | 'statement'>[] = [],
  now = Date.now(),
): string {
  const exceptions = about.filter(({ role }) => role === 'exception');
  const exception = exceptions.at(-1);
  const closing = about.findLast(({ role }) => role === 'closed-by');
  const { cause, owner, ticket, dueDate, suppressedUntil = dueDate } = exception ?? {};
  // A new exception takes the place of one that is overdue, and not its date.
  const missed = exceptions.slice(0, -1).flatMap((one) => one.suppressedUntil ?? one.dueDate ?? []);
  const before = missed.length === 0 ? '' : `, and before that ${[...new Set(missed)].join(', ')}`;
  const known = [cause, owner && `owner ${owner}`, ticket].filter(Boolean).join(', ');
  const because = known === '' ? '' : ` (recorded details: ${known})`;
  if (closing) {
    const { person, at, comment, retest = '' } = closing;
    const run = ends.find(({ statement }) => statement === retest)?.directory;
    return `marked as fixed by ${person.name} on ${at.slice(0, 10)}, because the drill recovered in the run ${run ?? `with the statement ${retest.slice(0, 12)}`}${comment ? ` (comment: “${comment}”)` : ''}${because}`;
  }
  const isOverdue = suppressedUntil && suppressedUntil < new Date(now).toISOString().slice(0, 10);
  return exception
    ? `${isOverdue ? 'overdue since' : 'open, due'} ${suppressedUntil ?? 'at no stated time'}${before}${because}`
    : 'open, and no cause has been recorded';
}
