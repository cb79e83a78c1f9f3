// The words of the checks of the restore itself: the backup's files, its dumps, and the restore tool.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { formatSeconds } from '../../../../support/clock.ts';
import { count } from '../../../../support/count.ts';

type About = Pick<Check, 'name' | 'doesNotProve'>;

export const found = defineFindings({
  'backup-has-no-files': ({ subject }: { subject: string }) =>
    `${subject}: the backup has no files for this restore target`,
  'restored-files-differ': (params: { subject: string; differingFiles: number; files: number }) =>
    `${params.subject}: ${params.differingFiles} of ${params.files} files do not match the backup's listing`,
  'dump-has-no-rows': ({ subject, tables }: { subject: string; tables: number }) =>
    `${subject}: the dump has ${count(tables, 'table')}, but no rows`,
  'dump-has-no-end': ({ subject }: { subject: string }) =>
    `${subject}: the format of the dump marks no end, so a cut between statements cannot be seen`,
  'dump-not-counted': ({ error }: { error: string }) => error,
});

export const aboutFiles = (target: string, { isUnlisted }: { readonly isUnlisted?: boolean }): About => ({
  name: `${target}: ${isUnlisted ? 'the archive is unpacked' : 'every file in the backup was restored'}`,
  doesNotProve: 'that production had nothing else: the backup is not compared with it',
});

export const describeMatching = (entries: number): string =>
  `${count(entries, 'file or directory matches', 'files and directories match')} the backup's listing`;

export const describeUnpacked = (entries: number): string =>
  `${count(entries, 'entry', 'entries')}, without an error`;

export const aboutDump = (target: string): About => ({
  name: `${target}: the dump restores the data`,
  doesNotProve: 'that the dump has all that production had: it is not compared with it',
});

export const describeLoaded = (tables: number, rows: number): string =>
  `${rows > 0 ? '' : 'the dump has '}${count(tables, 'table')} with ${count(rows, 'row')}`;

export const aboutWarnings = (target: string): About => ({
  name: `${target}: the dump loads without a warning`,
  doesNotProve: 'that each value is as production had it',
});

export const NO_WARNING = 'no warning';

export const aboutTool = (target: string): About => ({
  name: `${target}: the restore tool succeeded`,
  doesNotProve: 'that any data was restored: a tool may restore nothing, and still succeed',
});

export const describeToolRun = (program: string, seconds: number): string =>
  `${program} ended without an error after ${formatSeconds(seconds)}`;
