// What a drill of a backup job records about its failure, if its file has `disaster`.
import { z } from 'zod';
import type { Fact } from './fact.ts';

const SkippedFailure = z.object({
  name: z.string().describe('as in `disaster`, with its node or restore target if it has one'),
  reason: z.string().describe('why it does not apply to this application, or why the drill file skips it'),
  line: z.string().optional().describe('the line of the drill file that would make it apply'),
});
export type SkippedFailure = Fact<typeof SkippedFailure>;

export const DisasterFact = z.object({
  name: z.string().describe('as in `disaster`, such as `power-cut`'),
  notTested: z.string().optional().describe('what the lab cannot simulate of this failure, as a sentence'),
  skipped: z.array(SkippedFailure).optional().describe('the failures that `disaster` leaves out'),
  isProcessCrash: z
    .literal(true)
    .optional()
    .describe('set if the lab could only kill processes for a power cut'),
});
export type DisasterFact = Fact<typeof DisasterFact>;

/** What is left of a power cut on an engine that can't drop writes. */
export const PROCESS_CRASH = {
  isProcessCrash: true,
  notTested:
    'Unsynced writes were not tested: the lab could not put the volumes on a loop device, so it only killed the processes.',
} as const;

/** The shell variable that names the drill of the stored backup, in the commands of a recovery. */
export const DRILL_VARIABLE = 'DRILL';
