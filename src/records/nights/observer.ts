// What happens around the drills of a run: evidence, history, the summary, the ledger's branch, messages. The runner tells each of them of the
// events below, in the order of one list, and knows no more about them. What fails in one is printed, and changes no verdict.
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Run } from '../../pipeline/report/schema.ts';
import { BUNDLE_FILE, PLAN_FILE, STATEMENT_FILE } from '../evidence/format/files.ts';

/** Of one run. A run that is killed tells no one: its start is in the ledger, and the next run finds that. */
export interface RunObserver {
  /** The run has its directory, and no drill has started. */
  begins?(): Promise<void>;
  /** Every drill has a result. @param error why the run ended before its drills did, e.g. without a lab */
  ended?(report: Run, error?: unknown): Promise<void>;
  /** There is no result: the request was wrong, or there is no room for a journal. */
  failed?(error: unknown, exitCode: number): Promise<void>;
  /** Whether a run whose drills recovered fails all the same. Asked when it has ended. */
  fails?(report: Run): boolean;
}

/** Whether the page of a run is there: it is not if the disk was full. */
export const hasPage = (directory: string): boolean => existsSync(join(directory, 'index.html'));

/** Whether a run has its plan and its statement, signed or not. */
export function hasCompleteEvidence(directory: string): boolean {
  const has = (file: string): boolean =>
    statSync(join(directory, file), { throwIfNoEntry: false })?.isFile() ?? false;
  return has(PLAN_FILE) && (has(BUNDLE_FILE) || has(STATEMENT_FILE));
}
