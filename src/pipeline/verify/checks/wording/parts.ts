// The words of the checks of a backup that is restored in parts.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { formatSeconds } from '../../../../support/clock.ts';

type About = Pick<Check, 'name' | 'doesNotProve'>;

/** How long a full recovery would take. */
export interface Estimate {
  readonly estimateSeconds: number;
  readonly isLowerBound: boolean;
  readonly rtoSeconds: number;
}

const describeTime = ({ estimateSeconds, isLowerBound }: Estimate): string =>
  `${isLowerBound ? 'at least' : 'about'} ${formatSeconds(estimateSeconds)}`;

const compare = (estimate: Estimate, conjunction: string): string =>
  `a full recovery would take ${describeTime(estimate)}, ${conjunction} the RTO is ${formatSeconds(estimate.rtoSeconds)}`;

export const describeInTime = (estimate: Estimate): string => compare(estimate, 'and');

export const found = defineFindings({
  'part-not-measured': () => 'a part was not measured',
  'part-not-restored': () => 'a part was not restored',
  'partial-recovery-missed-rto': (params: Estimate & { isFullLonger: boolean }) =>
    `even this partial recovery missed the RTO of ${formatSeconds(params.rtoSeconds)}, and a full one would take ${params.isFullLonger ? describeTime(params) : 'at least as long'}`,
  'full-recovery-would-miss-rto': (estimate: Estimate) => compare(estimate, 'but'),
  'full-recovery-may-miss-rto': (estimate: Estimate) =>
    `${compare(estimate, 'but')}: the estimate is not exact enough to decide`,
  'full-recovery-time-unknown': (estimate: Estimate) =>
    `${describeInTime(estimate)}: only a full restore of the tar archive shows how much longer`,
});

export const aboutPart = (target: string): About => ({
  name: `${target}: the selected part was restored`,
  doesNotProve: 'that the other files can be restored: they have their turn in other drills',
});

export const OTHER_PARTS = 'files that other drills restore in rotation';

export const ABOUT_WHOLE: About = {
  name: 'a full restore would meet the RTO',
  doesNotProve: 'that it does: its time is estimated from those of the parts',
};
