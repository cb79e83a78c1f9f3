// Removes the files of old runs. The ledger keeps what they were: each removal is an entry of it, so that an auditor sees that nothing
// was hidden. What is still needed stays, however old it is.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { readlink, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { appendEntry } from '../../evidence/ledger/append.ts';
import { payloadOf } from '../../evidence/format/bundle.ts';
import type { SigningKey } from '../../evidence/format/keys.ts';
import { ATTESTATIONS } from '../../evidence/format/files.ts';
import type { RemovedEntry } from '../../evidence/format/ledger.ts';
import { listRemovals, toRemoval } from '../../evidence/format/removal.ts';
import type { History } from '../../history/history.ts';
import { readLedger } from '../../history/ledger.ts';
import { formatAge, utcNow } from '../../../support/clock.ts';
import type { PastRun } from '../../history/past-run.ts';
import { collectDrills } from '../../history/drill-history.ts';

/**
 * Returns which runs that started more than `keepSeconds` ago can go. These stay: the last run; of each drill the last result and the last
 * recovery; a run with a finding that nothing has closed; a run that has not ended; and for each run that stays, the runs that it was
 * merged from, and those that close its findings: without them its evidence can't be verified.
 * @param now UTC
 * @returns both oldest first; `keep` has the reasons
 */
export function planRetention(history: History, keepSeconds: number, now: string) {
  const runs = history
    .runs()
    .filter(({ directory }) => existsSync(join(history.reports, directory)))
    .toArray();
  const isOld = ({ startedAt }: PastRun): boolean =>
    Date.parse(now) - Date.parse(startedAt) > keepSeconds * 1000;
  const reasons = collectReasons(history, runs);
  const keepRelated = ({ directory, attested }: PastRun): void => {
    const add = (run: PastRun, reason: string): void => {
      if (reasons.has(run.directory)) return;
      reasons.set(run.directory, `${reason} ${directory}, which stays`);
      keepRelated(run);
    };
    for (const run of runs) if (run.mergedInto === directory) add(run, 'it is part of');
    const retests = attested.includes('closed-by') ? readRetests(join(history.reports, directory)) : [];
    for (const run of runs)
      if (run.statement !== null && retests.includes(run.statement)) add(run, 'it closes a finding of');
  };
  for (const run of runs) if (!isOld(run) || reasons.has(run.directory)) keepRelated(run);
  const old = runs.filter(isOld).reverse();
  return {
    remove: old.filter(({ directory }) => !reasons.has(directory)),
    keep: old.flatMap((run) => {
      const reason = reasons.get(run.directory);
      return reason === undefined ? [] : { run, reason };
    }),
  };
}

/** Returns the digests of the statements that people linked to findings of a run. An attestation that is damaged links nothing. */
function readRetests(run: string): string[] {
  return globSync(`${ATTESTATIONS}/*`, { cwd: run }).flatMap((name) => {
    try {
      const statement = JSON.parse(payloadOf(readFileSync(join(run, name), 'utf8'))) as {
        predicate: { retest?: string | null };
      };
      return statement.predicate.retest ?? [];
    } catch {
      return [];
    }
  });
}

/** Returns why runs stay, by directory, of any age. @param runs newest first */
function collectReasons(history: History, runs: readonly PastRun[]): Map<string, string> {
  const reasons = new Map<string, string>();
  const add = (run: PastRun | undefined, reason: string): void => {
    if (run && !reasons.has(run.directory)) reasons.set(run.directory, reason);
  };
  add(runs[0], 'it is the last run');
  for (const run of runs) {
    if (run.state === 'running') add(run, 'it has not ended');
    if (run.attested.includes('exception') && !run.attested.includes('closed-by'))
      add(run, 'it has an exception that no later run closed');
  }
  const drills = collectDrills(history, 1);
  for (const { drill, recoveries, last } of drills) {
    add(recoveries[0]?.run, `it is the last recovery of ${drill}`);
    add(last?.run, `it is the last result of ${drill}`);
  }
  const since = new Map(drills.map(({ drill, recoveries: [last] }) => [drill, last?.run.startedAt ?? '']));
  for (const run of runs)
    for (const { drill, verdict } of run.drills)
      if (verdict === 'not-recovered' && run.startedAt > (since.get(drill) ?? ''))
        add(run, `${drill} failed in this run and has not recovered since`);
  return reasons;
}

/**
 * Removes the files of these runs, each after its entry is in the ledger: a crash in between leaves files, and the next call removes them.
 * A run that the ledger does not have gets no entry.
 * @param key signs the head of the ledger
 * @throws what the file system says; what is listed in the ledger so far stays there
 */
export async function removeRuns(
  reports: string,
  runs: readonly PastRun[],
  keepSeconds: number,
  key: SigningKey | undefined,
): Promise<void> {
  const latest = await readlink(join(reports, 'latest')).catch(() => undefined);
  for (const run of runs) {
    if (run.directory === latest) continue;
    if (run.id !== null && run.removed === null)
      await recordRemoval(
        reports,
        { ...run, run: run.id, reason: `older than ${formatAge(keepSeconds)}` },
        key,
      );
    await rm(join(reports, run.directory), { recursive: true, force: true });
  }
}

/** The directory in the reports with the drill files that `run <dump>` writes. */
export const DUMP_DRILLS = 'dumps';

/** Each run writes its drill file anew, and nothing reads it afterwards. @param now UTC */
export async function removeDumpDrills(reports: string, keepSeconds: number, now: string): Promise<void> {
  for (const name of globSync(`${DUMP_DRILLS}/*`, { cwd: reports })) {
    const directory = join(reports, name);
    const { mtimeMs } = await stat(directory);
    if (Date.parse(now) - mtimeMs > keepSeconds * 1000) await rm(directory, { recursive: true, force: true });
  }
}

/** Signs the removals that nobody has signed, of runs that may be gone by now. @param now UTC @returns their directories */
export async function signRemovals(
  reports: string,
  keepSeconds: number,
  now: string,
  key: SigningKey,
): Promise<string[]> {
  const { entries } = await readLedger(reports);
  const open = listRemovals(entries).filter(
    ({ isSigned, startedAt }) =>
      !isSigned && startedAt !== undefined && Date.parse(now) - Date.parse(startedAt) > keepSeconds * 1000,
  );
  for (const removal of open) await recordRemoval(reports, removal, key);
  return open.map(({ directory }) => directory);
}

/** Enters a removal into the ledger, signed if there is a key. */
export const recordRemoval = (
  reports: string,
  { run, directory, statement, reason }: Pick<RemovedEntry, 'run' | 'directory' | 'statement' | 'reason'>,
  key: SigningKey | undefined,
) => appendEntry(reports, toRemoval({ at: utcNow(), run, directory, statement, reason }, key), key);
