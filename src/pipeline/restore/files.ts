// Puts files of a backup into a volume or a directory of a node, and compares what has arrived with what the store lists.
import type { Readable } from 'node:stream';
import { crc32 } from 'node:zlib';
import type { DatabaseAtRest } from '../verify/application/formats/read-formats.ts';
import { fileCounter } from '../verify/trends/count-files.ts';
import { openDump } from '../../databases/common/dump-format.ts';
import { outputOrThrow } from '../../lab/containers/sidecar.ts';
import { runAsRoot, type Volume } from '../../lab/containers/volume.ts';
import type { Counted } from '../../model/contents.ts';
import type { Finding } from '../../model/finding.ts';
import { openDecrypted } from '../../sources/archives/decrypt.ts';
import type { Packed, StoredEntry, StoredItem } from '../../sources/store.ts';
import { linesOf } from '../../sources/tool.ts';
import { finding } from '../../support/errors.ts';
import { streamProgram } from '../../support/program/command.ts';
import { STACK_LABEL } from '../../lab/swarm/service/service-spec.ts';
import { homeOf, type Session } from '../deploy/session.ts';
import { commonFolders } from '../locate/search/top-folder.ts';
import { type Tops, topsCollector } from '../locate/top-folders.ts';
import { fillDirectory, unpackCommand } from './unpack.ts';
import { shownDirectory } from '../../support/redaction/directory-name.ts';
import { noteNames, shownFile } from '../../support/redaction/file-name.ts';
import { askOwn } from '../../support/own-question.ts';
import { fillInContainer } from './tool-in-container.ts';
import { type Attributes, found } from './wording/files.ts';

/**
 * Creates a volume, or a directory of the node, for the data of these services. The volume is always a local one: the lab can't reach
 * production's shares.
 * @param name full name of the volume, or path of the directory
 */
export async function createDestination(
  session: Session,
  services: readonly string[],
  name: string,
): Promise<Volume> {
  const node = homeOf(session, services);
  const stack = session.stacks.find((one) =>
    one.services.some(({ fullName }) => services.includes(fullName)),
  );
  if (name.startsWith('/')) await node.exec(['mkdir', '-p', name]);
  else
    await node.engine.volumes.create({
      Name: name,
      Labels: stack?.project ? {} : { [STACK_LABEL]: stack?.name ?? '' },
    });
  return { swarm: session.swarm, node, name };
}

/** Where its files are on this machine, if the lab's disks are. */
export const localDirectory = ({ swarm, node, name }: Volume): string | undefined =>
  swarm.localDirectory(node, name);

/** A tool restores by itself where the volume is on this machine: that is faster than a tar, and keeps holes and borg's attributes. */
export async function fill(volume: Volume, item: StoredItem): Promise<void> {
  const directory = localDirectory(volume);
  if (item.restoreTo && directory !== undefined)
    return fillDirectory(directory, await item.packed(), item.restoreTo);
  const access = item.restoreBy && (await volume.swarm.accessFromHere(volume.node, volume.name));
  // After a failure, the tar shows whether the container was at fault, or else gives the reason.
  if (
    access &&
    (await item.restoreBy(async (tool) => fillInContainer(volume, access, await item.packed(), tool)))
  )
    return;
  if (item.kind === 'directory')
    return unpack(volume, await item.open({ allowsSparse: true }), await item.packed());
  const { kind, stream } = await openDump(await openDecrypted(item), item.path);
  if (kind === 'tar') return unpack(volume, stream);
  stream.destroy();
  throw finding(`${item.path} is neither a directory nor a tar archive`, {
    code: 'not-files',
    hint: 'In the drill file, find the entry under `restore` that reads this file. Point it to a directory in the backup, or to a tar archive of the files.',
  });
}

/** @throws DrillError `not-unpacked` with tar's own reason */
async function unpack(
  volume: Volume,
  tar: Readable,
  packed: Packed = { root: '.', members: [] },
): Promise<void> {
  const argv = unpackCommand('/volume', packed);
  outputOrThrow('tar', volume.node, 'not-unpacked', await runAsRoot(volume, '/volume', argv, { input: tar }));
}

/** An entry that did not arrive as the store lists it. */
export interface Mismatch {
  readonly listed: StoredEntry;
  /** Undefined if it is missing. */
  readonly restored: StoredEntry | undefined;
}

export interface Arrived {
  readonly compared: number;
  readonly differences: readonly Mismatch[];
  /** Set for a tar, whose entries the store does not list: they were counted, and not compared. */
  readonly isUnlisted?: true;
  /** What is there now. */
  readonly counted: Counted;
  /** The folder that all files are in, as a path in the volume; empty if there is none. */
  readonly top: string;
  /** Undefined for a single file. */
  readonly tops?: Tops | undefined;
  /** The files whose size is a whole number of pages, as that of an embedded database is. */
  readonly paged: readonly string[];
  /** The SQLite files among them before any service started, or why they could not be checked. */
  readonly atRest?: readonly DatabaseAtRest[] | Error;
}

/** Prints what `compareListing` reads. */
export const LIST = ['-mindepth', '1', '-printf', '%y %s %U %G %m %P\\0'];
/** The same for a single file. */
export const LIST_FILE = ['-maxdepth', '0', '-printf', '%y %s %U %G %m %f\\0'];
const TYPES: Readonly<Record<string, StoredEntry['type']>> = { f: 'file', d: 'directory', l: 'symlink' };

