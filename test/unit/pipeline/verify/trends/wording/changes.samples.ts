import type { found } from '../../../../../../src/pipeline/verify/trends/wording/changes.ts';
import type { Samples } from '../../../../../support/findings.ts';

const dates = { earlierDate: '2026-12-20', date: '2026-12-21' };
const db = { subject: 'db', ...dates };
const uploads = { subject: 'uploads', ...dates };

export const samples: Samples<typeof found> = {
  'table-gone': [
    { ...db, table: 'carts', before: 50, now: null },
    { ...db, table: 'carts', before: 1, now: null, because: 'schema_migrations has grown' },
  ],
  'table-lost-rows': [
    { ...db, table: 'order_items', before: 59_850, now: 0 },
    { ...dates, subject: 'minio', table: 'invoices', before: 4200, now: 12, part: 'bucket', unit: 'objects' },
  ],
  'table-grew': [
    { ...db, table: 'orders', before: 20_009, now: 20_010 },
    { ...db, table: 'coupons', before: null, now: 1 },
  ],
  'production-table-missing': [{ subject: 'db', table: 'order_items', before: 59_850, now: null }],
  'fewer-rows-than-production': [
    { subject: 'db', table: 'order_items', before: 59_850, now: 0 },
    { subject: 'db', table: 'jobs', before: 12, now: 1, because: 'it drains like a queue or a cache' },
  ],
  'folder-gone': [{ ...uploads, folder: 'avatars', before: 420, now: null }],
  'folder-lost-files': [
    { ...uploads, folder: 'avatars', before: 420, now: 4 },
    { ...uploads, isTopLevel: true, before: 42, now: 1 },
    { ...uploads, before: 81_000, now: 950 },
  ],
  'folder-grew': [{ ...uploads, folder: 'avatars', before: 420, now: 431 }],
  'fewer-files-than-production': [
    { subject: 'uploads', folder: 'avatars', before: 420, now: 4 },
    { subject: 'uploads', folder: 'avatars', before: 420, now: null },
  ],
  'folder-lost-bytes': [{ ...uploads, folder: 'avatars', before: 8_400_000, now: 12_000 }],
  'dump-became-smaller': [{ ...db, before: 52_000_000, now: 4100 }],
  'fewer-files-of-owner': [{ ...uploads, owner: '33:33', before: 420, now: null }],
  'fewer-files-with-permissions': [{ ...uploads, permissions: '640', before: 420, now: 3 }],
  'fewer-objects-than-before': [{ ...db, name: 'large objects', before: 310, now: 0 }],
  'more-objects-than-before': [{ ...db, name: 'large objects', before: 310, now: 312 }],
  'fewer-objects-than-production': [{ subject: 'db', name: 'triggers', before: 4, now: 0 }],
  'files-became-smaller': [{ ...uploads, before: 0, now: 17 }],
  'smaller-file-examples': [{ subject: 'uploads', paths: ['avatars/1.png', 'avatars/2.png'] }],
  'more-flawed-files': [{ ...uploads, flaw: 'empty files', before: 2, now: 420 }],
  'database-has-flaw': [{ subject: 'db', flaw: 'sequence orders_id_seq is behind orders.id' }],
  'production-definition-missing': [{ subject: 'db', definition: 'trigger audit of orders' }],
  'definition-gone': [{ ...db, definition: 'trigger audit of orders', because: 'production still has it' }],
  'definition-changed': [{ ...db, definition: 'view open_orders' }],
  'newest-backup-gone': [{ subject: 'db', backup: 'snapshot 1a2b3c4d of 2026-12-21 02:00 UTC' }],
  'older-backups-gone': [
    {
      subject: 'db',
      before: 30,
      now: 1,
      because: '30 disappeared; the oldest backup is now from 2026-12-21',
    },
  ],
  'generated-folders-changed': [
    { subject: 'data', folders: 3, added: 1, gone: 2, earlierDate: '2026-12-20' },
  ],
};
