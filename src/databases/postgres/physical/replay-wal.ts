// Has Postgres replay the WAL of a physical backup, to its end. It stops at a file that is missing, and calls that a success.
import { finding, usage } from '../../../support/errors.ts';
import type { Restoring } from '../../tool.ts';
import { harmlessOfDatabase } from '../../../support/redaction/database.ts';
import { findServerFolder, type ServerFolder } from '../../common/server-folder.ts';
import { keepForArchive } from '../keep-for-archive.ts';
import { bytesOf, historyName, isSegment, timelineOf } from '../wal-position.ts';
import { chooseTimeline, type ReplayTarget } from './timelines.ts';
import { openCopiedWal } from './wal-archive.ts';

/** Where a tool puts the files of the WAL, as the server wrote them. */
export const WAL = '$BACKUP/.swarm-drill/wal';

export const findPostgresFolder = (restoring: Restoring): Promise<ServerFolder> =>
  findServerFolder(restoring, { path: '/var/lib/postgresql/data', user: 'postgres' });

/** For the script of a tool: empties the folder of the server. */
export const BEFORE_RESTORE = `set -e
mkdir -p "$DATA" "${WAL}"
find "$DATA" -mindepth 1 -delete`;

/** Hands the files over. Folders that the tool has made above them have to be open to the server, too. */
export const AFTER_RESTORE = `rm -f "$DATA/recovery.signal" "$DATA/standby.signal"
chown -R "$OWNER" "$DATA" "${WAL}"
chmod 700 "$DATA"`;

/**
 * Prints the files, the size of one, and where the replay has ended. The log of the server says why if it did not get that far.
 * Postgres gives its new timeline the first number without a history file, so each number that is in use gets one.
 */
const REPLAY = `cd "$DATA"
ls "${WAL}" | sed 's/^/file /'
for used in $HISTORIES; do [ -e "${WAL}/$used" ] || touch "pg_wal/$used"; done
echo "version $(cat PG_VERSION) $(postgres --version)"
pg_controldata . | sed -n 's/^Bytes per WAL segment: */size /p'
sed -n 's/^START WAL LOCATION: .*(file \\(.*\\))/first \\1/p' backup_label
touch recovery.signal postgresql.conf
log=$(mktemp)
postgres -D . -c listen_addresses= -c unix_socket_directories=/tmp -c ssl=off -c hot_standby=off ${keepForArchive('.')} \\
  -c logging_collector=off -c log_destination=stderr -c lc_messages=C -c "recovery_target_timeline=$TIMELINE" \\
  -c "restore_command=cp ${WAL}/%f %p 2>/dev/null" >"$log" 2>&1 &
while kill -0 $! 2>/dev/null && ! grep -qs '^ready' postmaster.pid; do sleep 0.2; done
kill -INT $! 2>/dev/null
if wait $! && [ ! -e recovery.signal ]; then
  tail -n 1 "$(ls pg_wal/*.history | tail -n 1)" | { read -r timeline end _; echo "end $timeline $end"; }
else
  sed -n 's/.*\\(FATAL\\|PANIC\\): */failed /p' "$log" | head -n 1
fi`;

/**
 * @param chosen by a tool that needs it to pick its base backup. Default: it is chosen from the files in `WAL`
 * @throws DrillError `wal-incomplete`, a finding with the name of the file; `not-loaded` with the reason of the server; as `chooseTimeline`
 */
export async function replayWal(
  restoring: Restoring,
  { path, owner }: ServerFolder,
  chosen?: ReplayTarget,
): Promise<void> {
  const target = chosen ?? (await chooseFromFiles(restoring, owner));
  const env = {
    DATA: path,
    LC_ALL: 'C',
    ...(target === 'latest'
      ? { TIMELINE: target, HISTORIES: '' }
      : { TIMELINE: String(target.timeline), HISTORIES: target.used.map(historyName).join(' ') }),
  };
  requireReplayed(await restoring.run({ program: 'postgres', command: REPLAY, env, user: owner }), target);
}

