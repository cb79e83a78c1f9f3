// The words of the check that `restore` has left no data out.
import { defineFindings } from '../../../../model/finding.ts';

export const found = defineFindings({
  // The plan of the restore has shown the same reason.
  'data-not-restored': ({ subject, reason }: { subject: string; reason: string }) =>
    `${subject} was not restored: ${reason}`,
});

export const NAME = 'all data is restored';

export const DOES_NOT_PROVE = 'that the backup has no further data under other names';
