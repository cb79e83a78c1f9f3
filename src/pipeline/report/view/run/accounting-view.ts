// The section of a run's page that lists what its backups contain beside the data that drills restore.
import type { AccountedBackup, AccountedItem, Accounting } from '../../../../model/accounting.ts';
import { formatSize } from '../../../../support/size.ts';
import { capitalize, pluralize } from '../format.ts';

/** Of one backup. The file beside the page has all. */
const SHOWN_ITEMS = 100;

const STATUS: Readonly<Record<AccountedItem['status'], string>> = {
  unreadable: 'Unreadable',
  unclaimed: 'Unclaimed',
  excluded: 'Excluded',
};

export function buildAccountingView({ backups }: Accounting) {
  const open = backups.flatMap(({ items }) => items).filter(({ status }) => status !== 'excluded');
  return {
    hasOpen: open.length > 0,
    isComplete: open.length === 0 && backups.every(({ error }) => error === undefined),
    open: `${pluralize(open.length, 'item')} with ${formatSize(open.reduce((sum, { bytes }) => sum + bytes, 0))}`,
    backups: backups.map(describeBackup),
  };
}

const describeBackup = ({ name, error, restored, items }: AccountedBackup) => ({
  backup: error === undefined ? capitalize(name) : 'The contents of a backup repository could not be listed',
  summary:
    error === undefined
      ? `${restored.drills.length === 0 ? 'No drill restores any of it' : `Drills cover ${pluralize(restored.files, 'file')} with ${formatSize(restored.bytes)}`}.`
      : `Fix this error, and run the drills again: ${error}.`,
  rows: items.slice(0, SHOWN_ITEMS).map(({ kind, path, bytes, status, note = '' }) => ({
    kind: capitalize(kind),
    path,
    size: formatSize(bytes),
    status: STATUS[status],
    isOpen: status !== 'excluded',
    note,
  })),
  more: items.length > SHOWN_ITEMS ? pluralize(items.length - SHOWN_ITEMS, 'more item') : '',
});
