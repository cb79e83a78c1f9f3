// The words of the check of a backup's age.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { NEWEST_FILE } from '../../../../sources/wording.ts';
import { formatAge, formatSeconds } from '../../../../support/clock.ts';

export type Age = {
  readonly subject: string;
  readonly path: string;
  readonly ageSeconds: number;
  readonly isDatedByNewestFile: boolean;
};

const describeAge = ({ subject, path, ageSeconds, isDatedByNewestFile }: Age): string =>
  `${subject}: ${path} is ${formatSeconds(ageSeconds)} old${isDatedByNewestFile ? ` (judging by ${NEWEST_FILE})` : ''}`;

export const found = defineFindings({
  'backup-too-old': (age: Age & { rpoSeconds: number }) =>
    `${describeAge(age)}, but the RPO is ${formatAge(age.rpoSeconds)}`,
  'backup-overdue': (age: Age & { limitSeconds: number }) => ({
    text: `${describeAge(age)}, and a drill without an RPO allows it ${formatAge(age.limitSeconds)}`,
    cause: 'the backup job has stopped',
    advice:
      'Check the log of the backup job. If the job runs less often, add the age that you accept to the drill file, such as `rpo: 8d` for a weekly job.',
  }),
});

export const ABOUT_AGE: Pick<Check, 'name' | 'doesNotProve'> = {
  name: 'the backup is recent',
  doesNotProve: 'that it was taken on time every night',
};

export const describeOldest = (ageSeconds: number, rpoSeconds: number | undefined): string =>
  `the oldest part is ${formatSeconds(ageSeconds)} old, and ${rpoSeconds === undefined ? 'no backup is overdue' : `the RPO is ${formatAge(rpoSeconds)}`}`;
