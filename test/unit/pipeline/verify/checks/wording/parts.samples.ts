import type { found } from '../../../../../../src/pipeline/verify/checks/wording/parts.ts';
import type { Samples } from '../../../../../support/findings.ts';

const RTO = { isLowerBound: false, rtoSeconds: 3600 };

export const samples: Samples<typeof found> = {
  'part-not-measured': [],
  'part-not-restored': [],
  'partial-recovery-missed-rto': [
    { estimateSeconds: 36_000, ...RTO, isFullLonger: true },
    { estimateSeconds: 5400, ...RTO, isFullLonger: false },
  ],
  'full-recovery-would-miss-rto': [{ estimateSeconds: 9000, ...RTO }],
  'full-recovery-may-miss-rto': [{ estimateSeconds: 3900, ...RTO }],
  'full-recovery-time-unknown': [{ estimateSeconds: 1200, ...RTO, isLowerBound: true }],
};
