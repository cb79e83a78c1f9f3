// The words of the check that compares a backup with earlier ones, except for the changes themselves.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

const NOT_COMPARED = 'not compared with production';

export const found = defineFindings({
  'no-earlier-counts': () =>
    'the drill has no row or file counts from earlier backups of this data, so there is nothing to compare with yet',
  'no-comparable-counts': () =>
    'no count of an earlier backup or of production is comparable with this backup',
  'only-size-compared': () =>
    'only the size was compared: this backup and the earlier ones have no comparable counts',
  'restored-data-not-counted': () => 'the restored data was not counted',
  'earlier-backup-unusable': ({ subject, error }: { subject: string; error: string }) =>
    `${subject} could not be compared with an older backup, because the drill could not use the older one: ${error}`,
  'counts-file-unusable': ({ error }: { error: string }) => `${NOT_COMPARED}: ${error}`,
  'counts-file-without-tables': ({ path }: { path: string }) =>
    `${NOT_COMPARED}: ${describeWithoutTables(path)}`,
});

export const describeWithoutTables = (path: string): string =>
  `${path} lists no tables: the backup job failed to write the row counts to it`;

export const nameOfCheck = (subject: string): string =>
  `${subject}: nothing is missing compared with earlier backups`;

export const DOES_NOT_PROVE =
  'that each row and file has the contents that it had: only their number is compared';

interface Basis {
  readonly production: boolean;
  readonly backups: number;
  /** Of the others, only the size was compared. */
  readonly counted: number;
  /** When the last counted one was made. */
  readonly last: string | null;
}

/** @param options.isFurther whether the comparison with production reports a loss */
export function describeNoLoss(
  { production, backups, counted, last }: Basis,
  { isFurther }: { readonly isFurther: boolean },
): string {
  const others = [
    ...(production ? ['what production counted'] : []),
    ...(last === null || counted === 0
      ? []
      : [`${count(counted, 'backup')} before, the last of ${last.slice(0, 10)}`]),
    ...(backups > counted
      ? [`only the size of ${count(backups - counted, counted > 0 ? 'older dump' : 'earlier dump')}`]
      : []),
  ];
  return `no ${isFurther ? 'further ' : ''}loss, compared with ${others.join(' and ')}`;
}
