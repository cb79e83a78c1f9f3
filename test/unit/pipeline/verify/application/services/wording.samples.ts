import type { found } from '../../../../../../src/pipeline/verify/application/services/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

const CRASH = { subject: 'web', error: 'the log of service "web" says "the database is newer"' };
const PORT = { subject: 'web', port: 80, error: undefined };
const NEW = { workedBefore: false };
const mayLack = 'a possible cause is that there is no restore target for the volume uploads';

export const samples: Samples<typeof found> = {
  'service-not-running': [
    { ...CRASH, workedBefore: true },
    { ...CRASH, ...NEW, worksOnEmptyVolumes: true },
    { ...CRASH, ...NEW, worksOnEmptyVolumes: false },
    { ...CRASH, ...NEW, mayLack },
    CRASH,
  ],
  'service-not-started-by-runbook': [{ subject: 'worker', ...NEW }],
  'service-unhealthy': [
    { subject: 'web', error: 'ERROR: no such table: users', workedBefore: true },
    { subject: 'web', error: undefined, ...NEW, worksOnEmptyVolumes: true },
    { subject: 'web', error: undefined, ...NEW, worksOnEmptyVolumes: false },
  ],
  'port-not-listening': [
    {
      ...PORT,
      passedDeadline: 'the RTO of 10 min',
      error: 'ERROR: no such table: users',
      workedBefore: true,
    },
    { ...PORT, passedDeadline: undefined, ...NEW, worksOnEmptyVolumes: true },
    { ...PORT, passedDeadline: undefined },
  ],
  'front-page-not-answering': [{ ...PORT, workedBefore: true }],
  'front-page-failing': [
    { ...PORT, status: 500, error: 'ERROR: unknown column', ...NEW, worksOnEmptyVolumes: true },
    { ...PORT, status: 502, ...NEW, worksOnEmptyVolumes: false },
  ],
  'page-links-failing': [
    { ...PORT, failingLinks: 3, testedLinks: 40, newlyFailingLinks: 2, statuses: [500, 502] },
    {
      ...PORT,
      failingLinks: 1,
      testedLinks: 40,
      newlyFailingLinks: 1,
      statuses: [500],
      error: 'ERROR: unknown column',
    },
    { ...PORT, failingLinks: 1, testedLinks: 2, newlyFailingLinks: 0, statuses: [500], mayLack },
  ],
  'no-service-started': [{ isRestore: false }, { isRestore: true }],
  'no-http-port': [],
  'service-not-back': [{ subject: 'worker' }],
  'recovery-failed-already': [],
  'port-not-back': [{ ...PORT, port: 8080 }],
  'page-not-back': [
    { ...PORT, port: 8080, before: 200, status: 500, error: 'connection refused' },
    { ...PORT, port: 8080, before: 200, status: null },
  ],
  'health-not-back': [
    { subject: 'web', output: 'no connection to the database' },
    { subject: 'web', output: undefined },
  ],
};
