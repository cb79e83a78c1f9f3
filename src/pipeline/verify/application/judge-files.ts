// Decides whether broken files are a finding. Every real library has a few broken pictures; no application can spare a repository or a database.
import { posix } from 'node:path';
import type { Finding as Coded } from '../../../model/finding.ts';
import { singularOf } from '../../../support/count.ts';
import { shownDirectory } from '../../../support/redaction/directory-name.ts';
import { noteInFull } from '../../../support/redaction/in-full.ts';
import { asWallTime, type Folder, type RestoredApplication } from './application.ts';
import { type Finding, type Judged, notCheckedFor, type Past } from './findings.ts';
import { folderOf } from '../trends/count-files.ts';
import {
  type DatabaseAtRest,
  type FileKind,
  type FormatsRead,
  type KindRead,
  readFormats,
} from './formats/read-formats.ts';
import {
  findUnreadableKinds,
  hasLostFormat,
  judgeLostFormats,
  readBaseline,
  type SampledFolder,
  unreadableIn,
} from './lost-formats.ts';
import { NO_FILES } from './wording/checks.ts';
import {
  type Damaged,
  describeLostFile,
  describeRead,
  found,
  IN_ROTATION,
  OF_UNKNOWN_FORMAT,
} from './wording/files.ts';

/** Of the restore's time. */
const SHARE_OF_TIME = 0.1;

/** Reads the folders side by side. @throws DrillError if a folder can't be read */
export async function checkFiles(application: RestoredApplication, past: Past): Promise<Judged> {
  const folders = (await application.findFolders?.()) ?? [];
  const seconds = application.seconds * SHARE_OF_TIME;
  const writtenSince = asWallTime(application.startedAt);
  const all = await Promise.all(
    folders.map(async (folder): Promise<FolderRead> => {
      const { name, volume, except, listed } = folder;
      const turn = Number(past.usual[turnOf(name)] ?? 0);
      const { tracked } = readBaseline(past.usual, name);
      const atRest = listAtRest(application, folder);
      const read = withAtRest(
        await readFormats(volume, { seconds, turn, tracked, writtenSince, except }),
        atRest,
      );
      for (const { path, reason } of read.examples) noteInFull(`${name}/${path}: ${reason}`);
      for (const { path } of Object.values(read.tracked).filter(hasLostFormat))
        noteInFull(describeLostFile(`${name}/${path}`));
      const unchecked = atRest.filter(({ isUnchecked }) => isUnchecked).length;
      return { name, read, isPart: listed !== undefined, unchecked };
    }),
  );
  return judgeFiles(all, past);
}

/** An `sqlite` target replaces the copy of the same file. */
const listAtRest = ({ atRestIn, databaseFiles }: RestoredApplication, folder: Folder): DatabaseAtRest[] =>
  (atRestIn?.(folder) ?? []).filter(
    ({ path }) =>
      !databaseFiles.some(
        (one) => posix.join(one.volume.name, one.path) === posix.join(folder.volume.name, path),
      ),
  );

/** Adds the damage that was found before the services started. */
export function withAtRest(read: FormatsRead, atRest: readonly DatabaseAtRest[]): FormatsRead {
  if (atRest.length === 0) return read;
  const later = read.kinds.databases ?? { all: 0, read: 0, broken: 0, zeros: 0, folders: {} };
  const added = atRest.flatMap(({ path, reason }) =>
    reason === undefined || read.examples.some((one) => one.path === path)
      ? []
      : { kind: 'databases' as const, path, reason },
  );
  const folders = { ...later.folders };
  for (const { path } of added) folders[folderOf(path)] = (folders[folderOf(path)] ?? 0) + 1;
  const broken = later.broken + added.length;
  const checked = Math.max(later.read, atRest.filter(({ isUnchecked }) => !isUnchecked).length, broken);
  const databases = { ...later, all: Math.max(later.all, checked), read: checked, broken, folders };
  return { ...read, kinds: { ...read.kinds, databases }, examples: [...added, ...read.examples] };
}