async function chooseFromFiles(restoring: Restoring, user: string): Promise<ReplayTarget> {
  const names = (await restoring.run({ command: `ls "${WAL}"`, user })).split('\n');
  const wal = openCopiedWal(restoring, names, { command: `cp "${WAL}/$NAME" "$FILE"`, user });
  return chooseTimeline(wal, restoring.timeline);
}

const hex = (number: bigint): string => number.toString(16).toUpperCase().padStart(8, '0');

/** @param printed by the replay @throws as `replayWal` */
export function requireReplayed(printed: string, target: ReplayTarget = 'latest'): void {
  const all = (field: string): string[] =>
    printed.split('\n').flatMap((line) => (line.startsWith(`${field} `) ? line.slice(field.length + 1) : []));
  const [major = ''] = all('version')[0]?.split(' ') ?? [];
  if (Number(major) < 12)
    throw usage(
      `the backup is from Postgres ${major}, but swarm-drill can replay WAL only for version 12 or newer`,
      'Write your own restore commands in a script, and add `runbook: { run: <script> }` to the drill file. The drill then runs your script instead of its built-in restore.',
    );
  const size = BigInt(all('size')[0] ?? 2 ** 24);
  const inLog = 2n ** 32n / size;
  const numberOf = (name: string): bigint =>
    BigInt(`0x${name.slice(8, 16)}`) * inLog + BigInt(`0x${name.slice(16)}`);
  const nameOf = (timeline: string, number: bigint): string =>
    timeline + hex(number / inLog) + hex(number % inLog);
  // The segment in which a timeline begins has its parent's last records, too.
  const isNeeded = (name: string): boolean =>
    target === 'latest' ||
    timelineOf(name) === target.timeline ||
    numberOf(name) < (target.switches.get(timelineOf(name)) ?? 0n) / size;
  const timelineAt = (number: bigint): number | undefined =>
    target === 'latest'
      ? undefined
      : (target.switches.entries().find(([, lsn]) => number < lsn / size)?.[0] ?? target.timeline);
  const files = all('file').filter(isSegment).filter(isNeeded).sort();
  const numbers = new Set(files.map(numberOf));
  const [first = files[0] ?? ''] = all('first');
  const newest = files.at(-1) ?? first;
  const [, timeline, lsn] = /^(\d+) (\w+\/\w+)/.exec(all('end')[0] ?? '') ?? [];
  const end = lsn === undefined ? undefined : bytesOf(lsn);
  // The last record may go on in a file that is not written yet.
  if (end !== undefined && (end - 1n) / size >= numberOf(newest)) return;
  const [failed = 'the server exited without logging a reason'] = all('failed');
  if (isSegment(first)) {
    let next = end === undefined ? numberOf(first) : end / size;
    const stopped = next;
    while (numbers.has(next)) next++;
    const fileAt = (number: bigint): string =>
      nameOf(hex(BigInt(timelineAt(number) ?? timeline ?? timelineOf(first))), number);
    if (
      end === undefined
        ? next <= numberOf(newest) || /WAL ends before/.test(failed)
        : next <= stopped + 1n && next < numberOf(newest)
    )
      throw incomplete(`the WAL file ${fileAt(next)} is missing`, newest);
    if (end !== undefined) throw incomplete(`the WAL file ${fileAt(stopped)} is damaged`, newest);
  }
  throw finding(`postgres: ${harmlessOfDatabase(failed)}`, { code: 'not-loaded', output: failed });
}

const incomplete = (reason: string, newest: string): Error =>
  finding(`${reason}, so the restore does not reach the newest WAL file, ${newest}`, {
    code: 'wal-incomplete',
    hint: 'Changes after the missing or damaged WAL file cannot be restored, so take a new full backup now. Then look for errors from `archive_command` in the Postgres log in production.',
  });
