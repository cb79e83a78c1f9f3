// Starts the application for the first time on its nodes, and loads the fixtures.
import { runsSql } from '../../../databases/recognise.ts';
import { DEFAULT_LIMIT } from '../../../drill/rto.ts';
import { registerSecrets } from '../../../pipeline/backup/job/secrets.ts';
import { deploymentOf } from '../../../pipeline/deploy/deployment.ts';
import { readExternalValues, type ReadValue } from '../../../pipeline/deploy/externals.ts';
import { awaitHealthchecks } from '../../../pipeline/deploy/healthchecks.ts';
import { awaitServers, ON_EMPTY_VOLUMES } from '../../../pipeline/deploy/running.ts';
import { servicesToStart, type Session } from '../../../pipeline/deploy/session.ts';
import type { Before } from '../../../pipeline/verify/application/services/seen.ts';
import { type DataSet, findDataSet } from '../../../pipeline/verify/baseline/job/data-set.ts';
import { readSnapshot, type Snapshot } from '../../../pipeline/verify/baseline/job/snapshot.ts';
import { monotonic } from '../../../support/clock.ts';
import { DrillError, reasonOf, usage } from '../../../support/errors.ts';
import { harnessTimeoutIn, scaled, withScaleHint } from '../../../support/timeout-scale.ts';
import { step } from '../../../support/trace.ts';
import type { JobDrill } from '../read-job.ts';
import { awaitApplication } from '../services.ts';

/** The running application, with its fixtures. */
export interface SeededApp {
  readonly data: DataSet;
  /** The data that the application had created before the fixtures were loaded. Undefined without `seed`. */
  readonly unseeded: Snapshot | undefined;
  /** When the stacks were deployed, and their first start began, on the monotonic clock. */
  readonly deployedAt: number;
  /** When the services were started, on the monotonic clock. */
  readonly startedAt: number;
  /** The values of external secrets and configs. */
  readonly externals: readonly ReadValue[];
  /** A key for each service and each port that has started on empty volumes. */
  readonly started: readonly string[];
}

export interface FirstStart extends SeededApp {
  /** How long the fixtures took to load. */
  readonly seedSeconds: number;
}

/**
 * @param beforeFixtures is called when the application runs
 * @throws DrillError never a finding: no backup exists yet
 */
export async function startAndSeed(
  drill: JobDrill,
  session: Session,
  beforeFixtures?: () => Promise<unknown>,
): Promise<FirstStart> {
  const start = await step('start the stack', async () => {
    const externals = await deployHeld(drill, session);
    return { externals, deployedAt: monotonic(), ...(await startServices(session, () => 'unknown')) };
  }).catch(asMistake(NOT_STARTED, START_HINT));
  const readUnseeded = async (): Promise<Snapshot> =>
    readSnapshot(session, await findDataSet(session, { ...drill.declarations, withAccounts: false }));
  const [unseeded] = await Promise.all([
    drill.seed && step('record the data without fixtures', readUnseeded, { harness: true }),
    beforeFixtures?.(),
  ]);
  const began = monotonic();
  await drill.seed?.(session).catch(asMistake('the fixtures could not be loaded', SEED_HINT));
  return { ...start, unseeded, seedSeconds: monotonic() - began, data: await listData(drill, session) };
}

export const listData = ({ declarations }: JobDrill, session: Session): Promise<DataSet> =>
  step('list the volumes and databases', () => findDataSet(session, declarations));

/** Deploys the stacks. No service starts yet. @returns the values of external secrets and configs */
export async function deployHeld(
  { read: { drill, base } }: JobDrill,
  session: Session,
): Promise<ReadValue[]> {
  const { swarm, stacks, nodes } = session;
  for (const { name, labels } of nodes.nodes) await swarm.label(name, labels);
  const externals = await readExternalValues(stacks, { ...drill, base });
  await registerSecrets(
    [],
    externals.flatMap(({ kind, value }) => (kind === 'secret' ? [value] : [])),
  );
  await deploymentOf(session).deploy(externals);
  return externals;
}

/** Lets the services start, and waits for them. @param canStart as for `startDeadlines` @param notStarted begins the error */
export async function startServices(
  session: Session,
  canStart: (key: string) => Before,
  notStarted = NOT_STARTED,
): Promise<Pick<SeededApp, 'started' | 'startedAt'>> {
  await deploymentOf(session).release(scaled(DEFAULT_LIMIT));
  const startedAt = monotonic();
  const services = await awaitApplication(session, canStart);
  const [reason] = services.flatMap(({ seen: [{ trouble }] }) => trouble?.reason ?? []);
  if (reason !== undefined) throw usage(`${notStarted}: ${reason}`, withScaleHint(START_HINT));
  await awaitServers(session.swarm, servicesToStart(session).filter(runsSql), ON_EMPTY_VOLUMES);
  await awaitHealthchecks(session);
  const started = services.flatMap(({ seen }) => seen).flatMap(({ key, trouble }) => (trouble ? [] : key));
  return { started, startedAt };
}

const NOT_STARTED = 'the stack does not start on empty volumes';
const START_HINT =
  'Run the drill with `--keep`, which leaves the lab running and prints how to open a shell in it. Then read the log of the service. If the service needs the internet, add it to `leave-out` in the drill file. This error says nothing about the backup job.';
const SEED_HINT =
  'Under `seed` in the drill file, correct the step that caused this error. If the step ran before your application was ready, give the application a healthcheck in the compose file: the drill then waits for it.';

const asMistake =
  (what: string, hint: string) =>
  (error: unknown): never => {
    if (!(error instanceof DrillError) || error.blame === 'lab' || error.blame === 'usage') throw error;
    const { code, output } = error;
    throw new DrillError(`${what}: ${reasonOf(error)}`, {
      code,
      output,
      hint: harnessTimeoutIn(error) ? withScaleHint(hint) : hint,
      blame: 'usage',
    });
  };
