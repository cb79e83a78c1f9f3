// Point 4: every file of a run is the one that was signed, none is missing, and none was added.
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { sha256 } from '../../../../support/sha256.ts';
import { verifySignature } from '../../format/bundle.ts';
import { attestationFile, isStatement, MERGED_RUNS } from '../../format/files.ts';
import { digestsOf, type StoredRun } from '../../format/run.ts';
import type { Pinned } from '../pinned.ts';
import { type Findings, NO_STATEMENT } from '../result.ts';

export function checkFiles(run: StoredRun, pinned: Pinned, findings: Findings): void {
  const { statement, attestations, files, others, path } = run;
  if (!statement) return findings.cannotShow(NO_STATEMENT);
  checkOrder(run, statement.digest, findings);
  // Point 1 reports the signature.
  const valid = attestations.filter(({ bundle }) => verifySignature(bundle, pinned.persons) !== 'invalid');
  const expected = digestsOf(statement, valid);
  for (const file of others)
    findings.fail({ where: file, what: 'not a regular file, so nobody can sign it' });
  for (const file of files.filter((name) => !isStatement(name)))
    if (expected.has(file))
      findings.compare(file, 'was changed', expected.get(file), sha256(readFileSync(join(path, file))));
    else
      findings.fail({ where: file, what: 'not listed in the statement: the file was added after the run' });
  for (const [file, digest] of expected)
    if (!files.includes(file))
      findings.fail({ where: file, what: 'is missing', expected: digest, got: 'no file' });
  findings.see(`${expected.size} files compared, not counting signature and checksum files`);
}

/** Each attestation is about the run, and follows the one before it. */
function checkOrder({ attestations }: StoredRun, run: string, findings: Findings): void {
  for (const [index, { file, role, subjects }] of attestations.entries()) {
    const name = attestationFile(index + 1, role);
    findings.compare(file, 'an attestation is missing or was renamed', basename(name), basename(file));
    findings.compare(file, 'is about another run', run, subjects.get('run'));
    findings.compare(
      file,
      'does not follow the attestation before it: one was dropped or added',
      attestations[index - 1]?.digest,
      subjects.get('previous'),
    );
  }
}

/** A merged run has the journals and logs that its parts had when they were signed. */
export function checkMergedFiles(run: StoredRun, findings: Findings): void {
  for (const part of run.merged) {
    for (const [name, digest] of part.statement?.subjects ?? []) {
      const isOfDrill = name.includes('/') && !name.startsWith(`${MERGED_RUNS}/`);
      const place = isOfDrill ? name : `${MERGED_RUNS}/${part.name}/${name}`;
      // Reports are built again for the merged run, and point 5 compares them with the journals. The lists of backups and the
      // earlier results are joined.
      if (/\.html$|(^|\/)(report|run)\.json$|^junit\.xml$|^(accounting|earlier-results)\.json$/.test(name))
        continue;
      const got = run.statement?.subjects.get(place);
      findings.compare(name, 'not the file that the merged run signed', digest, got);
    }
    checkMergedFiles(part, findings);
  }
}
