// The words of the checks that count what a database or another data store has after its restore.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

export const found = defineFindings({
  'database-without-rows': ({ subject }: { subject: string }) => `${subject}: the database has no rows`,
  'data-store-empty': ({
    subject,
    server,
    unit,
  }: {
    subject: string;
    server?: string | undefined;
    unit: string;
  }) => `${subject}: ${server} has no ${unit}`,
  'data-store-not-counted': ({ subject, error }: { subject: string; error: string }) =>
    `the data that was restored to "${subject}" could not be counted: ${error}`,
});

export const DOES_NOT_PROVE = 'that it has all that production had';

export const nameRowsCheck = (name: string): string => `${name}: the database has rows`;

export const describeRows = (tables: number, rows: number): string =>
  `${count(tables, 'table')} with ${count(rows, 'row')}`;

export const nameStoreCheck = (name: string): string => `${name}: the restored database contains data`;

export const describeAmount = (amount: number, unit: string): string =>
  `${amount.toLocaleString('en')} ${unit}`;
