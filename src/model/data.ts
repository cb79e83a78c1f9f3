// How much of one database or volume was restored. Reports show a row for each.
import { z } from 'zod';
import { count, type Fact } from './fact.ts';

export const DataFact = z.object({
  name: z.string().describe('the database or volume'),
  unit: z.string().describe('what is counted, in the plural: rows, files, keys'),
  restored: count,
  tables: count.optional(),
  bytes: count.optional(),
  expected: z.object({ count, from: z.enum(['fixtures', 'production', 'previous backup']) }).optional(),
  changed: count.optional().describe('restored with other contents; part of `restored` and of `expected`'),
  missing: count.optional().describe('part of `expected` only'),
  added: count.optional().describe('part of `restored` only'),
  notCompared: count.optional().describe('part of neither `restored` nor `expected`'),
  history: z
    .array(z.object({ takenAt: z.iso.datetime(), count }))
    .optional()
    .describe('the same count in earlier backups, oldest first'),
  backups: z
    .object({ count, oldestAt: z.iso.datetime() })
    .optional()
    .describe('the backups of it that the repository has'),
});
export type DataFact = Fact<typeof DataFact>;

/** For a drill that has seeded the data itself. */
export const comparedWithFixtures = (
  name: string,
  unit: string,
  { restored, expected }: { readonly restored: number; readonly expected: number },
): DataFact => ({ name, unit, restored, expected: { count: expected, from: 'fixtures' } });
