import type { found } from '../../../../../../../src/pipeline/verify/baseline/stack/wording/data.ts';
import type { Samples } from '../../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'no-data-to-compare': [],
  'no-stable-data': [],
  'not-in-baseline': [],
  'server-unreadable': [],
  'marker-not-restored': [],
  'mounts-not-compared': [{ mounts: 'the mount "cache" is disposable (rebuilt at start)' }],
  'mounts-unproven': [
    {
      mounts: 'the mount "invoices" was empty before the backup, so its restore was not tested',
      advice: 'Write test data to it in `seed`',
    },
  ],
};
