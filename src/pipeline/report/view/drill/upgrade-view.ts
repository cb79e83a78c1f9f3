// An upgrade rehearsal, for the page and the terminal: the images, the time of the migration, and the tables before and after it.
import { type CheckResult, isOfKind } from '../../../../model/check.ts';
import { formatSeconds } from '../../../../support/clock.ts';
import { isUnresolved } from '../../check-status.ts';
import type { Report } from '../../schema.ts';
import { formatInteger, pluralize } from '../format.ts';

type Upgrade = NonNullable<NonNullable<Report['stored']>['upgrade']>;
type Database = NonNullable<Upgrade['migration']>['databases'][number];

/** Null for any other drill. */
export function buildUpgrade({ stored }: Report) {
  if (!stored?.upgrade) return null;
  const { images, migration } = stored.upgrade;
  return {
    images: images.map(
      ({ service, from, to, mount }) =>
        `${service}: ${to} instead of ${from}${mount ? `, with its data mounted at ${mount.to} instead of ${mount.from}${inLine(mount)}` : ''}`,
    ),
    time: describeTime(migration),
    databases: (migration?.databases ?? []).map(describeDatabase),
  };
}

function describeTime(migration: Upgrade['migration']): string {
  if (!migration) return 'not started';
  return migration.seconds === null
    ? 'not timed, because not every service and port came up'
    : `at most ${formatSeconds(migration.seconds)}, from the start of the application until every service was up`;
}

function describeDatabase({ name, tables, uncounted }: Database) {
  const totalOf = (when: 'before' | 'after'): string => {
    const numbers = tables.flatMap((table) => table[when] ?? []);
    const rows = numbers.reduce((sum, one) => sum + one, 0);
    return `${pluralize(numbers.length, 'table')} with ${pluralize(rows, 'row')}`;
  };
  const rowsOf = (isChanged: boolean) =>
    tables
      .filter(({ before, after }) => (before !== after) === isChanged)
      .map((table) => ({
        name: table.name,
        before: formatRows(table.before),
        after: formatRows(table.after),
      }));
  const [changed, same] = [rowsOf(true), rowsOf(false)];
  return {
    summary:
      uncounted === undefined
        ? `${name}: ${totalOf('before')} before, and ${totalOf('after')} after`
        : `${name}: not counted: ${uncounted}`,
    changed: changed.length > 0 && {
      label: `${pluralize(changed.length, 'changed table')} of ${name}`,
      rows: changed,
    },
    same: same.length > 0 && {
      label: `${pluralize(same.length, 'table')} of ${name} with the same count`,
      rows: same,
    },
  };
}

const formatRows = (rows: number | null): string => (rows === null ? 'no table' : formatInteger(rows));

const inLine = ({ at }: { readonly at?: string | undefined }): string => (at === undefined ? '' : ` (${at})`);

const describeLines = ({ images }: Upgrade): string =>
  images.map((one) => one.service + inLine(one)).join(', ');

const describeMounts = ({ images }: Upgrade): string[] =>
  images.flatMap(({ service, mount }) =>
    mount
      ? ` Also change the mount path of ${service} from ${mount.from} to ${mount.to}${inLine(mount)}, and load the dump into an empty volume: the new server can't read the old files.`
      : [],
  );

/** Returns undefined for any other drill, and while a service fails, or was not queried, without changing the verdict. */
export function adviseOnGreenUpgrade({ stored, checks }: Report): string | undefined {
  if (!stored?.upgrade) return undefined;
  return checks.some(
    (check) => (isAfterMigration(check) || isOfKind(check, 'services-asked')) && isUnresolved(check),
  )
    ? undefined
    : `With the new images, the backup was restored and no check has failed. To upgrade, change the image of ${describeLines(stored.upgrade)}.${describeMounts(stored.upgrade).join('')}`;
}

/** Returns undefined for any other drill, and for a check of the data before the migration. */
export function adviseOnFailedUpgrade(check: CheckResult, { stored }: Report): string | undefined {
  if (!stored?.upgrade || !isAfterMigration(check)) return undefined;
  const next =
    check.result === 'fail'
      ? 'If the drill is green without --image, correct'
      : 'Run the drill without --image, so that the next rehearsal can compare with it. If that is green, correct';
  return `Do not change the image of ${describeLines(stored.upgrade)} yet. ${next} the data or the settings that the error names, or rehearse a version in between.`;
}

const isAfterMigration = (check: CheckResult): boolean =>
  isOfKind(check, 'services-run', 'application-answers', 'expectation', 'own-tests');
