import type { found } from '../../../../../../../src/pipeline/verify/baseline/job/placement/wording.ts';
import type { Samples } from '../../../../../../support/findings.ts';

const db = { service: 'db', at: 'deploy/shop.yml, line 3' };
const placed = { ...db, volume: 'data', home: 'manager-1', node: 'worker-1', isBackup: false };
const path = '/var/lib/postgresql/data';
const pins = [{ constraints: 'node.labels.data == true', services: ['db', 'backup'] }];

export const samples: Samples<typeof found> = {
  'started-on-empty-volume': [placed],
  'may-start-on-empty-volume': [placed, { ...placed, service: 'backup', isBackup: true }],
  'pinned-only-by-directory': [{ ...placed, directory: '/srv/uploads' }],
  'placement-not-tested': [
    { shared: ['volume uploads'], pins: [] },
    { shared: ['volume uploads', 'bind mount /srv/media'], pins },
  ],
  'anonymous-volume-lost': [{ ...db, path }],
  'volume-above-data': [{ ...db, path, mount: 'volume db', mountedAt: '/var/lib/postgresql' }],
};
