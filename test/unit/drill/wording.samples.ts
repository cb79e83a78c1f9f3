import type { found } from '../../../src/drill/wording.ts';
import type { Samples } from '../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'check-could-not-read': [{ error: 'db: invalid page in block 0 of relation base/16384/16385' }],
  'check-could-not-ask': [{ error: 'the drill could not make this check: permission denied' }],
  'check-crashed': [
    { error: 'rows is not iterable', isTimeout: false },
    { error: 'waited 60 s for the engine of m1', isTimeout: true },
  ],
  'nothing-to-compare': [],
  'equal-but-must-differ': [{ compared: 12 }],
};
