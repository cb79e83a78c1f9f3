// Observes what the backup job does to a database server. During the job, a witness file is in the server's data
// directory: if a restore has that file, it has a copy of the server's files, whichever tool or runbook put it there.
import { databaseOf, dataStoreOf } from '../../../../../databases/recognise.ts';
import { OWN_SCHEMA } from '../../../../../model/own-writes.ts';
import type { ServiceFacts } from '../../../../../project/compose/facts.ts';
import type { Session } from '../../../../deploy/session.ts';
import { readLogin } from '../../../../restore/load/server-state.ts';
import { inspectContainers, isRunning, type StackContainer } from '../../stack/service-containers.ts';
import { hostPathOf, listOpen, mountAt, type OpenPath, type PauseWatch } from './open-files.ts';

export interface WatchedServer {
  readonly service: ServiceFacts;
  /** The paths in its container that had a witness. */
  readonly directories: readonly string[];
  /** The backup labels that were there before the job. */
  readonly labels: string;
  /** `held`: the job has paused, stopped or locked it at some time. `unknown`: the drill can't tell that. */
  readonly was: 'running' | 'held' | 'unknown';
}

/** Not a hidden file, which `tar *` would leave out. */
const WITNESS = `${OWN_SCHEMA}_witness`;

/** `$0` has the names of the backup labels. */
const PRINT_LABELS = 'for label in $0; do cat "$directory/$label" 2>/dev/null || true; done';
const WRITE = `for directory; do
  : >"$directory/${WITNESS}"
  chown "$(stat -Lc %u:%g "$directory")" "$directory/${WITNESS}"
  ${PRINT_LABELS}
done`;
const READ = `for directory; do test ! -e "$directory/${WITNESS}" || echo ${WITNESS}; done; for directory; do ${PRINT_LABELS}; done`;
const REMOVE = `for directory; do rm -f "$directory/${WITNESS}"; done`;

/** The engine does not notice SIGSTOP. `$0` is a witness, whose removal ends the loop. */
const AWAIT_FREEZE = `while test -e "$0"; do
  for pid; do
    read -r status <"/proc/$pid/stat" && case $status in *') T '*) echo frozen; exit ;; esac
  done 2>/dev/null
  sleep 0.02
done`;

/** Returns the tools to use instead of a live copy. Undefined if the service is no database, or a copy is safe. */
export function backupToolsOf(service: ServiceFacts): string | undefined {
  const store = dataStoreOf(service);
  return (
    databaseOf(service)?.backupTools ?? (store && !store.mayBeCopied ? `\`${store.writtenBy}\`` : undefined)
  );
}

/** @returns a function to call after the job */
export async function watchServer(
  session: Session,
  container: StackContainer,
  { wasPaused }: PauseWatch,
): Promise<() => Promise<WatchedServer>> {
  const { service } = container;
  const [before, locks] = await Promise.all([findData(container), countLocks(session, service)]);
  const directories = [...new Set(before.map(({ path }) => path))];
  const labels = await inDirectories(container, directories, WRITE);
  const freezing = awaitFreeze(container, before);
  // Nothing waits for it if the drill ends first.
  freezing.catch(() => undefined);
  return async () => {
    const [after] = await Promise.all([findData(container), inDirectories(container, directories, REMOVE)]);
    const hasKeptRunning =
      !(await freezing) && !wasPaused() && after.some(({ pid }) => before.some((one) => one.pid === pid));
    const seen = { service, directories, labels };
    if (!hasKeptRunning) return { ...seen, was: 'held' };
    const { isUntried = false, stopsInProcess = false } = dataStoreOf(service) ?? {};
    const later = await countLocks(session, service);
    if (isUntried || stopsInProcess || locks === undefined || later === undefined)
      return { ...seen, was: 'unknown' };
    return { ...seen, was: later === locks ? 'running' : 'held' };
  };
}

/** Returns the data directories in the container, each with a process that uses it. */
async function findData(container: StackContainer): Promise<OpenPath[]> {
  const database = databaseOf(container.service);
  const open = await listOpen(container, database?.sql?.whileRunning.file);
  if (database?.sql) return open.filter(({ kind }) => kind === 'directory');
  return open.flatMap((one) => {
    const path = mountAt(container, one.path);
    // A mount of a single file can't have a witness.
    return path !== undefined && path !== one.path ? { ...one, path } : [];
  });
}

/** Returns whether a signal has frozen the server before the witness was removed. */
async function awaitFreeze(container: StackContainer, data: readonly OpenPath[]): Promise<boolean> {
  const [directory] = data.flatMap(({ path }) => hostPathOf(container, path) ?? []);
  if (directory === undefined) return false;
  const pids = new Set(data.map(({ pid }) => pid));
  return (await container.node.exec(['sh', '-c', AWAIT_FREEZE, `${directory}/${WITNESS}`, ...pids])) !== '';
}

/** Returns undefined if the server does not say. */
async function countLocks(session: Session, service: ServiceFacts): Promise<string | undefined> {
  const count = databaseOf(service)?.countLocks;
  if (!count) return '';
  const server = { swarm: session.swarm, service: service.fullName };
  return count(server, await readLogin(session, service)).catch(() => undefined);
}

async function inDirectories(
  container: StackContainer,
  directories: readonly string[],
  script: string,
): Promise<string> {
  const paths = directories.flatMap((one) => hostPathOf(container, one) ?? []);
  const labels = databaseOf(container.service)?.sql?.backupLabels ?? [];
  return paths.length === 0 ? '' : container.node.exec(['sh', '-ec', script, labels.join(' '), ...paths]);
}

/** What a server was restored from: a copy of its files, such a copy with a new backup label, or anything else. */
export type Origin = 'copy' | 'protocol' | 'other';

export async function findOrigin(session: Session, watched: WatchedServer): Promise<Origin> {
  const all = await inspectContainers(session, [watched.service]);
  const container = all.find(isRunning) ?? all[0];
  const printed = container ? await inDirectories(container, watched.directories, READ) : '';
  if (!printed.startsWith(WITNESS)) return 'other';
  const labels = printed.replaceAll(`${WITNESS}\n`, '');
  return labels === '' || labels === watched.labels ? 'copy' : 'protocol';
}
