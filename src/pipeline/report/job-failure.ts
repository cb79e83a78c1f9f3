// What a backup job drill has lost, and so what its texts may say about the backup.
import type { DisasterFact } from '../../model/failure.ts';
import type { Report } from './schema.ts';

const RESTORE_ALL = ['total-loss', 'backup-fails', 'noticed-late'];

/** Whether it is a failure that nodes or data may survive. A backup job drill without `disaster` is a total loss. */
export const isPartialLoss = (disaster: Pick<DisasterFact, 'name'> | undefined): boolean =>
  disaster !== undefined && !RESTORE_ALL.includes(disaster.name);

/** Whether the drill had such a failure, and its recovery read nothing from the backup. */
export const restoredNothing = ({ job, artifacts }: Report): boolean =>
  isPartialLoss(job?.disaster) && artifacts.length === 0;
