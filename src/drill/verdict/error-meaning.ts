// Classifies a single error: as a failure of the lab, or as a rejection of the restored data.
import { DrillError } from '../../support/errors.ts';
import { lastLine } from '../../support/program/command-reason.ts';
import { isOfMachine } from '../../support/program/machine-failure.ts';

/**
 * After the disaster, these errors are the lab's fault. During the backup, the vault represents the user's
 * own storage.
 */
const VAULT_ERRORS = /^vault-(?:full|unavailable|unreachable)$/;

/** Whether the error comes from a lack of disk space or memory, or from a connection inside the lab. */
export function isOfLab(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (isOfMachine(error.message)) return true;
  return (
    error instanceof DrillError &&
    (VAULT_ERRORS.test(error.code) || isOfMachine(lastLine(error.output ?? '') ?? ''))
  );
}

/** Whether one of this process's own connections broke. Child processes report theirs in their output instead. */
export const isBrokenConnection = (error: unknown): boolean =>
  /^(?:EPIPE|ECONN\w+|ETIMEDOUT|EHOSTUNREACH)$/.test(
    String((error as NodeJS.ErrnoException | undefined)?.code),
  );

/** Whether the restored or surviving swarm rejects changes, because it has no quorum or is locked. */
const hasNoLeader = (error: unknown): boolean =>
  error instanceof Error && /swarm does not have a leader|needs to be unlocked/.test(error.message);

/** SQLSTATE classes that say nothing about the data: connection, resources, operator intervention and system errors. */
const UNRELATED_TO_DATA = /^(?:08|53|57|58)/;

/** Whether a database server refused a statement of the drill's own client: `pg` has the state as `code`, `mysql2` as `sqlState`. */
function isRefusedStatement(error: unknown): boolean {
  const { severity, code, sqlState = severity && code } = (error ?? {}) as Partial<Record<string, unknown>>;
  return typeof sqlState === 'string' && /^[0-9A-Z]{5}$/.test(sqlState) && !UNRELATED_TO_DATA.test(sqlState);
}

/** Whether a program, a server or the swarm rejected the restored data. */
export const refusesData = (error: unknown): boolean =>
  (error instanceof DrillError && error.refused) || isRefusedStatement(error) || hasNoLeader(error);
