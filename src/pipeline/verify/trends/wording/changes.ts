// Says what changed between two backups, or between production and a backup: the thing, both numbers and both dates.
import { displayName } from '../../../../formats/display-name.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { SMALLER } from '../../../../formats/released-words.ts';
import { count, singularOf } from '../../../../support/count.ts';

interface Explained {
  readonly subject: string;
  /** The ordinary reason, or more detail about a loss. */
  readonly because?: string | undefined;
}

interface Dates {
  readonly date: string;
  readonly earlierDate: string;
}

/** Null stands for what is not there. Without dates, `before` is production's number. */
interface Amounts extends Explained, Partial<Dates> {
  readonly before: number | null;
  readonly now: number | null;
}

interface OfTable extends Amounts {
  readonly table: string;
  /** What a data store has in place of tables and rows: `bucket`, `objects`. */
  readonly part?: string;
  readonly unit?: string;
}

/** Without a folder, it is about the files at the top of the volume, or else about all folders together. */
interface OfFolder extends Amounts {
  readonly folder?: string;
  readonly isTopLevel?: boolean;
}

type OfObjects = Amounts & { readonly name: string };
type OfDefinition = Explained & { readonly definition: string };

const ofTable = (one: OfTable): string =>
  describeAmounts(
    `${one.part ?? 'table'} ${one.table} (${one.subject})`,
    one.unit ?? unitOf('rows', one),
    one,
  );

const ofFolder = (one: OfFolder, unit: string): string =>
  describeAmounts(
    one.isTopLevel
      ? `${one.subject} (not counting its subdirectories)`
      : `${one.folder === undefined ? ALL_FOLDERS : `folder ${one.folder}`} (${one.subject})`,
    unitOf(unit, one),
    one,
  );

const ofFiles = (one: OfFolder): string => ofFolder(one, 'files');

const ofThing = (thing: string, unit: string, one: Amounts): string =>
  describeAmounts(`${thing} (${one.subject})`, unitOf(unit, one), one);

const ofObjects = (one: OfObjects): string => ofThing(one.name, 'objects', one);

export const found = defineFindings({
  'table-gone': ofTable,
  'table-lost-rows': ofTable,
  'table-grew': ofTable,
  'production-table-missing': ofTable,
  'fewer-rows-than-production': ofTable,
  'folder-gone': ofFiles,
  'folder-lost-files': ofFiles,
  'folder-grew': ofFiles,
  'fewer-files-than-production': ofFiles,
  'folder-lost-bytes': (one: OfFolder) => ofFolder(one, 'bytes'),
  'dump-became-smaller': (one: Amounts) => ofThing('the dump', 'bytes', one),
  'fewer-files-of-owner': (one: Amounts & { owner: string }) =>
    ofThing(`files of user and group ${one.owner}`, 'files', one),
  'fewer-files-with-permissions': (one: Amounts & { permissions: string }) =>
    ofThing(`files with permissions ${one.permissions}`, 'files', one),
  'fewer-objects-than-before': ofObjects,
  'more-objects-than-before': ofObjects,
  'fewer-objects-than-production': ofObjects,
  'files-became-smaller': (one: Amounts) => ofThing(displayName(SMALLER), '', one),
  'smaller-file-examples': ({ subject, paths }: { subject: string; paths: readonly string[] }) =>
    `${displayName(SMALLER)} (${subject}): ${paths.join(', ')}`,
  'more-flawed-files': (one: Amounts & { flaw: string }) => ofThing(one.flaw, '', one),
  'database-has-flaw': ({ subject, flaw, because }: Explained & { flaw: string }) =>
    withReason(`${flaw} (${subject})`, because),
  'production-definition-missing': ({ subject, definition, because }: OfDefinition) =>
    withReason(`${definition} (${subject}) is missing: production had it`, because),
  'definition-gone': ({ subject, definition, date, earlierDate, because }: OfDefinition & Dates) =>
    withReason(
      `${definition} (${subject}) is gone: it was there on ${earlierDate}, but not on ${date}`,
      because,
    ),
  'definition-changed': ({ subject, definition, date, earlierDate, because }: OfDefinition & Dates) =>
    withReason(`${definition} (${subject}) has changed between ${earlierDate} and ${date}`, because),
  'newest-backup-gone': ({ subject, backup, because }: Explained & { backup: string }) =>
    withReason(
      `the newest backup is missing: an earlier run restored ${backup}, but this run found only older backups (${subject})`,
      because,
    ),
  'older-backups-gone': ({ subject, before, now, because }: Omit<Amounts, keyof Dates>) =>
    withReason(`older backups (${subject}): the repository went from ${before} backups to ${now}`, because),
  'generated-folders-changed': (one: {
    subject: string;
    folders: number;
    added: number;
    gone: number;
    earlierDate: string;
  }) =>
    `${count(one.folders, 'folder')} with a generated name (${one.subject}) changed since ${one.earlierDate}: ${one.added} new, ${one.gone} gone`,
});

/** `table order_items (db): 0 rows on 2026-12-21, down from 59,850 on 2026-12-20`. */
function describeAmounts(
  thing: string,
  unit: string,
  { before, now, date, earlierDate, because }: Amounts,
): string {
  const withUnit = (number: number): string => format(number) + (unit && ` ${unit}`);
  const had = before === null ? 'none' : now === null ? withUnit(before) : format(before);
  const has = now === null ? 'gone' : withUnit(now);
  if (date === undefined) return withReason(`${thing}: ${has}, production had ${had}`, because);
  if (now === null)
    return withReason(
      `${thing}: missing from the backup of ${date}, but it had ${had} in the backup of ${earlierDate}`,
      because,
    );
  const trend = now < (before ?? 0) ? 'down from' : 'up from';
  return withReason(`${thing}: ${has} on ${date}, ${trend} ${had} on ${earlierDate}`, because);
}

/** Only one of the two numbers is shown with its unit. */
export const unitOf = (plural: string, { before, now }: Pick<Amounts, 'before' | 'now'>): string =>
  (now ?? before) === 1 ? singularOf(plural) : plural;

const withReason = (text: string, because: string | undefined): string =>
  because === undefined ? text : `${text} (${because})`;

const ALL_FOLDERS = 'all folders';

const format = (number: number): string => number.toLocaleString('en');

/** Dates are enough, unless both are the same. */
export function datesOf(earlier: string, later: string): Dates {
  const isSameDay = earlier.slice(0, 10) === later.slice(0, 10);
  const show = (time: string): string =>
    isSameDay ? `${time.slice(0, 16).replace('T', ' ')} UTC` : time.slice(0, 10);
  return { earlierDate: show(earlier), date: show(later) };
}

/** `412 rows of table orders`. */
export const describeNewRows = (
  rows: number,
  table: string,
  { part, unit }: { readonly part: string; readonly unit: string } = { part: 'table', unit: 'rows' },
): string => `${format(rows)} ${unit} of ${part} ${table}`;

/** `412 files of folder avatars`. */
export function describeNewFiles(
  files: number,
  { folder, isTopLevel }: Pick<OfFolder, 'folder' | 'isTopLevel'>,
): string {
  const unnamed = isTopLevel ? 'the top-level directory' : ALL_FOLDERS;
  return `${format(files)} files of ${folder === undefined ? unnamed : `folder ${folder}`}`;
}
