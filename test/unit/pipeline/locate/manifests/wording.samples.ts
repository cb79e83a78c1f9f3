import type { found } from '../../../../../src/pipeline/locate/manifests/wording.ts';
import type { Samples } from '../../../../support/findings.ts';

const PATH = '/backups/swarm-drill-manifest.json.gz';

export const samples: Samples<typeof found> = {
  'manifest-search-failed': [{ error: 'restic: repository is already locked', hint: undefined }],
  'manifest-unreadable': [
    {
      path: PATH,
      error: `the manifest ${PATH} in snapshot 4f2a91c0 has the newer format 2, and this version reads format 1`,
      hint: 'Update swarm-drill on the machine that runs the drill.',
    },
  ],
  'manifest-too-old': [{ path: PATH, recoveryPoint: 'snapshot 4f2a91c0', secondsBeforeBackup: 259_200 }],
  'node-manifest-missing': [{ nodes: ['node-2', 'node-3'] }],
  'manifest-not-found': [{ pattern: PATH }],
};