function readEntry(line: string): StoredEntry {
  const [, kind = '', bytes, uid, gid, mode = '', path = ''] =
    /^(\S+) (\d+) (\d+) (\d+) (\d+) ([^]*)$/.exec(line) ?? [];
  return {
    path,
    type: TYPES[kind] ?? 'other',
    bytes: Number(bytes),
    uid: Number(uid),
    gid: Number(gid),
    mode: Number.parseInt(mode, 8),
  };
}

/** Names that are no text are written in several ways. */
const nameOf = ({ path }: StoredEntry): string => path.replaceAll(/[?\x80-\uffff]+/g, '?');

const attributesOf = ({ type, bytes, uid, gid, mode }: StoredEntry): Attributes => ({
  type: type === 'file' ? undefined : type,
  bytes: type === 'file' ? bytes : undefined,
  uid,
  gid,
  mode: type === 'symlink' ? undefined : mode.toString(8),
});

const keyOf = (entry: StoredEntry): string => Object.values(attributesOf(entry)).join();

/** More than a result shows. A finding for each of a million missing files would take too much memory. */
const MOST_FINDINGS = 100;

/** Returns the findings for the first of them, without the names of files, and each sentence once. @param subject name of the restore target */
export function judgeMismatches(subject: string, mismatches: readonly Mismatch[]): Finding[] {
  const findings = mismatches.slice(0, MOST_FINDINGS).map((one) => {
    const { path, type } = one.listed;
    const isTopDirectory = type === 'directory' && !path.includes('/');
    const finding = judgeMismatch(
      { subject, path: isTopDirectory ? shownDirectory(path) : shownFile(path) },
      one,
    );
    noteNames(judgeMismatch({ subject, path }, one).text, finding.text);
    return [finding.text, finding] as const;
  });
  return [...new Map(findings).values()];
}

function judgeMismatch(file: { subject: string; path: string }, { listed, restored }: Mismatch): Finding {
  if (!restored) return found('restored-file-missing', file);
  if (keyOf({ ...listed, bytes: restored.bytes }) === keyOf(restored))
    return found('restored-file-size-differs', {
      ...file,
      listedBytes: listed.bytes,
      restoredBytes: restored.bytes,
    });
  return found('restored-file-attributes-differ', {
    ...file,
    listed: attributesOf(listed),
    restored: attributesOf(restored),
  });
}

/** Compares size, owner and mode of each entry with what the store lists. */
export async function compareArrived(volume: Volume, entries: Iterable<StoredEntry>): Promise<Arrived> {
  const directory = localDirectory(volume);
  const read = (listing: Readable): Promise<Arrived> => compareListing(listing, entries);
  // A container would start only when all that was written is on the disk.
  const own = directory && (await read(streamProgram('find', [directory, ...LIST])).catch(() => undefined));
  if (own) return own;
  const listed = await runAsRoot(volume, '/volume:ro', ['find', '/volume', ...LIST], { read });
  return askOwn('list the restored files', async () =>
    outputOrThrow('find', volume.node, 'volume-unreadable', listed),
  );
}

const SMALLEST_PAGE = 512;

/** Remembers one number for each entry that it expects: a list of a million files would take a gigabyte. */
export async function compareListing(listing: Readable, entries: Iterable<StoredEntry>): Promise<Arrived> {
  const expected = new Map<number, number>();
  /** Returns how many entries with this number are expected then: several may have the same. */
  const count = (entry: StoredEntry, change: 1 | -1): number => {
    const number = crc32(`${nameOf(entry)}\0${keyOf(entry)}`);
    const left = (expected.get(number) ?? 0) + change;
    if (left === 0) expected.delete(number);
    else expected.set(number, left);
    return left;
  };
  let compared = 0;
  for (const entry of entries) compared += Number(count(entry, 1) > 0);
  const hasList = compared > 0;
  const others = new Map<string, StoredEntry>();
  const counter = fileCounter();
  const collector = topsCollector();
  const paged: string[] = [];
  let folders: readonly string[] | undefined;
  for await (const line of linesOf(listing, 'utf8', '\0')) {
    const entry = readEntry(line);
    counter.add(entry);
    collector.add(entry);
    if (entry.type === 'file' && entry.bytes > 0 && entry.bytes % SMALLEST_PAGE === 0) paged.push(entry.path);
    if (entry.type !== 'directory') folders = commonFolders(folders, entry.path);
    // The store has no list of what is in a tar: everything in it has arrived.
    if (!hasList) compared++;
    else if (count(entry, -1) < 0) others.set(nameOf(entry), entry);
  }
  const missing = Iterator.from(expected.size > 0 ? entries : []).filter((entry) => count(entry, -1) >= 0);
  // Pipes, sockets and devices have no data, and a tar of staged files lacks them.
  const differences = missing
    .filter(({ type }) => type !== 'other')
    .map((listed) => ({ listed, restored: others.get(nameOf(listed)) }));
  return {
    compared,
    ...(!hasList && { isUnlisted: true }),
    differences: differences.toArray(),
    counted: counter.counted(),
    top: (folders ?? []).join('/'),
    tops: collector.tops(),
    paged,
  };
}
