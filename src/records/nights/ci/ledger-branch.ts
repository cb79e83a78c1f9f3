// Keeps the ledger on a branch of the project's repository, for CI systems whose machines are thrown away after a night. A push is
// never forced: if another machine has written the branch since it was fetched, the server refuses it, and this machine's entries are
// appended after those of the other.
import { existsSync, readFileSync } from 'node:fs';
import { copyFile, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PARTS, readTurns, rememberTurns } from '../../../pipeline/verify/trends/parts/memory.ts';
import { readContents, rememberContents } from '../../../pipeline/verify/trends/remembered.ts';
import { mergeLedger } from '../../evidence/ledger/merge.ts';
import type { SigningKey } from '../../evidence/format/keys.ts';
import { describeError, DrillError, labFailure, reasonOf } from '../../../support/errors.ts';
import type { RunObserver } from '../observer.ts';
import { type BranchOfOrigin, memoriesIn, filesIn, readBranch } from './branch.ts';
import {
  MANIFEST_NODES,
  readManifestNodes,
  rememberManifestNodes,
} from '../../../pipeline/verify/trends/manifest-nodes.ts';

/** While no other machine writes the branch. */
const MOST_PUSHES = 3;

export interface LedgerBranch extends BranchOfOrigin {
  /** The directory of all runs, with the ledger. */
  readonly reports: string;
  /** Signs the head of the ledger when entries of several machines come together. */
  readonly key?: SigningKey | undefined;
}

/**
 * Brings the ledger from its branch, and pushes the start and the end of a run. What can't be pushed is a warning: the next run pushes it.
 * @throws as `fetchLedger`
 */
export async function keepOnBranch(where: LedgerBranch, print: (text: string) => void): Promise<RunObserver> {
  // CI systems start nothing for a commit with these words.
  const push = (what: string): Promise<void> =>
    pushLedger(where, `${what} [skip ci]`).catch((error: unknown) =>
      print(`warning: ${describeError(error)}`),
    );
  // What the branch lacks comes first: the plan of this run names the entries before it, which must never move.
  if (await fetchLedger(where)) await push('Add earlier runs');
  const end = (): Promise<void> => push('End a run');
  return { begins: () => push('Start a run'), ended: end, failed: end };
}

/**
 * Takes over what the branch has and this machine does not. A branch that does not exist yet is an empty ledger.
 * @returns whether this machine has entries that the branch does not have
 * @throws DrillError `ledger-branch` if it can't be fetched; `ledger-fork` if the branch or the local ledger was changed
 */
export async function fetchLedger(where: LedgerBranch): Promise<boolean> {
  await using stored = await readBranch(where);
  return await merge(where, stored);
}

/** Takes over only what the backups contained, and leaves the ledger of this machine as it is. @throws DrillError `ledger-branch` */
export async function fetchContents(where: LedgerBranch): Promise<void> {
  await using stored = await readBranch(where);
  await mergeContents(where.reports, stored.directory, { keepsOwn: false });
}

/**
 * Adds a commit with what only this machine has to the branch, after what other machines have pushed since.
 * @param message subject of the commit
 * @throws DrillError as `fetchLedger`, and `ledger-branch` if it can't be pushed
 */
export async function pushLedger(where: LedgerBranch, message: string): Promise<void> {
  let before: string | undefined;
  for (let attempt = 1; ; attempt++) {
    await using stored = await readBranch(where);
    if (!(await merge(where, stored))) return;
    // Another machine was faster: that is no failure, however often it happens.
    if (attempt > 1 && stored.parent !== before) attempt = 1;
    before = stored.parent;
    for (const name of filesIn(where.reports)) {
      await mkdir(dirname(join(stored.directory, name)), { recursive: true });
      await copyFile(join(where.reports, name), join(stored.directory, name));
    }
    const commit = await stored.commit(message);
    try {
      await stored.push(commit);
      return;
    } catch (error) {
      if (attempt === MOST_PUSHES) throw error;
    }
  }
}

/** @returns whether this machine has something that the branch does not have */
async function merge(where: LedgerBranch, { directory }: { readonly directory: string }): Promise<boolean> {
  const hasEntries = await mergeEntries(where, directory);
  // A run that the branch does not have yet may have counted a backup again.
  return (await mergeContents(where.reports, directory, { keepsOwn: hasEntries })) || hasEntries;
}

async function mergeContents(
  reports: string,
  directory: string,
  options: { readonly keepsOwn: boolean },
): Promise<boolean> {
  for (const name of memoriesIn(directory))
    if (dirname(name) === PARTS)
      await rememberTurns(join(reports, name), await readTurns(join(directory, name)));
    else if (dirname(name) === MANIFEST_NODES)
      await rememberManifestNodes(join(reports, name), await readManifestNodes(join(directory, name)));
    else await rememberContents(join(reports, name), await readContents(join(directory, name)), options);
  const isStored = (name: string): boolean =>
    existsSync(join(directory, name)) &&
    readFileSync(join(directory, name)).equals(readFileSync(join(reports, name)));
  return !memoriesIn(reports).every(isStored);
}

/** `mergeLedger` reports a changed shared ledger as a finding, and an unreadable entry of this machine without that blame. */
function howToRepair({ code, blame }: DrillError): string {
  if (code !== 'ledger-changed')
    return code === 'damaged-file'
      ? 'The file ledger.sigstore.json on the branch is damaged. Find the commit that damaged the file with `git log`, revert that commit, push the branch, and try again.'
      : 'One of the two ledgers may be damaged. Save a copy of both ledgers. Then replace ledger.jsonl and ledger.sigstore.json of the damaged ledger with the intact files, and try again.';
  return blame === 'finding'
    ? 'The ledger on the branch was modified or damaged. Find the commit that did this with `git log`, revert it, and try again.'
    : 'The local ledger is damaged. Copy it to a safe place, to investigate later. Then replace ledger.jsonl and ledger.sigstore.json with the files from the branch, and try again.';
}

const mergeEntries = ({ reports, branch, key }: LedgerBranch, directory: string): Promise<boolean> =>
  mergeLedger(reports, directory, key).catch((error: unknown) => {
    if (!(error instanceof DrillError)) throw error;
    throw labFailure(
      `the local ledger in ${reports} and the ledger on the branch ${branch} can't be merged: ${reasonOf(error).replaceAll(`${directory}/`, `${branch}:`)}`,
      {
        code: 'ledger-fork',
        hint: howToRepair(error),
      },
    );
  });
