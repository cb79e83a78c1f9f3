// Point 10: what did not recover was found to recover later, and a person linked the two.
import { readShownNames } from '../../../older-runs/secrets.ts';
import { findLess, listFailed, listPassed } from '../../format/as-strict.ts';
import type { Attestation } from '../../format/attestation.ts';
import { verifySignature } from '../../format/bundle.ts';
import type { DrillResult } from '../../format/ledger.ts';
import { laterName } from '../../format/renames.ts';
import { closedIn, type End, endOf } from '../ledger.ts';
import { listFindings } from '../../format/findings.ts';
import type { Findings, Scene } from '../result.ts';

export function checkFindings(all: Scene, findings: Findings): void {
  const { runs, ledger } = all;
  if (!ledger) return findings.cannotShow('no ledger: later runs are unknown');
  const open = runs.flatMap((run) => {
    const end = endOf(ledger, run.name);
    return end ? listFindings(end, run).map((finding) => ({ end, ...finding })) : [];
  });
  for (const { end, result, about = [] } of open) judgeFinding(end, result, about, all, findings);
  // Of runs whose files are not here, the ledger has the verdict, and which attestations there were.
  const absent = all.whole
    ? all.absent.flatMap(({ run, findings: drills }) => drills.map((drill) => ({ run, drill })))
    : [];
  for (const { run, drill } of absent)
    if (closedIn(all, run).includes(drill))
      findings.see(
        `${run}/${drill}: marked as fixed according to the ledger; the files of the run are not here`,
      );
    else
      findings.cannotShow(
        `${run}/${drill}: did not recover. The files of the run are not here, and no one linked a later run`,
      );
  for (const { name, statement } of runs)
    if (!endOf(ledger, name) && statement?.predicate.results.verdict !== 'recovered')
      findings.cannotShow(`${name}: the ledger has no result of this run, so its findings are not known`);
  if (runs.length + ledger.ends.length === 0) findings.cannotShow('no run has a result');
  if (open.length + absent.length === 0 && findings.isClear())
    findings.see('no drill has the verdict "not recovered"');
}

/** @param about what people signed about the finding */
function judgeFinding(
  end: End,
  result: DrillResult,
  about: readonly Attestation[],
  all: Scene,
  findings: Findings,
): void {
  const { ledger, pinned } = all;
  const where = `${end.directory}/${result.drill}`;
  const closing = about.findLast(({ role }) => role === 'closed-by');
  const exception = about.findLast(({ role }) => role === 'exception');
  const decision = closing ?? exception;
  if (decision && !pinned.people?.approvers?.some(({ key }) => key === decision.bundle.keyId))
    findings.cannotShow(`${where}: nothing shows that ${decision.person.name} is an approver: see point 11`);
  if (closing) return judgeClosing(end, result, closing, all, findings);
  // An exception consists of nothing but its signature, whereas a closing has the later run to show.
  if (exception && verifySignature(exception.bundle, pinned.persons) !== 'valid')
    findings.cannotShow(`${where}: the signature of its exception was not verified: see point 1`);
  const due = exception?.suppressedUntil ?? exception?.dueDate;
  if (due && due >= new Date(pinned.now).toISOString().slice(0, 10))
    return findings.see(`${where}: open, due ${due}`);
  const later = ledger?.ends.find(
    ({ entry, drills, startedAt }) =>
      entry > end.entry &&
      drills.some(
        (other) =>
          other.drill === laterName(ledger.renames, result.drill, end.startedAt, startedAt) &&
          other.verdict === 'recovered' &&
          !findLess(other, result),
      ),
  );
  const command = `swarm-drill attest <failed run> --as closed-by --finding ${result.drill} --retest <recovered run>`;
  const advice = later
    ? `The drill recovered in the later run ${later.directory}. To mark it as fixed, run \`${command}\`.`
    : `Fix the cause, and run the drill until it recovers. Then mark it as fixed with \`${command}\`.`;
  findings.fail({
    where,
    what: due
      ? `the finding has been overdue since ${due}`
      : 'the drill failed, and nobody has marked it as fixed',
    expected: 'a signed statement that it is fixed',
    got: exception ? 'an exception' : 'no such statement',
    advice,
  });
}

function judgeClosing(
  end: End,
  finding: DrillResult,
  { file, bundle, person, retest: digest }: Attestation,
  { find, ledger, pinned, isSound }: Scene,
  findings: Findings,
): void {
  const { drill } = finding;
  const where = `${end.directory}/${file}`;
  const retest = ledger?.ends.find(({ statement }) => statement === digest);
  const fail = (what: string, got: string): void =>
    findings.fail({ where, what, expected: `a later, verified run in which ${drill} recovered`, got });
  if (verifySignature(bundle, pinned.persons) === 'invalid')
    return fail('the signature of the person who closed the finding is not valid', person.name);
  if (!retest) return fail('the run that closes the finding is not in the ledger', digest ?? 'none named');
  const name = retest.directory;
  if (retest.entry <= end.entry) return fail('the run that closes the finding is not later', name);
  const later = laterName(ledger?.renames ?? [], drill, end.startedAt, retest.startedAt);
  const result = retest.drills.find((other) => other.drill === later);
  if (result?.verdict !== 'recovered')
    return fail(
      'the finding was closed by a run that did not recover',
      `${name}: ${result?.verdict ?? 'did not run it'}`,
    );
  const checksIn = (run: string, called: string) =>
    find(run)?.statement?.predicate.results.drills.find((other) => other.drill === called)?.checks;
  const made = checksIn(name, later);
  const less = findLess(
    // Without its files, the ledger has only what it was expected to show.
    { ...result, expected: made ? listPassed(made) : result.expected },
    { ...finding, expected: listFailed(checksIn(end.directory, drill)) },
  );
  if (less) {
    const shownIn = (run: string, text: string): string => {
      const { path } = find(run) ?? {};
      return path === undefined ? text : readShownNames(path)(text);
    };
    return fail(
      `the finding was closed by a run that was less strict than the failed one (${shownIn(end.directory, less.finding)})`,
      `${name}: ${shownIn(name, less.retest)}`,
    );
  }
  const retested = find(name);
  if (!retested)
    return findings.cannotShow(`${where}: the files of ${name} are gone: only the ledger has its result`);
  // A merged run is newer than its drills.
  const { startedAt } =
    retested.statement?.predicate.results.drills.find((other) => other.drill === later) ?? {};
  if (startedAt !== undefined && Date.parse(startedAt) < Date.parse(end.endedAt))
    return fail('the run that closes the finding is not later', `${name}: started at ${startedAt}`);
  if (retested.statement?.digest !== digest || !isSound(retested))
    return fail('the run that closes the finding fails verification itself', name);
  findings.see(`${end.directory}/${drill}: fixed, because it recovered in the run ${name}`);
}
