// Simulates production: deploys the stacks beside the lab's backup servers, and loads the fixtures.
import { tmpdir } from 'node:os';
import { runsSql } from '../../databases/recognise.ts';
import { DEFAULT_LIMIT } from '../../drill/rto.ts';
import { monotonic } from '../../support/clock.ts';
import { DrillError, reasonOf, usage } from '../../support/errors.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { showFixtures } from '../../support/redaction/fixtures.ts';
import type { Scope } from '../../support/scope.ts';
import { harnessTimeoutIn, scaled, withScaleHint } from '../../support/timeout-scale.ts';
import { reportFact, step } from '../../support/trace.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { Before } from '../../pipeline/verify/application/services/seen.ts';
import { putFoldersOnDisk } from '../../pipeline/deploy/database-folders.ts';
import { deploymentOf } from '../../pipeline/deploy/deployment.ts';
import { readExternalValues, type ReadValue } from '../../pipeline/deploy/externals.ts';
import { awaitServers, ON_EMPTY_VOLUMES } from '../../pipeline/deploy/running.ts';
import { servicesToStart, type Session } from '../../pipeline/deploy/session.ts';
import { addedVolumes } from '../../project/drill-file/targets.ts';
import { awaitHealthchecks } from '../../pipeline/deploy/healthchecks.ts';
import { type DataSet, findDataSet } from '../../pipeline/verify/baseline/job/data-set.ts';
import { readSnapshot, type Snapshot } from '../../pipeline/verify/baseline/job/snapshot.ts';
import { Calendar } from './nights/calendar.ts';
import type { JobDrill } from './read-job.ts';
import { registerSecrets } from '../../pipeline/backup/job/secrets.ts';
import { awaitApplication } from './services.ts';
import { type OpenStorage, openStorage } from '../../pipeline/backup/storage/open-storage.ts';

export interface Seeded {
  readonly session: Session;
  readonly storage: OpenStorage;
  readonly calendar: Calendar;
  readonly data: DataSet;
  /** The data that the application had created before the fixtures were loaded. Undefined without `seed`. */
  readonly unseeded: Snapshot | undefined;
  /** When the services were started, on the monotonic clock. */
  readonly startedAt: number;
  /** The values of external secrets and configs. */
  readonly externals: readonly ReadValue[];
  /** A private directory of this machine, for the copy of the backup. */
  readonly directory: string;
  /** Whether a service or a port has started on empty volumes. */
  readonly canStart: (key: string) => Before;
}

/** @throws DrillError never a finding: no backup exists yet */
export async function deploySeeded(drill: JobDrill, swarm: Swarm, scope: Scope): Promise<Seeded> {
  const { stacks, env, leftOut, allowed, nodes, targets } = drill.read;
  const folder = await createPrivateFolder({ at: tmpdir() });
  scope.defer('remove the backup and the baseline', async () => {
    showFixtures(false);
    await folder[Symbol.asyncDispose]();
  });
  showFixtures(true);
  const { ofProject } = drill;
  const ofStacks = { stacks, env, leftOut, allowed, nodes };
  const plain = { ...ofStacks, swarm, ofProject, addedVolumes: addedVolumes(targets) };
  await putFoldersOnDisk(plain);
  const storage = await openStorage(plain, drill.storage);
  reportFact({ event: 'adapted', differences: storage.differences });
  const session = { ...plain, reach: storage.reach };
  const { started, ...ofStart } = await step('start the stack', () => start(drill, session)).catch(
    asMistake(NOT_STARTED, START_HINT),
  );
  const readUnseeded = async (): Promise<Snapshot> =>
    readSnapshot(session, await findDataSet(session, { ...drill.declarations, withAccounts: false }));
  const unseeded =
    drill.seed && (await step('record the data without fixtures', readUnseeded, { harness: true }));
  await drill.seed?.(session).catch(asMistake('the fixtures could not be loaded', SEED_HINT));
  const data = await step('list the volumes and databases', () => findDataSet(session, drill.declarations));
  const canStart = (key: string): Before => (started.has(key) ? 'works' : 'fails');
  const calendar = new Calendar(drill, session, storage);
  return { session, storage, calendar, data, unseeded, ...ofStart, directory: folder.path, canStart };
}

/** Deploys the stacks, and waits for them. `started` has a key for each running service and each open port. */
async function start(
  { read: { drill, base } }: JobDrill,
  session: Session,
): Promise<Pick<Seeded, 'externals' | 'startedAt'> & { readonly started: ReadonlySet<string> }> {
  const { swarm, stacks, nodes } = session;
  for (const { name, labels } of nodes.nodes) await swarm.label(name, labels);
  const deployment = deploymentOf(session);
  const externals = await readExternalValues(stacks, { ...drill, base });
  await registerSecrets(
    [],
    externals.flatMap(({ kind, value }) => (kind === 'secret' ? [value] : [])),
  );
  await deployment.deploy(externals);
  await deployment.release(scaled(DEFAULT_LIMIT));
  const startedAt = monotonic();
  const services = await awaitApplication(session, () => 'unknown');
  const [reason] = services.flatMap(({ seen: [{ trouble }] }) => trouble?.reason ?? []);
  if (reason !== undefined) throw usage(`${NOT_STARTED}: ${reason}`, withScaleHint(START_HINT));
  await awaitServers(swarm, servicesToStart(session).filter(runsSql), ON_EMPTY_VOLUMES);
  await awaitHealthchecks(session);
  const keys = services.flatMap(({ seen }) => seen).flatMap(({ key, trouble }) => (trouble ? [] : key));
  return { started: new Set(keys), externals, startedAt };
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
