// What a step of a backup job has printed, although it exited with code 0. A step that fails has its output in its error.
import { z } from 'zod';
import type { Fact } from './fact.ts';

export const JobOutputFact = z.object({
  of: z.string().describe('the step, such as: the backup job in the service "db"'),
  node: z.string().optional(),
  output: z.string().describe('its last lines, without known secrets'),
  errors: z.array(z.string()).describe('the first lines that read like errors, each once'),
});
export type JobOutputFact = Fact<typeof JobOutputFact>;

/** Advice that is written for production points to the job's log. In a backup job drill, that log was destroyed with the nodes. */
export const pointToJobOutput = (advice: string): string =>
  advice.replaceAll(/the log of the (?:backup )?job(?: that writes it)?/g, "the job's output in the report");
