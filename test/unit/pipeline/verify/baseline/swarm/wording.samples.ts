import type { found } from '../../../../../../src/pipeline/verify/baseline/swarm/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'subnet-outside-pool': [{ leader: 'm1', subnet: '10.0.1.0/24', subnetSize: 26, pools: ['10.90.0.0/16'] }],
  'identity-missing': [{ subject: 'node w1' }],
  'identity-unexpected': [{ subject: 'node w2' }],
  'identity-changed': [{ subject: 'cluster', difference: 'was "k3v9x1c7qz0m", is "p8d2h5n4wy6t"' }],
  'root-certificate-changed': [],
  'root-certificate-rotating': [],
  'manager-not-active': [{ subject: 'm1', state: 'locked' }],
  'autolock-off': [],
  'manager-key-not-encrypted': [{ subject: 'm2' }],
  'manager-not-locked': [{ subject: 'm2', state: 'active' }],
  'unlock-key-rejected': [{ subject: 'm2', error: 'invalid key' }],
  'raft-has-wrong-address': [
    { subject: 'm1', expected: '172.30.0.5', address: '172.30.0.2' },
    { subject: 'm1', expected: '172.30.0.5', address: '' },
  ],
  'raft-lists-lost-manager': [{ subject: 'm3', address: '172.30.0.4' }],
  'node-knows-no-manager': [{ subject: 'w1' }],
  'node-has-wrong-manager-address': [{ subject: 'w1', address: '172.30.0.2' }],
  'no-manager-reachable': [{ expected: 3, error: 'the swarm does not have a leader' }],
  'manager-count-wrong': [{ expected: 3, reachable: ['m1', 'm2'] }],
  'replaced-manager-in-quorum': [{ subject: 'm3', nodeId: 'r4j7b2s9ue1a' }],
  'leader-count-wrong': [{ leaders: 0 }],
  'only-one-manager': [{ subject: 'm1' }],
  'no-write-after-leader-loss': [{ subject: 'm1', error: 'the swarm does not have a leader' }],
  'new-task-not-running': [{ subject: 'web', error: 'waited 60 s for a new task of web: the old one runs' }],
  'baseline-lacks-mounted-files': [{ files: [{ file: '/run/secrets/key in web', reason: 'no task runs' }] }],
  'engine-version-wrong': [{ subject: 'm1', expected: '28', version: '27.5.1' }],
  'node-not-active': [
    { subject: 'w1', state: 'inactive', error: '' },
    { subject: 'm1', state: 'error', error: 'certificate has expired' },
  ],
  'node-certificate-expired': [{ subject: 'w1', expiredAt: '2026-12-19T03:00:00.000Z' }],
};
