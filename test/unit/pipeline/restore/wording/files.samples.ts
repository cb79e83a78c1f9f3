import type { found } from '../../../../../src/pipeline/restore/wording/files.ts';
import type { Samples } from '../../../../support/findings.ts';

const FILE = { subject: 'uploads', path: '2026/logo.png' };
const LISTED = { bytes: 5120, uid: 33, gid: 33, mode: '640' };

export const samples: Samples<typeof found> = {
  'restored-file-missing': [FILE],
  'restored-file-size-differs': [{ ...FILE, listedBytes: 5120, restoredBytes: 4096 }],
  'restored-file-attributes-differ': [
    { ...FILE, listed: LISTED, restored: { ...LISTED, uid: 0 } },
    { ...FILE, listed: { type: 'symlink', uid: 33, gid: 33 }, restored: LISTED },
  ],
};
