import type { found } from '../../../../../src/pipeline/verify/baseline/wording.ts';
import type { Samples } from '../../../../support/findings.ts';

const subject = '/run/secrets/db_password in web';

export const samples: Samples<typeof found> = {
  'attempt-failed-differently': [{ expected: '/wrong password/', error: 'repository does not exist' }],
  'inventory-object-missing': [{ kind: 'secrets', subject: 'db_password' }],
  'inventory-object-unexpected': [{ kind: 'networks', subject: 'restore_net' }],
  'inventory-object-changed': [
    { kind: 'services', subject: 'web', field: '.Mode.Replicated.Replicas', difference: 'was 3, is 1' },
  ],
  'mounted-file-missing': [{ subject }],
  'mounted-file-unexpected': [{ subject }],
  'mounted-file-changed': [{ subject }],
  'mounted-file-unreadable': [{ subject, difference: `was "${'9f86d081'.repeat(8)}", is "no task runs"` }],
  'kernel-lacks-ipvs': [],
  'routing-mesh-not-answering': [
    { subject: 'w1', error: 'waited 45 s for an answer from w1: HTTP/1.1 502 Bad Gateway' },
  ],
  'service-lacks-tasks': [
    { subject: 'web', difference: 'web runs 0 of 1 tasks (pending: no suitable node)' },
  ],
  'tasks-not-converged': [{ error: 'waited 30 s for the services: web runs 0 of 1 tasks (starting)' }],
};
