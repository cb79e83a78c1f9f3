// Finds out since when a dump has been the same, from the repository and from what the previous drill noted.
import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import { z } from 'zod';
import { openPlain } from '../../databases/common/dump-format.ts';
import { filesOfTar } from '../../databases/common/dump-in-tar.ts';
import { isTyped } from '../../project/drill-file/load-target.ts';
import { DAY } from '../../sources/age.ts';
import { openDecrypted } from '../../sources/archives/decrypt.ts';
import { pickItem } from '../../sources/pick.ts';
import type { StoredItem } from '../../sources/store.ts';
import { HOUR } from '../../support/dates-in-names.ts';
import { DrillError, isFinding } from '../../support/errors.ts';
import { once } from '../../support/once.ts';
import { sha256 } from '../../support/sha256.ts';
import type { StoredTarget } from './find-stored.ts';
import { isBesideDumps } from './one-database.ts';

/** What a drill notes of a dump. Times are in ms since 1970. */
export const DumpNote = z.object({
  takenAt: z.number(),
  bytes: z.number(),
  /** Missing if its size has shown that it is new. */
  digest: z.string().optional(),
  /** When the oldest backup with the same dump was made, as far as drills have looked. */
  sameSince: z.number(),
});
export type DumpNote = z.infer<typeof DumpNote>;

/** A nightly job does not start at the same minute each night, and clocks change for summer time. */
const JITTER = 3 * HOUR;
const WEEK = 7 * DAY - JITTER;
/** Compressing or encrypting the same dump again changes the size of its file by a few bytes. */
const HEADER_BYTES = 64;

export const isSameForAWeek = ({ takenAt, sameSince }: DumpNote): boolean => takenAt - sameSince >= WEEK;

interface DumpHistory {
  readonly note: DumpNote;
  /** Whether a dump of the last week was different. */
  readonly hasChanged: boolean;
}

/**
 * Goes back one backup a day, until one differs or a week is full. It reads no dump whose size already shows a difference.
 * @param last the note of the previous drill, which may know backups that the repository no longer has
 */
export async function traceDump(one: StoredTarget, last: DumpNote | undefined): Promise<DumpHistory> {
  const { bytes, changedAt } = one.item;
  const takenAt = Number(changedAt);
  let note: DumpNote = { takenAt, bytes, sameSince: takenAt };
  const ownDigest = once(() => digestOf(one));
  const hasOtherSize = (other: Pick<DumpNote, 'bytes'>): boolean =>
    Math.abs(other.bytes - bytes) > HEADER_BYTES;
  if (last) {
    const isRecent = takenAt - last.takenAt < WEEK;
    if (isRecent && hasOtherSize(last)) return { note, hasChanged: true };
    if (last.digest !== undefined && !hasOtherSize(last)) {
      note = { ...note, digest: await ownDigest() };
      if (note.digest === last.digest) note = { ...note, sameSince: Math.min(takenAt, last.sameSince) };
      else if (isRecent) return { note, hasChanged: true };
    }
  }
  while (!isSameForAWeek(note)) {
    const older = await findUntil(one, note.sameSince - DAY + JITTER).catch(ignoreUnusable);
    if (!older) break;
    if (hasOtherSize(older)) return { note, hasChanged: true };
    note = { ...note, digest: await ownDigest() };
    const digest = await digestOf({ ...one, item: older }).catch(ignoreUnusable);
    if (digest === undefined) break;
    if (digest !== note.digest) return { note, hasChanged: true };
    note = { ...note, sameSince: Number(older.changedAt) };
  }
  return { note: { ...note, digest: await ownDigest() }, hasChanged: false };
}

const findUntil = ({ store, target }: StoredTarget, until: number): Promise<StoredItem> =>
  pickItem(store, target.path, {
    host: target.from.host,
    at: new Date(until).toISOString(),
    now: new Date(),
  });

/** An older backup that is missing or damaged ends the search. It is no fault of the newest one. */
function ignoreUnusable(error: unknown): undefined {
  if (isFinding(error) || (error instanceof DrillError && error.code === 'no-backup-then')) return undefined;
  throw error;
}

/** Ignores what a job may add anew to an old dump: encryption, compression, and the names and times in a tar. */
async function digestOf({ target, item }: StoredTarget): Promise<string> {
  // The user's own command may have a key or a program that the drill lacks.
  if (target.kind === 'load' && isTyped(target.by) && item.kind === 'file') return hashOf(await item.open());
  const { stream, isTar } = await openPlain(await openDecrypted(item), item.path);
  if (!isTar) return hashOf(stream);
  const digests: string[] = [];
  for await (const file of filesOfTar(stream, item.path))
    if (!isBesideDumps(file.path)) digests.push(await hashOf(file.stream));
  return sha256(digests.sort().join('\n'));
}

async function hashOf(stream: Readable): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of stream as AsyncIterable<Buffer>) hash.update(chunk);
  return hash.digest('hex');
}
