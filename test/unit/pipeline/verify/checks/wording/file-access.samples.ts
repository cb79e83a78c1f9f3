import type { found } from '../../../../../../src/pipeline/verify/checks/wording/file-access.ts';
import type { Samples } from '../../../../../support/findings.ts';

const WEB = { subject: 'uploads', service: 'web', user: '1000:1000' };

export const samples: Samples<typeof found> = {
  'service-cannot-read-files': [{ ...WEB, owner: '0:0' }, WEB],
  'workers-cannot-read-files': [{ ...WEB, owner: '0:0' }],
  'service-cannot-write-files': [
    { ...WEB, owner: '0:0', mustWrite: true },
    { ...WEB, owner: '0:0', mustWrite: false },
  ],
  'service-cannot-write-some-files': [{ subject: 'uploads', service: 'web', unwritableFiles: 3, files: 120 }],
  'file-access-no-service-started': [],
  'file-access-services-are-root': [],
  'file-access-nothing-to-test': [],
};
