// The sentences about files that did not arrive as the backup lists them.
import { defineFindings } from '../../../model/finding.ts';

/** What is compared of an entry. */
export type Attributes = {
  /** Undefined for a regular file. */
  readonly type?: string | undefined;
  /** Only of a regular file. */
  readonly bytes?: number | undefined;
  readonly uid: number;
  readonly gid: number;
  /** Octal; undefined for a symbolic link. */
  readonly mode?: string | undefined;
};

type Entry = { readonly subject: string; readonly path: string };

const describe = ({ type, bytes, uid, gid, mode }: Attributes): string =>
  `${type ?? `${bytes} bytes`} (owner ${uid}:${gid}${mode === undefined ? '' : `, mode ${mode}`})`;

export const found = defineFindings({
  'restored-file-missing': ({ subject, path }: Entry) => `${subject}: ${path}: is missing`,
  'restored-file-size-differs': (file: Entry & { listedBytes: number; restoredBytes: number }) =>
    `${file.subject}: the file "${file.path}" has ${file.restoredBytes} bytes after the restore, but the backup lists ${file.listedBytes} bytes`,
  'restored-file-attributes-differ': (file: Entry & { listed: Attributes; restored: Attributes }) =>
    `${file.subject}: ${file.path}: the backup lists ${describe(file.listed)}, but the restore has ${describe(file.restored)}`,
});
