import type { found } from '../../../../../../src/pipeline/verify/baseline/volumes/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

const subject = 'shop_web.1: /srv/files';

export const samples: Samples<typeof found> = {
  'data-in-anonymous-volume': [
    { subject: 'shop_db.1', path: '/var/lib/mysql', entries: 212 },
    { subject: 'shop_cache.1', path: '/data', entries: 1 },
  ],
  'data-outside-volumes': [
    { subject: 'shop_web.1', paths: ['/srv/a.pdf'], more: 0 },
    { subject: 'shop_web.1', paths: ['/srv/a.pdf', '/srv/b.pdf', '/srv/c.pdf'], more: 9 },
  ],
  'mounted-volume-missing': [{ subject }],
  'mounted-volume-replaced': [{ subject, before: 'shop_files', now: 'anonymous' }],
  'mounted-volume-driver-changed': [{ subject, before: 'nfs', now: 'local' }],
  'mounted-volume-owner-changed': [{ subject, before: '1000:1000', now: '0:0' }],
  'mounted-volume-mode-changed': [{ subject, before: '0750', now: '0755' }],
  'mounted-volume-empty': [{ subject, entriesBefore: 12 }],
  'mounted-volume-root-unwritable': [{ subject }],
  'mounted-volume-entries-unreadable': [{ subject, entries: 12, denied: 1, deniedBefore: 0 }],
  'mounted-volume-entries-unwritable': [{ subject, entries: 12, denied: 12, deniedBefore: 2 }],
  'mounted-volume-on-more-nodes': [{ subject, volume: 'shop_files', nodes: 2, nodesBefore: 1 }],
  'no-node-meets-constraints': [{ subject: 'shop_db', volumes: ['shop_data'] }],
  'service-not-pinned': [{ subject: 'shop_db', nodes: ['m1', 'w1'], volumes: ['shop_data'] }],
};
