// The words of the check that a dump is not the same one each night.
import type { Check } from '../../../../model/check.ts';
import { defineFindings } from '../../../../model/finding.ts';

export const found = defineFindings({
  'dump-unchanged': ({ subject, since, date }: { subject: string; since: string; date: string }) => ({
    text: `${subject}: the dump of ${date} has no date in it, and has been byte for byte the same since ${since} or earlier`,
    cause: 'the dump job has stopped, and another job copies its last dump',
    advice:
      'Check the log of the job that writes the dump. If it runs, and nobody writes to this database, accept the dump as idle',
  }),
  'no-earlier-dump': () => 'there is no dump of an earlier day to compare with',
});

export const ABOUT_RENEWAL: Pick<Check, 'name' | 'doesNotProve'> = {
  name: 'the dump is not a copy of an old one',
  doesNotProve: 'that the dump job still runs, if it stopped less than a week ago',
};

/** @param accepted how many dumps are accepted as idle */
export const describeRenewed = (accepted: number): string =>
  `no dump has been the same for a week${accepted > 0 ? ', unless it is accepted as idle' : ''}`;
