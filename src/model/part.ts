// A backup that comes back in parts: how much one drill restored, and how much all drills have.
import { z } from 'zod';
import { count, duration, type Fact } from './fact.ts';

/** What was restored within so many days counts as recent. */
export const RECENT_DAYS = 30;

const Amount = z.object({ files: count, bytes: count });
export type Amount = Fact<typeof Amount>;

export const PartFact = z.object({
  of: z.string().describe('the entry of the drill file'),
  all: Amount.describe('what the backup has'),
  restored: Amount.describe('by this drill; nothing if its part was not restored'),
  recent: Amount.describe(`of the backup, what drills have restored within the last ${RECENT_DAYS} days`),
  never: z
    .array(
      Amount.extend({
        folder: z.string().describe('at the top; `.` for files in none, `*` for all others'),
        isWhole: z.boolean(),
      }),
    )
    .describe('what no drill has restored, the largest first; `isWhole` if that is all of the folder'),
  tooLarge: count.optional().describe('files that fit into no part, if there are any'),
  estimate: z
    .object({
      seconds: duration.describe('that a restore of all files would take'),
      isLowerBound: z.boolean().describe('a tar was read whole, and only the part was written'),
      method: z.string(),
    })
    .nullable(),
});
export type PartFact = Fact<typeof PartFact>;

/** How much of a backup one drill restores. */
export type PartSize = { readonly bytes: number } | { readonly share: number };
