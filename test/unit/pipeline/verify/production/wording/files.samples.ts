import type { found } from '../../../../../../src/pipeline/verify/production/wording/files.ts';
import type { Samples } from '../../../../../support/findings.ts';

const subject = 'uploads';
const one = { subject, path: 'uploads/avatars/…', files: 1 };
const many = { subject, path: 'uploads/avatars', files: 420, bytes: 8_400_000 };
const secret = { subject, path: 'uploads/credentials.json', files: 1 };
const mount = { subject, files: 420, bytes: 8_400_000, isBindMount: false };

export const samples: Samples<typeof found> = {
  'production-directory-missing': [many, { subject, path: 'uploads/exports', files: 0 }],
  'production-mount-not-restored': [mount, { ...mount, subject: './media', isBindMount: true }],
  'production-mount-not-defined': [mount],
  'production-secret-file-missing': [{ subject, path: 'uploads/signing.key' }],
  'production-files-missing': [many, one],
  'production-files-emptied': [many],
  'files-older-than-production': [many],
  'files-smaller-than-production': [many],
  'file-size-differs-from-production': [one],
  'file-hash-differs-from-production': [one],
  'files-changed-after-manifest': [
    { subject, files: 3 },
    { subject, files: 1 },
  ],
  'production-symlinks-missing': [many, one],
  'production-symlinks-replaced': [many, one],
  'production-access-lost': [
    { ...many, original: [33, 33, 0o644], restored: [0, 0, 0o644] },
    { ...one, original: [33, 33, 0o755], restored: [33, 33, 0o644] },
  ],
  'production-files-zeroed': [secret, many],
  'secret-files-may-be-zeroed': [secret],
  'files-assumed-deleted': [
    { subject, files: 3 },
    { subject, files: 1 },
  ],
  'files-assumed-edited': [{ subject, files: 2 }],
  'owners-differ-from-production': [{ subject, files: 420 }],
  'symlinks-not-compared': [{ subject, files: 4 }],
  'production-directory-mostly-missing': [{ subject, path: `${subject}/spool`, files: 40, bytes: 52_000 }],
  'production-mount-not-listed': [{ reason: 'permission denied' }],
  'production-mount-empty': [],
};
