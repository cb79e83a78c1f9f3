// Records which faults the checks found in controls. A run's evidence repeats it, so that a reader sees that the checks can fail.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Fault } from '../../src/records/evidence/format/predicate.ts';
import { readFaults } from '../../src/records/evidence/statement/faults.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { utcNow } from '../../src/support/clock.ts';
import { withLock } from '../../src/support/lock.mjs';
import { resultOf } from './control.ts';
import { ROOT } from './program.ts';

const FAULTS_FILE = join(ROOT, 'src/records/evidence/statement/faults.json');

/** `npm run controls` sets it: other runs of the tests leave the work tree as it is. */
const isRecording = process.env['SWARM_DRILL_RECORD_FAULTS'] === '1';

/**
 * Records whether the check failed because of the fault. Call it before the expectations: a fault that is no longer found leaves the record.
 * @param fault what was broken on purpose, in words that a reader of the evidence understands
 * @param caught Default: whether the check failed
 */
export async function recordFault(
  report: Report,
  name: string,
  fault: string,
  caught = resultOf(report, name).result === 'fail',
): Promise<void> {
  const { kind, definition } = resultOf(report, name);
  if (!isRecording || definition === undefined) return;
  const tool = report.environment?.tool ?? 'unknown';
  await addFault({
    check: name,
    ...(kind !== undefined && { kind }),
    definition,
    fault,
    caught,
    at: utcNow(),
    tool,
  });
}

/** Replaces what is recorded of the same fault; nothing does if the check did not find it. A line for each, in a fixed order: a change shows only what changed. */
export async function addFault(added: Fault, file = FAULTS_FILE): Promise<void> {
  const keyOf = ({ check, kind, fault }: Fault): string => `${kind ?? check}: ${fault}`;
  await withLock(file, async () => {
    const others = (await readFaults(file)).filter((fault) => keyOf(fault) !== keyOf(added));
    const faults = [...others, ...(added.caught ? [added] : [])]
      .toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
      .map(({ caught: _, ...fault }) => JSON.stringify(fault));
    await writeFile(file, `{ "schema": "swarm-drill/faults@1", "faults": [\n${faults.join(',\n')}\n] }\n`);
  });
}
