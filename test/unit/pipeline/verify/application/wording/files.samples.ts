import type { found } from '../../../../../../src/pipeline/verify/application/wording/files.ts';
import type { Samples } from '../../../../../support/findings.ts';

const ONE = {
  subject: 'data',
  damaged: 1,
  read: 1,
  filledWithNulls: 0,
  isSample: false,
  directories: [],
  hasMoreDirectories: false,
};
const UPLOADS = { ...ONE, subject: 'uploads', kind: 'picture' };

export const samples: Samples<typeof found> = {
  'files-damaged': [
    { ...UPLOADS, damaged: 3, read: 30, directories: ['2026'] },
    {
      ...UPLOADS,
      kind: 'document',
      damaged: 20,
      read: 1000,
      filledWithNulls: 4,
      isSample: true,
      directories: ['2026', '2025', '2024'],
      hasMoreDirectories: true,
      earlier: { damaged: 4, read: 2000 },
    },
    { ...UPLOADS, kind: 'file', damaged: 50, read: 50, filledWithNulls: 50 },
    { ...UPLOADS, kind: 'file', isSample: true },
  ],
  'git-repositories-damaged': [{ ...ONE, read: 7, directories: ['git'] }],
  'sqlite-files-damaged': [ONE],
  'sqlite-files-unchecked': [{ subject: 'data', databases: 1 }],
  'files-may-be-chunks': [{ subject: 'data', files: 12 }],
  'sqlite-full-text-index-stale': [{ subject: 'data', databases: 1 }],
  'files-replaced-by-random-bytes': [{ subject: 'uploads', replacedFiles: 380, earlierFiles: 400 }],
  'file-format-lost': [
    { subject: 'uploads', lostFiles: 40, sampledFiles: 250 },
    { subject: 'uploads', lostFiles: 1, sampledFiles: 250 },
  ],
  'file-format-unrecognised': [
    { subject: 'uploads', kind: 'picture', unrecognisedFiles: 900, files: 950, isSample: true },
    { subject: 'uploads', kind: 'document', unrecognisedFiles: 1, files: 1, isSample: false },
  ],
  'no-file-read-in-time': [],
  'no-known-file-format': [{ readFiles: 14 }],
};
