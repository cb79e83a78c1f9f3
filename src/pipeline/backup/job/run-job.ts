// Plans and runs the team's own backup job, unchanged, step by step.
import { basename } from 'node:path';
import { managerWith } from '../../../lab/image/recipes.ts';
import type { ImageRecipe, NamedImage } from '../../../lab/lab.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { orTimedOut } from '../../../support/abort.ts';
import { minutes, type Seconds } from '../../../support/clock.ts';
import { labFailure, usage } from '../../../support/errors.ts';
import { typedCommand } from '../../../support/program/typed-command.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { step } from '../../../support/trace.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { listFiles } from '../../deploy/host-files.ts';
import type { Session } from '../../deploy/session.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { jobServicesOf, type JobStep } from '../../../project/drill-file/job-fields.ts';
import { findService } from '../../../project/mounts/lookup.ts';
import { locateSources, nodePathsOf } from '../storage/locations.ts';
import { registerEnvFiles } from './env-values.ts';
import { isOneShot, runByCron, runInService } from './in-service.ts';
import { countLongSleeps } from './long-sleeps.ts';
import { awaitFirstSleep, runRound } from './loop.ts';
import { JobOutput } from './output.ts';
import { planScript, runScript, type ScriptContext } from './script.ts';
import { registerSecrets, registerStackSecrets } from './secrets.ts';

export interface PlannedJob {
  /** What the job needs besides the images of the services. */
  readonly images: readonly (ImageRecipe | NamedImage)[];
  readonly steps: readonly PlannedStep[];
  /** Those in which a step runs. */
  readonly services: readonly ServiceFacts[];
  /** The services that loop and sleep. Their rounds have no exit code. */
  readonly loops: readonly ServiceFacts[];
}

interface PlannedStep {
  /** `the backup job in the service "db"`. */
  readonly title: string;
  readonly timeout: Seconds;
  readonly run: (session: Session, output: JobOutput) => Promise<void>;
  /** Set if the step is a round of this service's loop. */
  readonly loop?: ServiceFacts;
}

const DEFAULT_TIMEOUT = minutes(10);

/** @param written with the addresses of the drill file @param base its directory @throws DrillError `usage` */
export async function planJob(
  written: BackupDrill,
  stacks: readonly StackFacts[],
  base: string,
): Promise<PlannedJob> {
  await registerStackSecrets(stacks);
  const context = scriptContextOf(written, stacks, base);
  await registerEnvFiles(context.envFiles);
  const archives = [written.images ?? []].flat().map((path) => resolvePath(base, path));
  const images: (ImageRecipe | NamedImage)[] = [];
  const steps: PlannedStep[] = [];
  for (const fields of [written.backup ?? []].flat()) {
    const { timeout = scaled(DEFAULT_TIMEOUT) } = fields;
    if ('run' in fields) {
      const script = await planScript(fields, stacks, context);
      images.push(managerWith(fields.packages), ...[fields.pulls].flat().map((name) => ({ name, archives })));
      steps.push({
        title: `the backup job ${basename(fields.run)}`,
        timeout,
        run: (session, output) => runScript(session, script, output),
      });
    } else {
      const service = findJobService(fields.in, written, stacks);
      steps.push({
        title: `the backup job in the service "${service.name}"`,
        timeout,
        ...planIn(service, fields, stacks),
      });
    }
  }
  const services = jobServicesOf(written.backup).map((name) => findJobService(name, written, stacks));
  return { images, steps, services, loops: steps.flatMap(({ loop }) => loop ?? []) };
}

function planIn(
  service: ServiceFacts,
  { cron, command }: Extract<JobStep, { in: string }>,
  stacks: readonly StackFacts[],
): Pick<PlannedStep, 'run' | 'loop'> {
  if (cron !== undefined)
    return { run: (session, output) => runByCron(session, service, { cron, command }, output) };
  if (command === undefined && !isOneShot(service)) {
    const own = stacks.find(({ services }) => services.includes(service));
    const sleeps = own ? countLongSleeps(service, own) : 1;
    return { run: (session, output) => runRound({ session, service, output }, sleeps), loop: service };
  }
  const typed = command === undefined ? undefined : typedCommand(command);
  return { run: (session, output) => runInService(session, service, typed, output) };
}

/** Call it when the services are released. @throws DrillError `backup-job-failed`, a finding with the job's output */
export async function runJob(session: Session, { steps }: PlannedJob): Promise<void> {
  await registerProjectSecrets(session);
  for (const one of steps) await step(`run ${one.title}`, () => runStep(session, one));
}

/** Waits until the loops sleep for the first time. @throws as `runJob` */
export async function awaitLoops(session: Session, { steps }: PlannedJob): Promise<void> {
  await registerProjectSecrets(session);
  for (const { title, timeout, loop: service } of steps) {
    if (!service) continue;
    const wait = (): Promise<void> => awaitFirstSleep({ session, service, output: new JobOutput(title) });
    const timedOut = labFailure(
      `the service ${service.name} did not call \`sleep\` for a minute or more within ${timeout} s`,
      {
        code: 'backup-job-not-run',
        hint: 'If it has no loop that calls `sleep` by that name, set `cron` or `command` under `backup` in the drill file. If a round takes longer, raise `timeout`.',
      },
    );
    await step(`wait until ${service.name} sleeps`, () => orTimedOut(timeout, wait, timedOut));
  }
}

const registerProjectSecrets = async ({ ofProject = [] }: Session): Promise<void> =>
  registerSecrets((await Promise.all(ofProject.map(listFiles))).flat(), []);

async function runStep(session: Session, { title, timeout, run, loop }: PlannedStep): Promise<void> {
  const output = new JobOutput(title);
  const timedOut = new Error(`timed out after ${timeout} s`);
  await orTimedOut(timeout, () => run(session, output), timedOut).catch((error: unknown) => {
    if (error !== timedOut) throw error;
    throw output.failure(
      timedOut.message,
      loop
        ? "Read in the job's output what it waits for, or raise `timeout` under `backup` in the drill file."
        : 'Under `backup` in the drill file, use a command that makes one backup and then exits, or raise `timeout`. For a service that loops and sleeps, remove `command`.',
    );
  });
}

function findJobService(name: string, drill: BackupDrill, stacks: readonly StackFacts[]): ServiceFacts {
  const service = findService(name, stacks, 'backup.in');
  if ([service.name, service.fullName].some((one) => one in drill['leave-out']))
    throw usage(
      `backup.in: the backup job can't run in the service ${name}, because that service is listed under \`leave-out\``,
      'Remove the service from `leave-out` in the drill file.',
    );
  return service;
}

function scriptContextOf(drill: BackupDrill, stacks: readonly StackFacts[], base: string): ScriptContext {
  const sources = locateSources({ drill, stacks, base });
  const envFiles = [drill.env, ...sources.map(({ source }) => 'env' in source && source.env)]
    .flat()
    .filter((one) => typeof one === 'string');
  // From a placed directory, Compose would take that directory's name.
  const isPlaced = [drill.backup ?? []]
    .flat()
    .some((one) => 'run' in one && Object.keys(one.place).length > 0);
  const isNamed =
    stacks.length === 1 &&
    drill.compose !== undefined &&
    (isPlaced || (typeof drill.compose === 'object' && !Array.isArray(drill.compose)));
  return {
    base,
    projectName: isNamed ? stacks[0]?.name : undefined,
    storage: nodePathsOf(sources),
    envFiles: envFiles.map((file) => resolvePath(base, file)),
  };
}
