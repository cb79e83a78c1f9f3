import type { found } from '../../../../../../../src/pipeline/verify/baseline/job/nights/wording.ts';
import type { Samples } from '../../../../../../support/findings.ts';

const error = 'db: /shop.sql.gz: the dump is empty';
const dump = { subject: 'db', path: '/shop.sql.gz' };

export const samples: Samples<typeof found> = {
  'second-night-failed': [{ error: 'the backup job backup.sh exited with code 1' }],
  'second-night-lost-backup': [{ error: 'db: no /shop-*.sql in directory /mnt/backups' }],
  'first-night-only': [{ subject: 'db' }],
  'changes-not-backed-up': [{ subject: 'uploads', lacks: 'changed' }],
  'removed-data-returns': [{ subjects: ['uploads'] }],
  'second-night-not-seen': [{ subjects: ['uploads'] }],
  'not-written-again': [dump],
  'not-aged': [
    { unaged: ['the date in /mnt/backups/last-run'], error: 'the backup job backup.sh exited with code 1' },
  ],
  'increment-not-applied': [{ error: 'archive 2027-01-06.tar is incremental' }],
  'one-night-only': [],
  'backup-on-lost-node': [{ address: 'backups', place: 'a local volume' }],
  'storage-assumed-to-survive': [
    { addresses: ['/mnt/backups'] },
    { addresses: ['backups'], reason: 'rclone copies it to the office' },
  ],
  'failure-hidden': [{ servers: ['db'], error }],
  'failed-job-lost-backup': [dump],
  'job-needs-no-connection': [{ servers: ['db'] }],
  'loop-has-no-exit-code': [{ services: ['backup'] }],
  'no-earlier-backup': [dump],
  'only-older-backup': [dump],
  'earlier-backup-in-pieces': [{ subject: 'uploads', path: '/uploads' }],
};
