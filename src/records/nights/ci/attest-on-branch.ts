// A person signs a statement about a run of a CI system: the ledger is on a branch, and the files of the run were downloaded from its job.
// The branch also gets what was signed and the pages that show it, since the artifacts of a job can't be changed.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { attest } from '../../evidence/attest/attest.ts';
import type { AttestRequest } from '../../evidence/attest/requirements.ts';
import { ATTESTATIONS } from '../../evidence/format/files.ts';
import { listUnshared, mergeLedger } from '../../evidence/ledger/merge.ts';
import { readUnchangedRun } from '../../evidence/sealed-run.ts';
import { usage } from '../../../support/errors.ts';
import { createPrivateFolder } from '../../../support/private-folder.ts';
import { ATTESTED, type BranchOfOrigin, readExisting } from './branch.ts';

/** Other people and runs push to the branch, too. */
const MOST_ATTEMPTS = 3;

/**
 * Does what `attest` does on top of the branch. If that can't be pushed, the run is as it was before.
 * @throws as `attest`, and DrillError `ledger-branch`
 */
export async function attestOnBranch(request: AttestRequest, where: BranchOfOrigin) {
  const { path } = await readUnchangedRun(await realpath(request.directory).catch(() => request.directory));
  await using before = await createPrivateFolder({ at: tmpdir() });
  await copyAttested(path, before.path);
  for (let attempt = 1; ; attempt++)
    try {
      return await signAndPush(request, path, where);
    } catch (error) {
      await copyAttested(before.path, path);
      if (attempt === MOST_ATTEMPTS || (error as { code?: string }).code !== 'ledger-branch') throw error;
    }
}

async function signAndPush(request: AttestRequest, run: string, where: BranchOfOrigin) {
  await using stored = await readExisting(where);
  const attested = join(stored.directory, ATTESTED, basename(run));
  await takeAttested(attested, run);
  const signed = await attest({ ...request, ledger: stored.directory });
  await copyAttested(run, attested);
  await stored.push(await stored.commit(`Sign a statement about ${basename(run)} [skip ci]`));
  // A ledger with runs of this machine stays as it is.
  if ((await listUnshared(dirname(run), stored.directory)).length === 0)
    await mergeLedger(dirname(run), stored.directory);
  return signed;
}

/**
 * Brings what others have signed about a run. @param attested its folder on the branch; it need not exist
 * @throws DrillError `usage` if this copy of the run has statements that the branch lacks
 */
export async function takeAttested(attested: string, run: string): Promise<void> {
  const isKnown = (name: string): boolean =>
    existsSync(join(attested, name)) &&
    readFileSync(join(attested, name)).equals(readFileSync(join(run, name)));
  const unknown = globSync(`${ATTESTATIONS}/*`, { cwd: run }).filter((name) => !isKnown(name));
  if (unknown.length > 0)
    throw usage(
      `the run directory ${run} has ${unknown.length === 1 ? 'an earlier sign-off that is' : 'earlier sign-offs that are'} missing from the Git branch that stores the ledger: ${unknown.join(', ')}`,
      'All sign-offs of a run must be recorded on that Git branch, but someone ran `attest` here without --ledger-branch. Download a fresh copy of the run from its CI job, and repeat your command on that copy. Ask the other person to sign again with --ledger-branch.',
    );
  if (existsSync(attested)) await copyAttested(attested, run);
}

/** Copies what `attest` writes: the statements, and the pages that show them. */
async function copyAttested(from: string, to: string): Promise<void> {
  await rm(join(to, ATTESTATIONS), { recursive: true, force: true });
  for (const name of globSync([`${ATTESTATIONS}/*`, 'index.html', '*/report.html'], { cwd: from })) {
    await mkdir(dirname(join(to, name)), { recursive: true });
    await copyFile(join(from, name), join(to, name));
  }
}
