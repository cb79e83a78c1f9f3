// Runs an entry of a sidecar's crontab now, as its cron daemon would at night.
import { posix } from 'node:path';
import type { ServiceTask } from '../../../../lab/containers/task.ts';
import { execInContainer } from '../../../../lab/engine/process.ts';
import { PERIODIC } from '../../../../project/sidecars/crontab.ts';
import { minutes } from '../../../../support/clock.ts';
import { type DrillError, finding, usage } from '../../../../support/errors.ts';
import { waitUntil } from '../../../../support/poll.ts';
import { commandLine } from '../../../../support/program/shell.ts';
import { asSettings, RUN_LINE, typedCommand } from '../../../../support/program/typed-command.ts';
import type { Session } from '../../../deploy/session.ts';
import type { JobOutput } from '../output.ts';
import { followLog, runInTask } from '../tasks.ts';
import { type CronEntry, hasPlainName, listCrontabs, listEntries } from './entries.ts';
import { readScheduler, type RunAs, type Scheduler } from './read-scheduler.ts';

export interface CronStep {
  /** A part of the entry's command. */
  readonly cron: string;
  /** Runs in place of that command. */
  readonly command?: string | readonly string[] | undefined;
}

/** @throws DrillError `backup-job-failed` and `backup-job-not-scheduled`, findings; `usage` if the step names no entry, or several */
export async function runCronEntry(
  { reach }: Session,
  task: ServiceTask,
  { cron, command }: CronStep,
  output: JobOutput,
): Promise<void> {
  const scheduler = await awaitScheduler(task);
  const entry = selectEntry(scheduler, cron);
  const line = typeof command === 'object' ? commandLine(command) : (command ?? entry.command);
  if (scheduler.kind === 'cron' && PERIODIC.test(posix.dirname(line)) && !hasPlainName(line))
    throw notScheduled(line, 'run-parts ignores a file with a dot or another special character in its name');
  const { Config } = await task.node.engine.containers.inspect(task.id);
  // A name without a value removes a variable of the container.
  const names = ['HOSTNAME', ...(Config.Env ?? []).map((setting) => setting.replace(/=.*/s, ''))];
  const variables = { ...reach?.env, ...entry.environment, ...typedCommand(line).env };
  const env = [...names.filter((name) => !Object.hasOwn(variables, name)), ...asSettings(variables)];
  // As with cron, a home directory that does not exist is no error.
  const argv = [entry.shell, '-c', `cd "$1" 2>/dev/null; shift; ${RUN_LINE}`, entry.shell, entry.directory];
  const readRest = await followOutput(task, line);
  await runInTask(task, argv, { user: entry.user, env, input: entry.input, readRest }, output);
}

/** An entry sends its errors to the log of the container, or to a file. @returns what reads those of this run */
async function followOutput(task: ServiceTask, line: string): Promise<(exitCode: number) => Promise<string>> {
  const log = await followLog(task);
  const [, operator, file] =
    /([&2]>>?|>>?(?=\s*\S+\s+2>&1))\s*(\/(?!dev\/|proc\/)[\w./-]+)(?:\s|$)/.exec(line) ?? [];
  if (file === undefined) return () => log.read();
  // A link to the container's output would never end.
  const inFile = (script: string, ...args: string[]): Promise<string> =>
    execInContainer(task.node.engine, task.id, ['sh', '-c', `[ -f "$0" ] && ${script}`, file, ...args], {
      user: '0',
    }).catch(() => '');
  const before = operator?.endsWith('>>') ? Number(await inFile('wc -c <"$0"')) : 0;
  // After `pg_dump >all.sql 2>&1`, the file is the dump.
  const isLog = (operator !== '>' && operator !== '&>') || /\blogs?\b/.test(file);
  return async (exitCode) =>
    ((isLog || exitCode !== 0) && (await inFile('tail -c "+$1" "$0" | tail -n 200', String(before + 1)))) ||
    log.read();
}

/** An entrypoint may install packages before it starts cron. */
async function awaitScheduler({ node, id, service }: ServiceTask): Promise<Scheduler> {
  const run: RunAs = (user, script, ...args) =>
    execInContainer(node.engine, id, ['sh', '-c', script, 'sh', ...args], { user });
  return waitUntil(
    `a cron daemon in ${service}`,
    async () => {
      const scheduler = await readScheduler(run);
      return scheduler ? { done: scheduler } : { notYet: 'none of cron, crond and supercronic runs there' };
    },
    { limit: minutes(1) },
  );
}

/** @throws as `runCronEntry` */
export function selectEntry(scheduler: Scheduler, part: string): CronEntry {
  const crontabs = listCrontabs(scheduler);
  const entries = crontabs
    .filter(({ ignored }) => ignored === undefined)
    .flatMap((one) => listEntries(scheduler, one))
    .filter(({ line }) => line.includes(part));
  const exact = entries.find(({ command }) => command.trim() === part);
  if (exact) return exact;
  // Many images install one file both in /etc/cron.d and with `crontab`.
  const [first] = entries;
  if (first && entries.some(({ line }) => line !== first.line))
    throw usage(
      `backup.cron: several entries of the crontab contain ${part}`,
      'Set `backup.cron` in the drill file to a part that only one of them has. To run several, write a step for each.',
    );
  if (first) return first;
  const isActive = (line: string): boolean => line.includes(part) && !/^\s*#/.test(line);
  const unread = crontabs.find(({ text }) => text.split('\n').some(isActive));
  if (!unread)
    throw usage(
      `backup.cron: no crontab of the running container has an entry that contains ${part}`,
      "Set `backup.cron` in the drill file to a part of the entry's command, such as the path of its script.",
    );
  throw notScheduled(
    unread.path,
    unread.ignored ?? 'the entry lacks its schedule, or a user that the container has',
  );
}

const notScheduled = (path: string, reason: string): DrillError =>
  finding(`cron never starts the backup job in ${path}: ${reason}`, {
    code: 'backup-job-not-scheduled',
    hint: 'Correct that, and check that production has recent backups.',
  });
