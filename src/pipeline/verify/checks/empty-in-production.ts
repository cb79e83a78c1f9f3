// An empty database or volume is no fault of the backup if production's manifest shows the same.
import type { Observation } from '../../../model/check.ts';
import { observed } from '../../../model/observation.ts';
import { asInProduction } from '../application/excuse.ts';
import { isAsInProduction } from './matches-production.ts';
import type { RestoredStacks } from './restored.ts';

/** @param name of the entry @param seen made by `observed`; its only possible difference is that the entry is empty */
export async function unlessEmptyInProduction(
  restored: RestoredStacks,
  name: string,
  seen: Observation,
): Promise<Observation> {
  if ('unproven' in seen || seen.differences.length === 0) return seen;
  if (!restored.found.manifests || !(await isAsInProduction(restored, name))) return seen;
  const { compared, reasons = [] } = seen;
  const findings = reasons.filter(({ is }) => is === 'fault').map(asInProduction);
  const remarks = reasons.filter(({ is }) => is === 'remark');
  return { ...seen, ...observed({ compared, differences: [], findings, remarks }) };
}
