// Finds out how a sidecar that keeps running starts its backups: from a crontab, or in a loop that sleeps.
import { posix } from 'node:path';
import { findBackupCall } from '../../../project/sidecars/backup-calls.ts';
import type { Container } from '../../../project/sidecars/container.ts';
import { PERIODIC } from '../../../project/sidecars/crontab.ts';
import { listCronCommands, listStartedCalls, startsCron } from '../../../project/sidecars/started-calls.ts';
import type { Call } from '../../../support/shell/call.ts';
import { scriptWordIn, SOURCES } from '../../../support/shell/started.ts';

export interface CronJob {
  /** Its fields in the step. They have no argument, since that may be a password. */
  readonly fields: { readonly cron: string; readonly command?: string };
  readonly calls: readonly Call[];
}

/** Returns the entries that may make the backup. @param script only those that run this one, by its path in the container */
export function findCronJobs(container: Container, script: string | undefined): CronJob[] {
  const all = listCronCommands(container)
    .map((command) => ({ ...container, command }))
    .map((one) => ({ one, calls: listStartedCalls(one, true, { asRun: true }) }))
    .filter(({ calls }) => script === undefined || calls.some(({ included }) => included === script));
  const backups = all.filter(({ one }) => findBackupCall(one, false) !== undefined);
  return (backups.length > 0 ? backups : all).map(({ one, calls }) => ({
    fields: fieldsOf(one.command, calls),
    calls,
  }));
}

function fieldsOf(command: string, calls: readonly Call[]): CronJob['fields'] {
  const directory = posix.dirname(command);
  // Debian's directories also have scripts of its own, one of which sleeps for up to half an hour.
  if (PERIODIC.test(directory))
    return { cron: directory, ...(directory.startsWith('/etc/cron.') && { command }) };
  const own = calls.filter(
    ({ within, program }) => within === undefined && !SOURCES.test(program) && program !== 'cd',
  );
  const words = [
    ...own.filter(({ included }) => included !== undefined).map(scriptWordIn),
    ...own.map((call) => scriptWordIn(call) ?? call.words[0]),
  ];
  return { cron: words.find((word) => word !== undefined && command.includes(word)) ?? 'TODO-entry' };
}

export const runsCron = (container: Container): boolean => listStartedCalls(container, true).some(startsCron);

/** The lab replaces only a `sleep` that is found on the `PATH`. */
export const sleepsInLoop = (container: Container): boolean =>
  listStartedCalls(container, true).some(({ words, isScheduled }) => words[0] === 'sleep' && isScheduled);
