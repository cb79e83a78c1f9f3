// Picks what a drill restores: the newest match in the newest recovery point, of the right machine.
import { posix } from 'node:path';
import type { Seconds } from '../support/clock.ts';
import { DrillError, usage } from '../support/errors.ts';
import { openInside, splitAtTar } from './archives/inside.ts';
import { describeNearest, startOf } from './find.ts';
import { itemOf, newestUntil, pathOf } from './item.ts';
import { findOfLastNight } from './last-night.ts';
import { describeHosts, describePoint, machinesOf } from './machines.ts';
import { datePoints, missing, newestIn } from './match.ts';
import { noBackupIn } from './unreadable.ts';
import { findUnchanged } from './renewed.ts';
import type { RecoveryPoint, Sought, Store, StoredItem } from './store.ts';
import { findLinkAbove, ONLY_A_LINK, remedyForLink } from './links.ts';
import type { LiveFile } from './copied-file.ts';
import { dateByStagingJob } from './staging-job.ts';

export interface PickOptions {
  /** The machine whose backup it must be. */
  readonly host?: string | undefined;
  /** Without `host`, only machines with a match younger than this count; if there is none, all do. */
  readonly rpo?: Seconds | undefined;
  readonly now: Date;
  /** An older backup than the newest: a day (`2026-12-19`), a moment, or the name of a snapshot or archive. */
  readonly at?: string | undefined;
  /** Whether a program writes the file anew for each backup: then that of the backup before does not count. */
  readonly isWrittenEachTime?: boolean | undefined;
  readonly live?: LiveFile | undefined;
  /** As `RecoveryPoint.database`. */
  readonly database?: string | undefined;
  /** What the caller will look for beside the item, so that one listing does: its whole folder, or a file with its name and this ending. */
  readonly withNear?: 'folder' | `.${string}` | undefined;
  /** Decides whether a directory without files is a valid backup. Default: it is not. */
  readonly mayBeEmpty?: ((item: StoredItem) => Promise<boolean>) | undefined;
  /** Set if the caller follows a symlink itself. */
  readonly mayBeLink?: boolean | undefined;
}

/**
 * The caller checks whether the item is young enough for the drill's RPO.
 * @param pattern absolute path as the store records it; `*` and `?` match within one part of it
 * @throws DrillError a finding if the newest backup has no match, which names what it has instead; `usage` if several machines have one
 */
