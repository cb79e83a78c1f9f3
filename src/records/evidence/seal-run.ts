// The end of a run's evidence: a statement about every file of the run, signed if there is a key, and an entry in the ledger.
import { readFileSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { digestOfContents } from '../../pipeline/verify/trends/remembered.ts';
import type { Run } from '../../pipeline/report/schema.ts';
import { sha256 } from '../../support/sha256.ts';
import { writeAtomically } from '../../support/write-file.ts';
import { digestOfLists } from './digest-of-lists.ts';
import { IN_TOTO, renderBundle, signPayload } from './format/bundle.ts';
import { toDrillResults } from './format/drill-results.ts';
import {
  ARTIFACT,
  BUNDLE_FILE,
  isStatement,
  PLAN_FILE,
  STATEMENT_FILE,
  TEST_RESULT_FILE,
} from './format/files.ts';
import { EVIDENCE, type EvidencePredicate, TEST_RESULT } from './format/predicate.ts';
import { listFiles } from './format/run.ts';
import { type Subject, writeStatement } from './format/statement.ts';
import { tryAppend } from './ledger/append.ts';
import { buildPredicate, type SealRequest } from './statement/build.ts';
import { toTestResult } from './statement/results.ts';
import { tryStamp } from './time-stamp.ts';

/** @throws what the file system says if the statement can't be written; what else fails becomes a warning */
export async function sealRun(request: SealRequest) {
  const { run, key } = request;
  const directory = await realpath(request.directory);
  const warnings: string[] = [];
  const predicate = await buildPredicate({ ...request, directory });
  const subjects = [...hashFiles(directory), ...listArtifacts(run)];
  const { payload, digest } = writeStatement(EVIDENCE, subjects, predicate);
  if (key) {
    const signed = signPayload(payload, IN_TOTO, key);
    // A token over the signature: the statement, and all that it lists, existed when it was made.
    const { token, warnings: missing } = await tryStamp(
      request.authority,
      signed.signature,
      'the signature of this run',
    );
    warnings.push(...missing);
    await writeAtomically(join(directory, BUNDLE_FILE), renderBundle({ ...signed, token }));
    const plan = subjects.find(({ name }) => name === PLAN_FILE);
    const result = writeStatement(TEST_RESULT, subjects, toTestResult(run, plan));
    await writeAtomically(
      join(directory, TEST_RESULT_FILE),
      renderBundle(signPayload(result.payload, IN_TOTO, key)),
    );
  } else await writeAtomically(join(directory, STATEMENT_FILE), payload);
  const missing =
    request.ledger === false ? undefined : await appendEnd(request, directory, predicate, digest);
  return {
    /** SHA-256 of the statement's payload. */
    digest,
    /** False if the ledger could not be written. */
    inLedger: missing?.length === 0,
    warnings: [...warnings, ...(missing ?? [])],
  };
}

/** Returns the files of a run, by path relative to it, that its statement has to list. */
export const hashFiles = (directory: string): Subject[] =>
  listFiles(directory)
    .files.filter((name) => !isStatement(name))
    .map((name) => ({ name, digest: { sha256: sha256(readFileSync(join(directory, name))) } }));

/** Returns the artifacts in the vault. An artifact that a drill wrote several times is listed once for each content. */
function listArtifacts(run: Run): Subject[] {
  const all = run.drills.flatMap(({ name: drill, artifacts }) =>
    artifacts.map(({ name, sha256: hash }) => ({
      name: `${ARTIFACT}${drill}/${name}`,
      digest: { sha256: hash },
    })),
  );
  return [...new Map(all.map((one) => [`${one.name} ${one.digest.sha256}`, one])).values()];
}

/** @returns as `tryAppend` */
async function appendEnd(
  { run, key, late }: SealRequest,
  directory: string,
  { identity, plan: { merged } }: EvidencePredicate,
  statement: string,
): Promise<readonly string[]> {
  const digests = run.drills.map(async ({ name }) => [
    name,
    await digestOfContents(dirname(directory), name),
  ]);
  const contents = Object.fromEntries(
    (await Promise.all(digests)).filter(([, digest]) => digest !== undefined),
  ) as Record<string, string>;
  // Of the run, and of its identity, the ledger keeps the fields that an entry has.
  const outcome = {
    ...run,
    ...identity,
    directory: basename(directory),
    statement,
    key: key?.id ?? null,
    drills: toDrillResults(run),
    ...(Object.keys(contents).length > 0 && { contents }),
    lists: await digestOfLists(dirname(directory), run.drills),
    ...(late !== undefined && { late }),
  };
  return tryAppend(
    dirname(directory),
    merged
      ? { event: 'merge', ...outcome, of: merged.map((one) => one.directory), onlyHarmless: true }
      : { event: 'end', ...outcome },
    key,
  );
}
