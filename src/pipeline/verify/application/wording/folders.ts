// The sentences of the check that recent files are in the backup.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

interface Quiet {
  readonly subject: string;
  /** The subject, or a directory at its top. */
  readonly directory: string;
  readonly quietDays: number;
  readonly lastDay: string;
  readonly activeDays: number;
  readonly periodDays: number;
}

interface Empty {
  readonly subject: string;
  readonly directories: readonly string[];
  readonly more: number;
}

export const found = defineFindings({
  'directory-gets-no-new-files': ({ directory, quietDays, lastDay, activeDays, periodDays }: Quiet) =>
    `the directory ${directory} has had no new files for ${quietDays} days. Until ${lastDay}, it got new files on ${activeDays} of ${periodDays} days. The backup job might be copying a directory that is no longer used`,
  'top-directories-empty': ({ subject, directories, more }: Empty) =>
    `${subject} has ${count(directories.length + more, 'empty folder')} at the top level: ${directories.join(', ')}${more > 0 ? ` and ${more} more` : ''}`,
  'file-times-not-kept': () =>
    'this check needs the original modification times of the files, which the restore did not keep',
  'no-directory-with-daily-files': () =>
    'this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup',
});

export const describeNewest = (day: string): string => `the newest restored file is from ${day}`;
