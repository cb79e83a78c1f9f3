// The sentences of the check that files have a valid format.
import { defineFindings } from '../../../../model/finding.ts';
import { count, singularOf } from '../../../../support/count.ts';
import { formatShare, formatSize } from '../../../../support/size.ts';

export interface Damaged {
  readonly subject: string;
  readonly damaged: number;
  readonly read: number;
  /** Of the damaged ones. */
  readonly filledWithNulls: number;
  /** Whether there are more than were read. */
  readonly isSample: boolean;
  /** At the top of the subject. */
  readonly directories: readonly string[];
  readonly hasMoreDirectories: boolean;
  /** Set if earlier drills found fewer. */
  readonly earlier?: { readonly damaged: number; readonly read: number } | undefined;
}

interface Unrecognised {
  readonly subject: string;
  /** In the singular: `picture`. */
  readonly kind: string;
  readonly unrecognisedFiles: number;
  readonly files: number;
  readonly isSample: boolean;
}

type InFolder<Counts extends string> = { readonly subject: string } & Readonly<Record<Counts, number>>;

export const found = defineFindings({
  'files-damaged': (params: Damaged & { kind: string }) =>
    describeDamaged(params, `${params.kind}s`, params.kind === 'file' ? 'damaged' : 'truncated or damaged'),
  'git-repositories-damaged': (params: Damaged) =>
    describeDamaged(params, 'git repositories', 'damaged, according to git fsck'),
  'sqlite-files-damaged': (params: Damaged) => ({
    text: describeDamaged(params, 'SQLite databases', 'damaged or incomplete'),
    advice:
      'A copy of a database that is in use can be torn, or lack its -wal file. Make the backup job run `sqlite3 app.db ".backup backup.db"`, and restore that file with a `sqlite` target',
  }),
  'sqlite-files-unchecked': ({ subject, databases }: InFolder<'databases'>) => ({
    text: `the integrity check of ${count(databases, 'SQLite database')} in "${subject}" did not finish in time, so a torn copy would go unnoticed`,
    advice:
      'Make the backup job run `sqlite3 app.db ".backup backup.db"`, and restore that file with a `sqlite` target. If the job copies it while the application is stopped, run the suggested `accept` command',
  }),
  'files-may-be-chunks': ({ subject, files }: InFolder<'files'>) =>
    `${subject} has ${count(files, 'file')} that may look truncated, but the application probably splits large files into chunks. If it does, nothing is wrong`,
  'sqlite-full-text-index-stale': ({ subject, databases }: InFolder<'databases'>) =>
    `${subject} has ${count(databases, 'SQLite database')} with a full-text index that differs from its table: rebuild the index if searches miss rows`,
  'files-replaced-by-random-bytes': ({
    subject,
    replacedFiles,
    earlierFiles,
  }: InFolder<'replacedFiles' | 'earlierFiles'>) =>
    `about ${replacedFiles} of ${earlierFiles} files of ${subject} whose format an earlier drill recognised were replaced by random bytes, as after encryption`,
  'file-format-lost': ({ subject, lostFiles, sampledFiles }: InFolder<'lostFiles' | 'sampledFiles'>) =>
    `${lostFiles} of ${count(sampledFiles, 'sampled file')} of ${subject} no longer ${lostFiles === 1 ? 'has' : 'have'} the format that an earlier drill recognised: encrypted or overwritten`,
  'file-format-unrecognised': ({ subject, kind, unrecognisedFiles, files, isSample }: Unrecognised) => ({
    text: `${describeShare(unrecognisedFiles, files, `${isSample ? 'sampled ' : ''}${kind}s`)} in "${subject}" ${unrecognisedFiles === 1 ? 'has' : 'have'} no recognisable format. The drill cannot tell whether that is damage, or encryption by the application`,
    advice:
      'If the application encrypts these files, run the suggested `accept` command. Otherwise, try to open a few of them in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup.',
  }),
  'no-file-read-in-time': () => 'no file could be read within the time budget',
  'no-known-file-format': ({ readFiles }: { readFiles: number }) =>
    `no known format among the ${count(readFiles, 'file')} read`,
});

/** Returns `3 of 70 pictures`, or `the only picture`. @param plural the kind of file */
const describeShare = (some: number, all: number, plural: string): string =>
  all === 1 ? `the only ${singularOf(plural)}` : `${some} of ${all} ${plural}`;

function describeDamaged(params: Damaged, plural: string, how: string): string {
  const { subject, damaged, read, filledWithNulls, isSample, directories, hasMoreDirectories, earlier } =
    params;
  const named = directories.map((top) => `"${top}"`).join(', ');
  const where =
    directories.length === 0
      ? ''
      : ` (in the ${directories.length === 1 ? 'subdirectory' : 'subdirectories'} ${named}${hasMoreDirectories ? ' and more' : ''})`;
  const wrong =
    filledWithNulls === damaged
      ? 'filled with null bytes'
      : `${how}${filledWithNulls > 0 ? `, ${filledWithNulls} of them filled with null bytes` : ''}`;
  const sampled = isSample ? ` that ${read === 1 ? 'was' : 'were'} read` : '';
  const before = earlier ? `; ${earlier.damaged} of ${earlier.read} were in earlier drills` : '';
  return `${describeShare(damaged, read, plural)} in "${subject}"${sampled} ${damaged === 1 ? 'is' : 'are'} ${wrong}${where}${before}`;
}

type Amount = Readonly<Record<'all' | 'read', number>>;

export function describeRead({ all, read }: Amount, bytes: Amount, unrecognised: number): string {
  const extent =
    read === all
      ? `read all ${all.toLocaleString('en')} files`
      : `read ${read.toLocaleString('en')} of ${all.toLocaleString('en')} files, with ${formatShare(bytes.read / bytes.all)} of ${formatSize(bytes.all)}: the newest, and the rest in rotation`;
  return unrecognised === 0
    ? extent
    : `${extent}; ${unrecognised.toLocaleString('en')} of unknown format could not be checked`;
}

export const IN_ROTATION = 'files that other drills check in rotation';
export const OF_UNKNOWN_FORMAT = 'files of unknown format';

export const describeLostFile = (path: string): string => `${path}: its format is no longer recognised`;
