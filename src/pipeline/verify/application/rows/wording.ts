// The sentences of the check that files referenced in the database exist.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

interface Missing {
  /** `attachment.uuid`. */
  readonly column: string;
  readonly missingFiles: number;
  readonly referencedFiles: number;
}

/** Days such as `2026-12-21`, if they explain the loss. */
export interface Dates {
  readonly filesUntil?: string;
  readonly rowsUntil?: string;
}

interface Gaps extends Missing {
  /** Set if an earlier backup lacked fewer. */
  readonly earlier?: Omit<Missing, 'column'>;
}

interface Unrestored {
  readonly subject: string;
  readonly column: string;
  /** The subject, or a directory at its top. */
  readonly directory: string;
  /** Whether the empty one is further down. */
  readonly isBelow: boolean;
}

export const found = defineFindings({
  'newest-referenced-files-missing': ({ column, missingFiles, referencedFiles, ...dates }: Missing & Dates) =>
    `${missingFiles === referencedFiles ? 'all' : `the newest ${missingFiles} of`} ${referencedFiles} files referenced by column ${column} are missing${describeDates(dates)}`,
  'referenced-files-missing': ({ column, missingFiles, referencedFiles, earlier }: Gaps) => {
    const text = `${missingFiles} of ${referencedFiles} files referenced by column ${column} ${missingFiles === 1 ? 'is' : 'are'} missing`;
    return earlier
      ? `${text}, and ${earlier.missingFiles} of ${earlier.referencedFiles} were missing in an earlier backup`
      : `${text} from the restored data: production may lack them, too`;
  },
  'referenced-directory-empty': ({ column, directory, isBelow }: Unrestored) =>
    `${column} names files that were not restored, and ${isBelow ? 'a folder for them in ' : ''}${directory} is empty`,
  'no-sql-database': () => 'the application has no SQL database',
  'no-text-values': () => 'the database has no text values that could be file names',
  'no-referenced-file-due': () => 'no row names a file that this backup should contain',
  'no-file-references': ({
    minimumFiles,
    searchedColumns,
  }: {
    minimumFiles: number;
    searchedColumns: number;
  }) =>
    `the database does not seem to refer to files: no column contains the names of ${minimumFiles} or more restored files (${count(searchedColumns, 'text column')} searched)`,
});

function describeDates({ filesUntil, rowsUntil }: Dates): string {
  if (filesUntil === undefined) return '';
  const files = `: the backup has the referenced files only up to ${filesUntil}`;
  return rowsUntil === undefined ? files : `${files}, although rows were added until ${rowsUntil}`;
}

export const describeExisting = (existing: number, all: number, columns: readonly string[]): string =>
  `${existing} of ${count(all, 'file')} that rows refer to exist: ${columns.join(', ')}`;

export const WRITTEN_AFTER_COPY = 'rows that were written after the files were copied';

export const describeMissingFile = (column: string, value: string): string =>
  `${column}: no file for ${value}`;
