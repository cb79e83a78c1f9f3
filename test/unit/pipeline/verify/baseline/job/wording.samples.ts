import type { found } from '../../../../../../src/pipeline/verify/baseline/job/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

const db = { service: 'db', at: 'deploy/shop.yml, line 3' };
const cache = { service: 'sessions', at: 'deploy/shop.yml, line 20' };
const unsafe = { ...db, settings: [{ name: 'fsync', value: 'off', safe: 'on' }] };
const loss = { lost: 20, seconds: 1.5 };
const elsewhere = { mount: 'volume uploads', node: 'worker-1', jobNode: 'manager-1' };

export const samples: Samples<typeof found> = {
  'not-restarted': [
    { ...db, isProject: true },
    { ...db, isProject: false },
  ],
  'job-on-other-node': [{ ...elsewhere, service: 'backup', at: 'deploy/shop.yml, line 12' }, elsewhere],
  'nodes-not-recovered': [{ nodes: ['manager-2', 'manager-3'] }],
  'quorum-not-restored': [{ running: 1, managers: 3 }],
  'data-not-survived': [
    { subject: 'database shop', names: ['orders'], total: 1 },
    { subject: 'volume uploads', names: [], total: 0 },
  ],
  'data-rolled-back': [{ subject: 'volume uploads' }],
  'commits-lost': [
    { ...unsafe, ...loss },
    { ...db, settings: [], ...loss },
  ],
  'commits-lost-beyond-rpo': [{ ...unsafe, ...loss, rpo: 1 }],
  'commits-lost-within-rpo': [{ ...unsafe, ...loss }],
  'commits-kept-by-chance': [unsafe],
  'commits-refused': [
    { service: 'replica', error: 'cannot execute CREATE SCHEMA in a read-only transaction' },
  ],
  'commits-not-comparable': [{ service: 'db' }],
  'saves-too-rarely': [{ ...cache, interval: 3600, rpo: 300 }],
  'saves-periodically': [{ service: 'sessions', interval: 3600 }],
  'never-saves': [cache],
};