export async function pickItem(store: Store, pattern: string, options: PickOptions): Promise<StoredItem> {
  const { host, rpo, now, at, live } = options;
  const { name } = store;
  const outer = splitAtTar(pattern)?.tar ?? pattern;
  const listed = await store.points(at === undefined ? soughtOf(outer, options) : undefined);
  // An older backup may be asked for because the newest can't be read.
  if (at === undefined) await store.requireReadable?.();
  const { points, ignored } = datePoints(
    listed.map((point) => ({ ...point, database: options.database })),
    now,
  );
  if (points.length === 0) throw ignored[0] === undefined ? noBackupIn(store) : missing(ignored[0]);
  const of = points.filter((point) => host === undefined || point.host?.toLowerCase() === host.toLowerCase());
  if (!of[0])
    throw missing(
      `no backup of host ${host} in ${name}; it has backups of ${describeHosts(machinesOf(points))}`,
    );
  const until = at === undefined ? undefined : parseMoment(at);
  const isNamed = ({ id, name: own }: RecoveryPoint): boolean =>
    at === undefined || until !== undefined || own === at || (at.length >= 4 && id.startsWith(at));
  const wanted = { pattern, now, live, rpo: (rpo ?? Infinity) * 1000 };
  const search = async (own: readonly RecoveryPoint[]) => {
    if (at === undefined) {
      const last = await findOfLastNight(own, wanted);
      return last ? [{ ...last, own }] : [];
    }
    const match = await newestUntil(own.filter(isNamed), pattern, { now, until, live });
    return match ? [{ match, own, missing: undefined }] : [];
  };
  const all = (await Promise.all(machinesOf(of).map(search))).flat();
  const found = all.filter((one) => one.missing === undefined);
  const isYoung = ({ takenAt }: RecoveryPoint): boolean =>
    rpo === undefined || takenAt === undefined || Number(now) - Number(takenAt) <= rpo * 1000;
  const young = found.filter(({ match }) => isYoung(match.point));
  const ofEarlierNight = all.find((one) => one.missing !== undefined);
  if (young.length === 0 && ofEarlierNight) throw missing(`${ofEarlierNight.missing} (${name})`);
  const [first, ...others] = young.length > 0 ? young : found;
  if (!first && at !== undefined)
    throw new DrillError(`${name} has no backup that contains ${pattern} and matches --at ${at}`, {
      code: 'no-backup-then',
      blame: 'usage',
      hint: '--at selects the newest backup up to the given day, or a snapshot by its name. Pass another day, or the name of a snapshot.',
    });
  if (!first) {
    const link = await findLinkAbove(of[0], outer);
    if (link !== undefined)
      throw missing(`no ${pattern} in ${name}: ${link} ${ONLY_A_LINK}`, remedyForLink(of[0]));
    const newest = of[0].takenAt ? `the newest backup, ${describePoint(of[0])},` : 'it';
    const has = `${newest} has ${await nearestIn(of[0], pattern, now)}`;
    throw missing(`no ${pattern}${host === undefined ? '' : ` of host ${host}`} in ${name}; ${has}`);
  }
  const { match, own } = first;
  if (others.length > 0)
    throw usage(
      `${name} has backups of ${pattern} from several hosts: ${describeHosts([first, ...others].map((one) => [one.match.point]))}`,
      `Choose one host in the drill file. For example, add \`host: ${match.point.host}\` under \`from\`.`,
    );
  if (at === undefined && own[0] && isYoung(own[0]) && !isYoung(match.point))
    throw missing(
      `no ${pattern} in ${describePoint(own[0])}; the newest backup that contains it is ${describePoint(match.point)} (${name})`,
    );
  const written = options.isWrittenEachTime && at === undefined ? (match.tar ?? match) : undefined;
  const unchanged = written && (await findUnchanged(written, own, { ...wanted, pattern: outer }));
  if (unchanged?.isCertain)
    throw missing(
      `${unchanged.reason} (${name})`,
      'This file is normally rewritten before each backup. Check the log of the job that writes it.',
    );
  const dated = match.isCopy && !live?.isInVolume ? await dateByStagingJob(match, own) : match;
  const item = await itemOf(dated, own, pattern, now, live);
  const { type, bytes } = match.file;
  const path = pathOf(match);
  const place = match.point.takenAt ? `${describePoint(match.point)} (${name})` : name;
  if (type === 'symlink' && options.mayBeLink) return item;
  if (type === 'symlink') throw missing(`${path} in ${place} ${ONLY_A_LINK}`, remedyForLink(match.point));
  if (type !== 'file' && type !== 'directory')
    throw missing(`${path} is neither a file nor a directory in ${place}`);
  const isEmpty =
    type === 'file' ? bytes === 0 : Iterator.from(item.entries).every((entry) => entry.type === 'directory');
  if (isEmpty && !(type === 'directory' && (await options.mayBeEmpty?.(item))))
    throw missing(
      `${path} is empty in ${place}`,
      'Check the log of the backup job, or correct the path in the drill file. If the path is also empty in production, set its entry under `restore` to { empty: <why> }.',
    );
  return { ...item, doubts: [...ignored, ...item.doubts, ...(unchanged ? [unchanged.reason] : [])] };
}

/** Names what the tar has, if there is one and only the path inside of it is wrong. */
async function nearestIn(point: RecoveryPoint, pattern: string, now: Date): Promise<string> {
  const parts = splitAtTar(pattern);
  const tar = parts && (await newestIn(point, parts.tar, { now }));
  if (tar?.file.type !== 'file') return describeNearest(point, pattern);
  return describeNearest(openInside(tar.point, tar.file), parts?.inside ?? '/', tar.file.path);
}

/** Returns the moment up to which a backup counts; undefined for the name of a snapshot. @param at a day or a moment */
export function parseMoment(at: string): number | undefined {
  if (!/^\d{4}-\d\d-\d\d/.test(at)) return undefined;
  const time = Date.parse(/^\d{4}-\d\d-\d\d$/.test(at) ? `${at}T23:59:59.999Z` : at);
  return Number.isNaN(time) ? undefined : time;
}

function soughtOf(pattern: string, { host, withNear }: PickOptions): Sought {
  const { start, isNamed } = startOf(pattern);
  if (!isNamed || withNear === undefined) return { host, paths: [start], areNamed: isNamed };
  return withNear === 'folder'
    ? { host, paths: [posix.dirname(start)], areNamed: false }
    : { host, paths: [start, start + withNear], areNamed: true };
}
