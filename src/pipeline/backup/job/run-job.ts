// Plans and runs the team's own backup job, unchanged, step by step.
import { basename } from 'node:path';
import { managerWith } from '../../../lab/image/recipes.ts';
import type { ImageRecipe, NamedImage } from '../../../lab/lab.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { orTimedOut } from '../../../support/abort.ts';
import { minutes, type Seconds } from '../../../support/clock.ts';
import { usage } from '../../../support/errors.ts';
import { typedCommand } from '../../../support/program/typed-command.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { step } from '../../../support/trace.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { listFiles } from '../../deploy/host-files.ts';
import type { Session } from '../../deploy/session.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { findService } from '../../../project/mounts/lookup.ts';
import { locateSources, nodePathsOf } from '../storage/locations.ts';
import { registerEnvFiles } from './env-values.ts';
import { isOneShot, runInService } from './in-service.ts';
import { JobOutput } from './output.ts';
import { planScript, runScript, type ScriptContext } from './script.ts';
import { registerSecrets, registerStackSecrets } from './secrets.ts';

export interface PlannedJob {
  /** What the job needs besides the images of the services. */
  readonly images: readonly (ImageRecipe | NamedImage)[];
  readonly steps: readonly PlannedStep[];
}

interface PlannedStep {
  /** `the backup job in the service "db"`. */
  readonly title: string;
  readonly timeout: Seconds;
  readonly run: (session: Session, output: JobOutput) => Promise<void>;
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
      const script = await planScript(fields, context);
      images.push(managerWith(fields.packages), ...[fields.pulls].flat().map((name) => ({ name, archives })));
      steps.push({
        title: `the backup job ${basename(fields.run)}`,
        timeout,
        run: (session, output) => runScript(session, script, output),
      });
    } else {
      const service = findJobService(fields.in, written, stacks);
      const command = fields.command === undefined ? undefined : typedCommand(fields.command);
      if (!command && !isOneShot(service))
        throw usage(
          `\`backup.command\` is missing, so the drill does not know how to start a backup in the service ${service.name}`,
          'Set `backup.command` to the command that starts the backup in production, e.g. the command in the crontab. You can omit it only for a one-shot service, such as a swarm job or a service with 0 replicas.',
        );
      steps.push({
        title: `the backup job in the service "${service.name}"`,
        timeout,
        run: (session, output) => runInService(session, service, command, output),
      });
    }
  }
  return { images, steps };
}

/** Call it when the services are released. @throws DrillError `backup-job-failed`, a finding with the job's output */
export async function runJob(session: Session, { steps }: PlannedJob): Promise<void> {
  await registerSecrets((await Promise.all((session.ofProject ?? []).map(listFiles))).flat(), []);
  for (const { title, timeout, run } of steps)
    await step(`run ${title}`, async () => {
      const output = new JobOutput(title);
      const timedOut = new Error(`timed out after ${timeout} s`);
      await orTimedOut(timeout, () => run(session, output), timedOut).catch((error: unknown) => {
        if (error !== timedOut) throw error;
        throw output.failure(
          timedOut.message,
          'Under `backup` in the drill file, use a command that makes one backup and then exits, or raise `timeout`. Also check whether the job waits for a server on the internet, which the lab cannot reach.',
        );
      });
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
  return { base, storage: nodePathsOf(sources), envFiles: envFiles.map((file) => resolvePath(base, file)) };
}
