// The phases of a drill of a user's own backup job: seed, run the job on two nights, keep writing, cause a failure, recover, compare.
import { utcNow } from '../support/clock.ts';
import { step } from '../support/trace.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { JobPlan, OnSwarm, RestoreRecorder } from './job-plan.ts';
import type { Parts } from './parts.ts';
import { enterPhase, recordDisaster, runChecks } from './phases.ts';
import { startRto } from './rto.ts';
import type { RunContext } from './runtime.ts';
import { noteServiceLogs } from './service-logs.ts';
import { provision, recordTopology, startNodes } from './start-nodes.ts';
import { collectLogs } from './teardown.ts';
import { writerTo } from './writes/writer.ts';

const LATE_WRITES = 2;

export async function runJobPhases(run: RunContext<JobPlan>, parts: Parts): Promise<void> {
  const { journal } = run;
  const { plan } = run.drill;
  const { survivors, written } = await parts.reach('lab', journal, () => runUntilDisaster(run));
  await parts.reach('recovery', journal, () => recover(run, survivors));
  const { swarm } = survivors;

  enterPhase(run, 'first-response');
  const { isUp, checks, surviving, coverage } = await plan.awaitAnswer(survivors);
  if (isUp) journal.write({ event: 'mark', mark: 'first-response', at: utcNow() });

  enterPhase(run, 'verify');
  const results = await runChecks(run, await checks());
  journal.write({ event: 'surviving', ids: await surviving(written, results) });
  journal.write({ event: 'mark', mark: 'proven', at: utcNow() });
  journal.write({ event: 'coverage', rows: coverage(results) });
  await Promise.all([recordTopology(run, swarm, 'after'), noteServiceLogs(swarm)]);
  if (!results.some(({ result }) => result === 'fail')) run.options.sharedSeed?.requireNoEarlierFault();
}

async function runUntilDisaster(run: RunContext<JobPlan>) {
  const { plan } = run.drill;
  const writer = writerTo(run.journal);
  const { swarm } = await provision(run, {});

  enterPhase(run, 'seed');
  const seeded = await plan.deploy(swarm, run.scope, run.options.sharedSeed);
  await recordTopology(run, swarm, 'before');

  enterPhase(run, 'backup');
  await plan.runFirstNight(seeded);
  const app = { write: (id: string) => plan.write(seeded, id) };
  const marker = await step('write a marker into each volume and database', () =>
    writer.write(app, 'before'),
  );
  const backup = await plan.runJob(seeded, marker);

  enterPhase(run, 'drift');
  await step('write after the backup', () => writer.writeMany(app, 'late', LATE_WRITES));
  await step('collect logs', () => collectLogs(run), { harness: true });

  enterPhase(run, 'disaster');
  const written = writer.acknowledged;
  const aftermath = await plan.cause(seeded, backup, {
    recorder: recorderOf(run, swarm.site),
    lastMarker: written.at(-1) ?? marker,
  });
  recordDisaster(run, aftermath);
  return { survivors: aftermath.survivors, written };
}

const recorderOf = ({ journal, runtime, drill }: RunContext, site: Site): RestoreRecorder => ({
  onArtifact: (artifact) => journal.write({ event: 'artifact', artifact }),
  startNodes: () => startNodes(runtime, site, drill.plan),
  async pause(name, body) {
    const began = journal.now();
    const result = await step(name, body, { harness: true });
    journal.write({ event: 'paused', seconds: journal.now() - began });
    return result;
  },
});

async function recover(run: RunContext<JobPlan>, survivors: OnSwarm): Promise<void> {
  enterPhase(run, 'restore');
  const withinRto = startRto();
  try {
    await withinRto(() => run.drill.plan.recover(survivors));
  } catch (error) {
    await noteServiceLogs(survivors.swarm);
    throw error;
  }
}
