// What a report says about an upgrade rehearsal: a restore with other images than the compose files name.
import { z } from 'zod';
import { count, duration, type Fact } from './fact.ts';

export const ReplacedImage = z.object({
  service: z.string(),
  from: z.string().describe('the image in the compose file'),
  to: z.string(),
  at: z.string().optional().describe('the file and line that name the image'),
  mount: z
    .object({ from: z.string(), to: z.string(), at: z.string().optional() })
    .optional()
    .describe('set if the new image needs its data at another path: both paths, and the line of the mount'),
});
export type ReplacedImage = Fact<typeof ReplacedImage>;

export const MigrationFact = z.object({
  seconds: duration
    .nullable()
    .describe('from the start of the application until every service was up; null if one never was'),
  databases: z.array(
    z.object({
      name: z.string(),
      tables: z.array(
        z.object({
          name: z.string(),
          before: count
            .nullable()
            .describe('rows before the application started; null if it had no such table'),
          after: count.nullable(),
        }),
      ),
      uncounted: z.string().optional().describe('why `tables` is empty'),
    }),
  ),
});
export type MigrationFact = Fact<typeof MigrationFact>;