export interface FolderRead extends SampledFolder {
  readonly read: Omit<FormatsRead, 'examples'>;
  /** How many SQLite files were not checked in time before the services started. Default 0. */
  readonly unchecked?: number;
}

const turnOf = (folder: string): string => `turn of ${folder}`;

/** Of these, one is too many. */
const WHOLE: readonly FileKind[] = ['repositories', 'databases'];
/** While nothing is known of a library, a few broken files pass, and up to three in a hundred are left to a person. */
const AT_FIRST = { files: 2, share: 0.03 };
/** Counts of earlier nights that are kept: enough to know a small share, and to follow a change. */
const REMEMBERED = 100_000;

export function judgeFiles(folders: readonly FolderRead[], past: Omit<Past, 'conclude'>): Judged {
  const kinds = folders.flatMap(({ name, read }) =>
    (Object.entries(read.kinds) as [FileKind, KindRead][]).map(([kind, counted]) =>
      judgeKind(name, kind, counted, past),
    ),
  );
  const sum = (of: (kind: KindRead) => number): number =>
    kinds.reduce((total, { counted }) => total + of(counted), 0);
  const [all, read] = [sum((one) => one.all), sum((one) => one.read)];
  const bytes = (key: 'all' | 'read'): number =>
    folders.reduce((total, one) => total + one.read.bytes[key], 0);
  const unrecognised = folders.reduce((total, one) => total + one.read.unrecognised, 0);
  const formats = folders.map((folder) => judgeLostFormats(folder, past));
  const findings = [...kinds, ...formats].flatMap(({ finding }) => finding ?? []);
  const hasFault = findings.some(({ is }) => is === 'fault');
  const unreadable = folders.flatMap(findUnreadableKinds).map(past.settle);
  const mostlyUnreadable = hasFault
    ? undefined
    : unreadable.find(({ thing, subject = '' }) => thing === unreadableIn(subject).most);
  // These were compared with an earlier drill.
  const lost = formats.reduce(
    (total, { finding }) => total + (finding?.is === 'fault' ? finding.number : 0),
    0,
  );
  const reason = mostlyUnreadable ?? whyNothingRead({ all, read, unrecognised });
  return {
    findings: [
      ...findings,
      ...unreadable,
      ...folders.flatMap(findUnchecked).map(past.settle),
      ...folders.flatMap(listWarnings),
    ].sort((a, b) => b.number - a.number),
    usual: Object.fromEntries([
      ...folders.map(({ name, read: { turn } }) => [turnOf(name), String(turn)] as const),
      ...kinds.flatMap(({ thing, usual }) => (usual === undefined ? [] : [[thing, usual] as const])),
      ...formats.flatMap(({ usual }) => Object.entries(usual)),
    ]),
    sound: [
      ...kinds.filter(({ counted }) => counted.broken === 0 && counted.read === counted.all),
      ...formats.filter(({ finding }) => !finding),
      ...folders
        .filter((one) => !one.isPart && findUnreadableKinds(one).length === 0)
        .flatMap(({ name }) => Object.values(unreadableIn(name)).map((thing) => ({ thing }))),
    ].map(({ thing }) => thing),
    // A good stylesheet must not earn a pass for a volume of unreadable pictures.
    compared: mostlyUnreadable ? 0 : read - unrecognised + Math.min(lost, unrecognised),
    ...(reason
      ? notCheckedFor([reason])
      : { detail: describeRead({ all, read }, { all: bytes('all'), read: bytes('read') }, unrecognised) }),
    excluded: [
      { what: IN_ROTATION, count: all - read },
      { what: OF_UNKNOWN_FORMAT, count: Math.max(0, unrecognised - lost) },
    ],
  };
}

/** Only the check at rest finds a torn copy, so the drill is not green without it. */
const findUnchecked = ({ name, unchecked = 0 }: FolderRead): Finding[] =>
  unchecked === 0
    ? []
    : [
        {
          ...found('sqlite-files-unchecked', { subject: name, databases: unchecked }),
          thing: `unchecked databases of ${name}`,
          is: 'doubt',
          number: unchecked,
        },
      ];

