// The phases of a drill that restores a stored backup: nothing is seeded, backed up or destroyed here, the swarm is empty.
import type { ArtifactFact } from '../model/artifact.ts';
import { utcNow } from '../support/clock.ts';
import { step } from '../support/trace.ts';
import type { Parts } from './parts.ts';
import { enterPhase, runChecks } from './phases.ts';
import type { BackupPlan, LostBackupPlan } from './stored-plan.ts';
import type { RunContext } from './runtime.ts';
import { noteServiceLogs } from './service-logs.ts';
import { provision, recordTopology } from './start-nodes.ts';

type StoredRun = RunContext<BackupPlan | LostBackupPlan>;

const canRestore = (run: StoredRun): run is RunContext<BackupPlan> => 'restore' in run.drill.plan;

export async function runStoredPhases(run: StoredRun, parts: Parts): Promise<void> {
  // This part is empty: the site is opened with the swarm, and reused when a watched drill restores again.
  await parts.reach('lab', run.journal, async () => {});
  await (canRestore(run) ? restoreAndVerify(run, parts) : findBackup(run));
}

async function restoreAndVerify(run: RunContext<BackupPlan>, parts: Parts): Promise<void> {
  const { journal } = run;
  const { reports, objectives, isGivenDump } = run.options;
  const { plan } = run.drill;
  const { swarm, found, ...before } = await parts.reach('recovery', journal, () => restoreOnEmptySwarm(run));
  const restored = plan.expecting(before);

  enterPhase(run, 'first-response');
  const { answered } = await plan.answers({ restored, reports });
  if (answered) journal.write({ event: 'mark', mark: 'first-response', at: utcNow() });

  enterPhase(run, 'verify');
  const results = await runChecks(run, plan.verify({ restored, reports, rpo: objectives.rpo, isGivenDump }));
  journal.write({ event: 'mark', mark: 'proven', at: utcNow() });
  await recordTopology(run, swarm, 'after');
  await plan.recordFacts?.({ restored });
  // Collect the logs now, because the remaining checks replace the containers.
  await noteServiceLogs(swarm);
  const spare = run.spare && (async () => plan.expecting({ restored: await run.spare?.(found) }));
  results.push(...(await runChecks(run, plan.controls({ restored, reports, spare }))));
  journal.write({ event: 'coverage', rows: plan.coverage({ restored, results }) });
}

/** A missing backup is already the drill's result, so no node starts before it is found. */
function findBackup(run: StoredRun): Promise<unknown> {
  enterPhase(run, 'backup');
  const { at, reports, ordinaryRuns } = run.options;
  return step('find the backup', () => run.drill.plan.find({ at, reports, ordinaryRuns }));
}

async function restoreOnEmptySwarm(run: RunContext<BackupPlan>) {
  const { journal } = run;
  const { plan } = run.drill;
  const found = await findBackup(run);
  await recordForecast(run, found);

  const { swarm } = await provision(run, { data: plan.leastSpace?.({ found }) });

  enterPhase(run, 'disaster');
  journal.write({ event: 'proof', rows: await plan.prepare({ swarm, found }) });
  journal.write({ event: 'mark', mark: 'disaster', at: utcNow() });

  enterPhase(run, 'restore');
  const onArtifact = (artifact: ArtifactFact): void => journal.write({ event: 'artifact', artifact });
  const restored = await plan.restore({ swarm, found, onArtifact }).catch(async (error: unknown) => {
    await noteServiceLogs(swarm);
    throw error;
  });
  journal.write({ event: 'adapted', differences: plan.differences({ restored }) });
  return { swarm, found, restored };
}

/** Runs before the disaster, so that it is not part of the recovery time. */
async function recordForecast(
  { drill, options: { forecastRestore }, journal }: RunContext,
  found: unknown,
): Promise<void> {
  if (!drill.plan.isRestorable || !forecastRestore) return;
  const forecast = await step(
    'check whether a real restore could use this backup',
    () => forecastRestore(drill, found),
    { harness: true },
  );
  journal.write({ event: 'restore-forecast', ...forecast });
}
