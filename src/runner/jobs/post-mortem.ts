// Cleans up after a drill whose process died: records why it ended, and removes its Docker objects.
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CleanupFact, JournalEvent } from '../../drill/events.ts';
import type { Drill } from '../../drill/plan.ts';
import { spareOf } from '../../drill/spare.ts';
import { type Cause, recordUnstarted } from '../../drill/verdict/unstarted.ts';
import { connect } from '../../lab/engine/connect.ts';
import { DRILL_LABEL, RUN_LABEL } from '../../lab/labels.ts';
import type { LabFacts } from '../../lab/lab.ts';
import { findLabelled, removeLabelled } from '../../lab/sweep.ts';
import { parseJournal, selectEvents } from '../../formats/journal/reader.ts';
import { JOURNAL_FILE } from '../../pipeline/report/write.ts';
import { countEach } from '../../support/count.ts';
import { reasonOf } from '../../support/errors.ts';
import { drillOptions, type RunSettings } from './settings.ts';

interface Death {
  readonly end: Cause;
  /** The name of the drill. */
  readonly drill: string;
  readonly run: Pick<RunSettings, 'id' | 'keep' | 'directory'>;
  readonly lab: LabFacts;
  /** Whether the engine answers. */
  readonly isReachable: boolean;
}

/** Writes the journal of a drill that was not started. */
export const recordNotStarted = (run: RunSettings, drill: Drill, why: Cause): Promise<void> => {
  const options = drillOptions(run, drill.name);
  return recordUnstarted(
    options.dir,
    { ...why, hint: why.hint ?? 'Look for an error message of this drill earlier in the output of the run.' },
    { drill, options },
  );
};

/** @returns false if there is no journal to complete */
export async function completeJournal(death: Death): Promise<boolean> {
  const file = join(death.run.directory, death.drill, JOURNAL_FILE);
  const text = await readFile(file, 'utf8').catch(() => undefined);
  if (text === undefined) return false;
  const { events } = parseJournal(text);
  if (selectEvents(events, 'end').length > 0) return true;
  // Clean up before writing, because the drill's leftovers may have filled the disk.
  const cleanup = death.isReachable && !death.run.keep ? await removeObjects(death) : undefined;
  if (death.isReachable && death.run.keep) await removeObjects({ ...death, drill: spareOf(death.drill) });
  const clock = clockOf(events);
  const write = (event: object): Promise<void> =>
    appendFile(file, `${JSON.stringify({ t: clock(), ...event })}\n`);
  // The last line may be truncated.
  if (text !== '' && !text.endsWith('\n')) await appendFile(file, '\n');
  const { reason, detail = reason, hint } = death.end;
  await write({
    event: 'failed',
    phase: selectEvents(events, 'phase').at(-1)?.phase ?? 'plan',
    blame: 'harness',
    reason,
    detail,
    ...(hint !== undefined && { hint }),
  });
  if (cleanup) await write({ event: 'cleanup', cleanup });
  return true;
}

/**
 * Returns a clock in the journal's seconds. It uses UTC, because the monotonic clock ended with the drill's
 * process.
 */
function clockOf(events: readonly JournalEvent[]): () => number {
  const dated = events.find((event) => 'at' in event);
  const origin = dated ? Date.parse(dated.at) - dated.t * 1000 : Date.now();
  const last = events.at(-1)?.t ?? 0;
  return () => Math.max(last, (Date.now() - origin) / 1000);
}

/** Removes the drill's Docker objects by label, which leaves those of other drills alone. */
async function removeObjects({ lab, run, drill }: Death): Promise<CleanupFact> {
  const engine = connect(lab.host);
  const labels = [`${RUN_LABEL}=${run.id}`, `${DRILL_LABEL}=${drill}`];
  try {
    const before = await findLabelled(engine, ...labels);
    const errors = await removeLabelled(engine, ...labels);
    const after = await findLabelled(engine, ...labels);
    return {
      before: countEach(before),
      after: countEach(after),
      leaked: Object.values(after).flat(),
      errors,
    };
  } catch (error) {
    return { before: {}, after: {}, leaked: [], errors: [reasonOf(error)] };
  }
}
