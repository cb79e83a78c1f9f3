// The fields with which a drill file tests a backup job: its fixtures, the job, and the team's own tests.
import { z } from 'zod';
import { command, Duration, Packages, Placed, text, texts, typed } from './field-types.ts';

const inService = {
  command: command.describe('a line for the shell of the service, or a list of arguments'),
  in: text.describe('the service'),
};

export const SeedStep = z.union([
  z.strictObject({
    sql: text.describe('a file with SQL statements'),
    in: text.describe('the service of the database'),
    database: text.optional().describe('default: the one that its image creates'),
  }),
  z.strictObject({
    files: text.describe('a file, or a directory whose contents are copied'),
    into: text.describe('a volume or bind mount, or a directory in one: `uploads/avatars`'),
  }),
  z.strictObject(inService),
  z.strictObject({
    run: text.describe('a script of the project; the service need not mount it'),
    in: inService.in,
    arguments: z.array(typed).optional(),
  }),
]);
export type SeedStep = z.infer<typeof SeedStep>;

const stepOptions = {
  timeout: Duration.optional().describe('default: 10m'),
  'creates-repository': z
    .boolean()
    .optional()
    .describe(
      'the job runs `restic init` or `borg init` itself. Default: the lab initialises the repository',
    ),
};

const JobStep = z.union([
  z.strictObject({
    ...inService,
    command: command
      .optional()
      .describe(
        'a line for the shell of the service, or a list of arguments. Default: that of the cron entry, or of a service that runs once or loops',
      ),
    cron: text
      .optional()
      .describe(
        "a part of the command of an entry in the service's crontab, which then runs as cron would start it",
      ),
    ...stepOptions,
  }),
  z.strictObject({
    run: text.describe('a script that runs on the manager'),
    arguments: z.array(typed).optional(),
    place: Placed.describe('what the script needs on the manager, by path there'),
    pulls: texts.default([]).describe('images that the script starts itself'),
    packages: Packages,
    ...stepOptions,
  }),
]);
export type JobStep = z.infer<typeof JobStep>;

/** Several steps run one after the other, such as a dump sidecar and an upload sidecar. */
export const BackupJob = z.union([...JobStep.options, z.array(JobStep).min(1)]);

/** The lab can't redirect a loopback address. */
export const Pings = z.array(
  z
    .string()
    .regex(
      /^(?!localhost\b|127\.)[\w.-]+(?::\d{1,5})?$/,
      'expected a host such as hc-ping.com or kuma.example:3001, without https:// and a path, and not localhost',
    ),
);

/** Returns the services in which a job runs, as the drill file names them. */
export const jobServicesOf = (job: z.input<typeof BackupJob> | undefined): string[] =>
  [job ?? []].flat().flatMap((step) => ('in' in step ? step.in : []));

export const OwnTests = z.strictObject({ ...inService, timeout: Duration.optional() });
