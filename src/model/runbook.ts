// What a runbook of the user's did, line by line, as a drill rehearsed it.
import { z } from 'zod';
import { count, duration, type Fact, hex64 } from './fact.ts';

const lineNumber = z.int().min(1);

/** The note on a line that failed, unless it may fail or ended the runbook. */
export const RUNBOOK_CONTINUED = 'the runbook continued';

export const RunbookFact = z.object({
  file: z.string().describe('name of the script or page'),
  digest: hex64.describe('keyed digest of the file, hexadecimal: which procedure was rehearsed'),
  exitCode: z.int().nullable().describe('null if it did not end by itself'),
  seconds: duration.describe('from its first line to its end'),
  programs: z
    .array(z.string())
    .optional()
    .describe('what it has started on the manager, besides the programs that every machine has'),
  steps: z
    .array(
      z.object({
        name: z.string().describe('the heading above it'),
        first: lineNumber,
        last: lineNumber,
        mayFail: z.boolean().describe('an error in it is no failure'),
      }),
    )
    .describe('blocks of a page in Markdown, in order; a script has none'),
  lines: z
    .array(
      z.object({
        line: lineNumber,
        text: z.string().describe('as written, without secrets'),
        seconds: duration.nullable().describe('all its times together; null if it did not run'),
        times: count.describe('how often it ran'),
        exitCode: z.int().nullable().describe('of a failure, else null'),
        note: z.string().optional().describe('one sentence, such as "the runbook continued"'),
      }),
    )
    .describe('the whole file, including lines that are no commands'),
});
export type RunbookFact = Fact<typeof RunbookFact>;
