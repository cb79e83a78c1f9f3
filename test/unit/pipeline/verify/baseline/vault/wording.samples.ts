import type { found } from '../../../../../../src/pipeline/verify/baseline/vault/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'vault-encryption-not-declared': [],
  'vault-file-not-encrypted': [{ path: 'stream/db/dump.sql', canary: 'canary-5f3a9c1e' }],
  'vault-accepts-wrong-key': [],
  'vault-shares-container': [{ subject: 'm1' }],
  'vault-shares-volume': [{ subject: 'm1', volume: 'vault-data' }],
  'vault-shares-network': [{ subject: 'm1', network: 'vault-net' }],
  'vault-restarted': [],
  'vault-gateway-has-volume': [{ volume: 'spool' }],
};
