// Point 12: a backup that the auditor has is the one that the run restored from.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { ARTIFACT } from '../../format/files.ts';
import { problemOf } from '../../format/json.ts';
import { count } from '../../../../support/count.ts';
import type { Pinned } from '../pinned.ts';
import type { Reports } from '../reports.ts';
import type { Findings } from '../result.ts';

export async function checkArtifacts(
  { runs }: Reports,
  { artifacts }: Pinned,
  findings: Findings,
): Promise<void> {
  const known = new Map(
    runs.flatMap(({ name: run, statement }) =>
      (statement?.artifacts ?? []).map(
        ({ name, digest }) => [digest, `${run}: ${name.slice(ARTIFACT.length)}`] as const,
      ),
    ),
  );
  if (artifacts.length === 0)
    return findings.skip(
      known.size > 0
        ? `no copy was passed with --artifact; the evidence has the checksums of ${count(known.size, 'backup file')}`
        : 'the evidence has no checksums of backup files',
    );
  for (const file of artifacts) {
    const hash = createHash('sha256');
    try {
      for await (const part of createReadStream(file)) hash.update(part as Buffer);
    } catch (error) {
      findings.fail(problemOf(file, error));
      continue;
    }
    const digest = hash.digest('hex');
    const name = known.get(digest);
    if (name === undefined)
      findings.fail({
        where: file,
        what: 'no run restored from this file',
        expected: `one of ${known.size} artifacts`,
        got: digest,
      });
    else findings.see(`${file} is ${name}`);
  }
}
