// Tells whether the calls that a container starts make or prune backups.
import { posix } from 'node:path';
import { programsOfAll } from '../../databases/all.ts';
import type { Call } from '../../support/shell/call.ts';
import { BACKUP_TOOLS } from '../compose/roles.ts';
import { isWithin } from '../mounts/project.ts';
import type { Container } from './container.ts';
import { listStartedCalls, type StartedCall } from './started-calls.ts';

/** A server that archives its own log runs the last three, too, but with other verbs. */
const TOOL = new RegExp(
  String.raw`^(?:${BACKUP_TOOLS}|autorestic|resticprofile|(?:pgbackrest|wal-g|barman)\b.* (?:backup|backup-push|expire|delete))(?: |$)`,
);
/** What a project uses a backup tool for without changing a backup. */
const ONLY_READS =
  /^\S+ (?:.* )?(?:--version|--help)$|^\S+ (?:version|restore|extract|snapshots|list|ls|mount)\b/;
const SERVER = new RegExp(programsOfAll('servers'));

const lineOf = ({ program, words }: Call): string => [program, ...words.slice(1)].join(' ');

/**
 * Returns the first call of a backup job, as a clause: `runs pg_dump in /run.sh`.
 * @param isServing whether something else shows that it is an application. Its start script may then copy files, or have a branch for
 * backups, and that is no job
 */
export function findBackupCall(container: Container, isServing: boolean): string | undefined {
  const calls = listStartedCalls(container, isServing);
  // A replica copies its primary when it starts.
  const isServer = calls.some(({ program }) => SERVER.test(program));
  const isApplication = isServing || isServer;
  const last = calls.findLast(({ program }) => !/^(?:sleep|echo|exit|)$/.test(program));
  const readsMount = (call: StartedCall): boolean =>
    sourcesOf(call).some((word) =>
      word.includes('$')
        ? call.isScheduled
        : container.mounts.some((mount) => overlaps(posix.resolve(call.folder, word), mount)),
    );
  const found =
    calls.find(
      (call) => isTool(call) && (call.isScheduled || !isApplication || !(call.isConditional || isServer)),
    ) ??
    calls.find((call) => archives(call, calls) && (call.isScheduled || !isApplication) && readsMount(call)) ??
    calls.find(
      (call) =>
        !isApplication &&
        ((call.isScheduled && call.program === 'cp') ||
          ((call.isScheduled || call === last) && prunes(call))) &&
        readsMount(call),
    );
  if (!found) return undefined;
  const what = prunes(found) ? 'deletes old files' : `runs ${found.program}`;
  return found.within === undefined ? what : `${what} in ${found.within}`;
}

const isTool = (call: Call): boolean => TOOL.test(lineOf(call)) && !ONLY_READS.test(lineOf(call));

/** Whether it packs files, or mirrors them. */
function archives(call: Call, all: readonly Call[]): boolean {
  const { program, words } = call;
  if (program !== 'tar')
    return /^(?:zip|7z[az]?|rsync|scp|s3cmd|aws .*s3|mc mirror|sqlite3 .*(?:\.backup|\.dump|vacuum into))(?: |$)/i.test(
      lineOf(call),
    );
  const creates = words.some(
    (word, at) => (at === 1 ? /^-?[a-zA-Z]*c/ : /^-[a-zA-Z]*c/).test(word) || word === '--create',
  );
  // `tar c | tar x` is a plain copy.
  return creates && !all.some((other) => other.program === 'tar' && other.pipedFrom?.words === words);
}

const prunes = ({ program, words }: Call): boolean =>
  program === 'find' &&
  words.some((word) => /^-[acm](?:time|min)$/.test(word)) &&
  words.some((word) => word === '-delete' || word === 'rm');

/** Returns the operands, without the destination of a copy. */
function sourcesOf({ program, words }: Call): string[] {
  const operands = words
    .slice(1)
    .flatMap((word) => /^--directory=(.*)/.exec(word)?.[1] ?? (word.startsWith('-') ? [] : word));
  return /^(?:tar|zip|7z[az]?|find)$/.test(program) ? operands : operands.slice(0, -1);
}

const overlaps = (path: string, mount: string): boolean =>
  isWithin(path, mount) || (path !== '/' && isWithin(mount, path));
