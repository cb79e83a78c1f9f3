// How far archived WAL extends past a base backup. Read before anything is restored: from the names of its segments, and from the
// transactions that pg_waldump finds in them.
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { finding } from '../../../../../support/errors.ts';
import { runSidecar } from '../../../../../lab/containers/sidecar.ts';
import { inspectVolume, type Volume } from '../../../../../lab/containers/volume.ts';
import type { BaseBackupMetadata } from '../base-backup.ts';
import { listArchive } from '../wal-archive.ts';
import { nextSegment } from '../../../../../databases/postgres/wal-position.ts';
import { isAfter, type RecoveryTarget } from './recovery-target.ts';

export type WalCoverage = Awaited<ReturnType<typeof readWalCoverage>>;

/**
 * Reads the times of all transactions in the WAL that follows the base backup without a gap.
 * @param path of the archive, relative to the root of its volume
 * @throws DrillError `no-volume`
 */
export async function readWalCoverage(
  archive: Volume,
  path: string,
  { image, owner, lastSegment, segmentBytes }: BaseBackupMetadata,
  target: RecoveryTarget,
) {
  // Mounting a missing volume by name would create it, empty.
  if (!(await inspectVolume(archive)))
    throw finding(
      `the volume ${archive.name} for the archived WAL does not exist on node ${archive.node.name}`,
      {
        code: 'no-volume',
        node: archive.node.name,
        hint: `In the drill's code, restore the WAL backups together with the base backup, using \`combineWithWal\`. If the drill has no WAL backups, create an empty volume with this name before the restore instead.`,
      },
    );
  const chain = chainSegments(lastSegment, await listArchive(archive, path, segmentBytes), segmentBytes);
  const [first] = chain.contiguous;
  if (first === undefined)
    return { ...chain, upToTarget: undefined, last: undefined, passesTarget: false, damage: undefined };
  const argv = [
    ...['pg_waldump', `--path=/archive/${path}`, '--rmgr=Transaction'],
    ...[first, chain.contiguous.at(-1) ?? first],
  ];
  const volumes = { [archive.name]: '/archive:ro' };
  const read = await runSidecar(archive.node, { image, user: owner, argv, volumes }, (stdout) =>
    readTransactions(stdout, target),
  );
  return {
    ...chain,
    ...read.output,
    /** The message of pg_waldump where it could not read on. */
    damage: read.exitCode === 0 ? undefined : read.stderr.trim(),
  };
}

/** Returns the chain of segments that begins after the segment `after`. @param archived names of complete segments, in any order, of any timeline */
export function chainSegments(after: string, archived: readonly string[], segmentBytes: number) {
  const names = new Set(archived);
  const contiguous: string[] = [];
  let missing = nextSegment(after, segmentBytes);
  for (; names.has(missing); missing = nextSegment(missing, segmentBytes)) contiguous.push(missing);
  const timeline = after.slice(0, 8);
  return {
    contiguous,
    /** The first one that is missing. */
    missing,
    /** Later segments of the same timeline. Recovery can't get to them. */
    unreachable: archived.filter((name) => name.startsWith(timeline) && name > missing).sort(),
  };
}

async function readTransactions(stdout: Readable, target: RecoveryTarget) {
  let upToTarget: string | undefined;
  let last: string | undefined;
  let passesTarget = false;
  for await (const line of createInterface({ input: stdout })) {
    const end = endOfTransaction(line);
    if (end === undefined) continue;
    last = end;
    passesTarget ||= isAfter(end, target);
    if (!passesTarget) upToTarget = end;
  }
  return {
    /** When the last transaction up to the target ended. */
    upToTarget,
    /** The same of the last one in the contiguous part of the WAL. */
    last,
    /** Whether a transaction ended after the target. Only then is it certain that none before it is missing. */
    passesTarget,
  };
}

/** Returns when the transaction in this line of `pg_waldump` ended, by commit or abort; undefined for every other line. */
export function endOfTransaction(line: string): string | undefined {
  const [, day, time] =
    /desc: (?:COMMIT|ABORT)\S* .*?(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d\.\d{6}) UTC/.exec(line) ?? [];
  return day === undefined ? undefined : `${day}T${time}Z`;
}