/** Complaints of a checker that show no loss of data. */
const listWarnings = ({ name, read: { blocks, staleIndexes } }: FolderRead): Finding[] =>
  [
    { ...found('files-may-be-chunks', { subject: name, files: blocks }), number: blocks },
    {
      ...found('sqlite-full-text-index-stale', { subject: name, databases: staleIndexes }),
      number: staleIndexes,
    },
  ].flatMap((warning) => (warning.number > 0 ? { ...warning, thing: name, is: 'remark' } : []));

function whyNothingRead({
  all,
  read,
  unrecognised,
}: Readonly<Record<'all' | 'read' | 'unrecognised', number>>): Coded | undefined {
  if (all === 0) return NO_FILES;
  if (read === 0) return found('no-file-read-in-time');
  return read === unrecognised ? found('no-known-file-format', { readFiles: read }) : undefined;
}

/** @returns also what is usual from now on: `<broken> <read>` */
function judgeKind(folder: string, kind: FileKind, counted: KindRead, past: Omit<Past, 'conclude'>) {
  const { broken, read } = counted;
  const thing = `${kind} of ${folder}`;
  const before = past.usual[thing];
  const [had = 0, of = 0] = before?.split(' ').map(Number) ?? [];
  const most = WHOLE.includes(kind) ? 0 : mostUsual(read, of > 0 ? { had, of } : undefined);
  const earlier = broken > most && of > 0 && most > 0 ? { damaged: had, read: of } : undefined;
  // A failed upload leaves a truncated file, but no file of null bytes.
  const isDoubt = counted.zeros > 0 || (of === 0 && broken > AT_FIRST.files);
  const unsettled: Finding = {
    ...findingOf(kind, { subject: folder, ...countDamaged(counted), ...(earlier && { earlier }) }),
    thing,
    is: broken > most ? 'fault' : isDoubt ? 'doubt' : 'remark',
    number: broken,
  };
  const finding = broken === 0 ? undefined : past.settle(unsettled);
  // What was accepted is the new measure.
  const weight = finding?.is !== unsettled.is && finding ? 0 : Math.min(1, REMEMBERED / Math.max(1, of));
  const usual =
    finding && finding.is !== 'remark'
      ? before
      : `${Math.round(had * weight + broken)} ${Math.round(of * weight + read)}`;
  return { thing, counted, finding, usual };
}

/** Returns how many of so many files may be broken. Each night reads others: chance alone stays below four standard deviations. */
function mostUsual(read: number, before: { readonly had: number; readonly of: number } | undefined): number {
  // Where there are only two, both are more than a few.
  const few = Math.min(AT_FIRST.files, Math.max(1, read - 1));
  if (!before) return Math.max(few, read * AT_FIRST.share);
  const expected = (before.had / before.of) * read;
  // The less was read before, the less a clean night says.
  const unseen = Math.min((few * read) / before.of, read * AT_FIRST.share);
  return Math.max(few, unseen, expected + 4 * Math.sqrt(expected * (1 - before.had / before.of)));
}

const NAMED_FOLDERS = 3;

function countDamaged({ all, read, broken, zeros, folders }: KindRead): Omit<Damaged, 'subject'> {
  const tops = Object.entries(folders)
    .filter(([top]) => top !== '.')
    .sort(([, a], [, b]) => b - a)
    .map(([top]) => top);
  return {
    damaged: broken,
    read,
    filledWithNulls: zeros,
    isSample: read < all,
    directories: tops.slice(0, NAMED_FOLDERS).map(shownDirectory),
    hasMoreDirectories: tops.length > NAMED_FOLDERS,
  };
}

function findingOf(kind: FileKind, damaged: Damaged): Coded {
  if (kind === 'repositories') return found('git-repositories-damaged', damaged);
  if (kind === 'databases') return found('sqlite-files-damaged', damaged);
  // A picture of zeros that has no ending is one of the other files.
  return found('files-damaged', { kind: kind === 'other files' ? 'file' : singularOf(kind), ...damaged });
}
