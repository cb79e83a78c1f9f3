// Faults that the checks of this program found. A control breaks one thing on purpose in a drill, and one check has to fail.
// `npm run controls` runs the controls and writes faults.json, which ships with the program: those who run drills have no tests.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { CheckResult } from '../../../model/check.ts';
import { Fault, type FAULT_STATES } from '../format/predicate.ts';

const FaultRecord = z.object({
  schema: z.literal('swarm-drill/faults@1'),
  faults: z.array(Fault.omit({ caught: true })),
});

const FAULTS_FILE = join(import.meta.dirname, 'faults.json');

/** Returns the record; an empty one if the file is missing or damaged, since evidence never stops a run. */
export async function readFaults(file = FAULTS_FILE): Promise<readonly Fault[]> {
  try {
    const { faults } = FaultRecord.parse(JSON.parse(await readFile(file, 'utf8')));
    return faults.map((fault) => ({ ...fault, caught: true }));
  } catch {
    return [];
  }
}

type Identity = Pick<CheckResult, 'name' | 'kind' | 'definition'>;

/**
 * Whether the fault tried this built-in check. It never tried what a user wrote: all expectations share one kind, whatever they ask, and
 * a user's check may have the name of a built-in one.
 */
export const wasMadeFor = (fault: Fault, { name, kind, definition }: Identity): boolean =>
  kind === undefined
    ? fault.check === name && fault.definition === definition
    : kind !== 'expectation' && fault.kind === kind;

/** Returns which faults a check has found. Those of another definition do not count: it may have lost what found them. */
export function findCaught(
  check: Identity,
  faults: readonly Fault[],
): { readonly caught: string[] | null; readonly faults: (typeof FAULT_STATES)[number] } {
  const { definition } = check;
  // Without a recorded definition, no fault can be credited to the check.
  const all = definition === undefined ? [] : faults.filter((fault) => wasMadeFor(fault, check));
  const current = all.filter((fault) => fault.definition === definition);
  if (current.length === 0) return { caught: null, faults: all.length > 0 ? 'outdated' : 'none' };
  return { caught: current.map(({ fault }) => fault), faults: 'recorded' };
}
