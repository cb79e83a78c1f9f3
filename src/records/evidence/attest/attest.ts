// Adds what a person states to a sealed run, renders the pages that show it, and enters it into the ledger.
import { mkdir, realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { utcNow } from '../../../support/clock.ts';
import { sha256 } from '../../../support/sha256.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { type Approval, AttestationPredicate } from '../../../model/approval.ts';
import { renderIndex, renderReport } from '../../../pipeline/report/html.ts';
import { readRunContext } from '../../../pipeline/report/write.ts';
import { readLedger } from '../../history/ledger.ts';
import { ATTESTATION } from '../format/attestation.ts';
import { IN_TOTO, renderBundle, signPayload } from '../format/bundle.ts';
import { attestationFile, ATTESTATIONS, FILES_HERE } from '../format/files.ts';
import type { NewEntry } from '../format/ledger.ts';
import { writeStatement } from '../format/statement.ts';
import { appendEntry, tryAppend } from '../ledger/append.ts';
import { requireSignedEntries } from '../ledger/signed-head.ts';
import { readShownReport, readUnchangedRun, type SealedRun } from '../sealed-run.ts';
import { describeOutsideTime } from '../time-stamp.ts';
import { type AttestRequest, requireAllowed, requireRetest, warnOfPast } from './requirements.ts';

/**
 * @throws DrillError `usage` if the person may not state this, or something is missing; a finding if the run was changed since it was
 * sealed, the ledger lost signed entries, or the run that should close the finding did not recover
 * @returns the file of the attestation, relative to the run, and warnings
 */
export async function attest(request: AttestRequest) {
  const { directory: path, ledger, name, key, retest, allowed: _, ...stated } = request;
  // A link such as reports/latest is not the run's name.
  const directory = await realpath(path).catch(() => resolve(path));
  const sealed = await readUnchangedRun(directory, ledger);
  requireAllowed(request, sealed);
  await requireSignedEntries(ledger ?? dirname(directory));
  // Checked before it is signed: an attestation that can't be read would block every later one.
  const predicate = AttestationPredicate.parse({
    ...stated,
    person: { name, key: key.id },
    at: utcNow(),
    ...(retest !== undefined && {
      retest: requireRetest(await readUnchangedRun(retest, ledger), stated.finding ?? '', sealed),
    }),
  });
  const { statement, attestations } = sealed;
  const pages = renderPages(sealed, [...attestations, predicate]);
  const previous = attestations.at(-1);
  const written = writeStatement(
    ATTESTATION,
    [
      { name: 'run', digest: { sha256: statement.digest } },
      ...(previous ? [{ name: 'previous', digest: { sha256: previous.digest } }] : []),
      ...[...pages].map(([file, html]) => ({ name: file, digest: { sha256: sha256(html) } })),
    ],
    predicate,
  );
  const file = attestationFile(attestations.length + 1, predicate.role);
  await mkdir(join(directory, ATTESTATIONS), { recursive: true });
  await writeAtomically(join(directory, file), renderBundle(signPayload(written.payload, IN_TOTO, key)));
  for (const [page, html] of pages) await writeAtomically(join(directory, page), html);
  // The head of the ledger is the runner's to sign: the next run does.
  const entry: NewEntry = {
    event: 'attest',
    run: statement.predicate.identity.run,
    directory: basename(directory),
    role: predicate.role,
    statement: written.digest,
    of: statement.digest,
    key: key.id,
    ...(stated.finding !== undefined && { finding: stated.finding }),
  };
  if (ledger !== undefined) await appendEntry(ledger, entry);
  const warnings =
    ledger === undefined
      ? [...(await warnOfBranch(directory, entry.run)), ...(await tryAppend(dirname(directory), entry))]
      : [];
  return { file, warnings: [...warnOfPast(request, predicate.at.slice(0, 10)), ...warnings] };
}

/** Returns a warning if the ledger next to the run is only a copy: the next run and `verify` look at the one on the branch. */
async function warnOfBranch(directory: string, run: string): Promise<string[]> {
  const { entries } = await readLedger(dirname(directory));
  const start = entries.find((entry) => entry.event === 'start' && entry.run === run);
  if (!start || !('files' in start) || (start.files ?? FILES_HERE) === FILES_HERE) return [];
  return [
    'your signature was added to your copy of the ledger, but not to the original on its Git branch. The two now differ, so `verify` will fail\n' +
      'what to do: Discard this copy of the reports, and download them from CI again. Then repeat this command on the new copy, and add `--ledger-branch <branch of the ledger>`.',
  ];
}

/** Renders the pages that show what people signed, by their path relative to the run. @param attestations of the run, oldest first */
function renderPages(
  sealed: SealedRun,
  attestations: readonly AttestationPredicate[],
): ReadonlyMap<string, string> {
  const { path, statement, ends } = sealed;
  const run = readShownReport(sealed);
  const { people, integrity } = statement.predicate;
  const nameOf = (digest: string | undefined): string | undefined =>
    ends.find((entry) => entry.statement === digest)?.directory;
  // The newest approval and the newest review count.
  const newest = (role: string) => attestations.findLast((one) => one.role === role);
  const about = attestations.filter(({ finding }) => finding !== undefined);
  const approval: Approval = {
    signed: statement.bundle && {
      keyId: statement.bundle.keyId,
      ...(people.operator && { keyName: people.operator.name }),
    },
    time: describeOutsideTime(integrity.outsideTime.plan),
    approver: newest('approver'),
    reviewer: newest('reviewer'),
    // For each finding, its newest exception and the run that closes it.
    exceptions: [...Map.groupBy(about, ({ finding }) => finding).values()].flatMap((all) => {
      const closing = all.findLast(({ role }) => role === 'closed-by');
      const exception = all.findLast(({ role }) => role === 'exception') ?? closing;
      const retest = closing?.retest;
      return exception ? { ...exception, retest, closedIn: nameOf(retest) } : [];
    }),
    inLedger: nameOf(statement.digest) !== undefined,
  };
  const name = basename(path);
  const pages = [
    ['index.html', renderIndex(run, name, readRunContext(path, approval))] as const,
    ...run.drills.map(
      (report) => [`${report.name}/report.html`, renderReport(report, approval, name)] as const,
    ),
  ];
  return new Map(pages.filter(([page]) => statement.subjects.has(page)));
}
