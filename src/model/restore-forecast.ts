// What `swarm-drill restore` would say on an empty machine, as a drill and `validate` record it.
import { z } from 'zod';
import type { Fact } from './fact.ts';

const ForecastRow = z.object({
  subject: z.string(),
  detail: z.string(),
  fix: z.string().optional().describe('the remedy'),
});
export type ForecastRow = Fact<typeof ForecastRow>;

export const RestoreForecast = z.object({
  refusals: z.array(ForecastRow).describe('why the restore would refuse to start'),
  requirements: z.array(ForecastRow).describe('what the new machine must provide'),
  gaps: z
    .array(ForecastRow.extend({ isDeclared: z.boolean().describe('whether the drill declares it empty') }))
    .describe('data that would not be restored'),
  warnings: z.array(ForecastRow).describe('what else to know before a restore'),
});
export type RestoreForecast = Fact<typeof RestoreForecast>;
