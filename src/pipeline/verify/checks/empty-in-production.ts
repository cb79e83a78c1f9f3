// An empty database or volume is no fault of the backup if production's manifest shows the same.
import type { Observation } from '../../../model/check.ts';
import { excuse } from '../application/findings.ts';
import { isAsInProduction } from './matches-production.ts';
import type { RestoredStacks } from './restored.ts';

/** @param name of the entry @param seen its only possible difference is that the entry is empty */
export async function unlessEmptyInProduction(
  restored: RestoredStacks,
  name: string,
  seen: Observation,
): Promise<Observation> {
  if ('unproven' in seen || seen.differences.length === 0) return seen;
  if (!restored.found.manifests || !(await isAsInProduction(restored, name))) return seen;
  return { ...seen, differences: [], findings: seen.differences.map(excuse) };
}
