// The fields of a drill file, in YAML and for `backupDrill` in TypeScript. docs/drill.schema.json is generated from them.
import { z } from 'zod';
import { DATABASE_ASPECTS, FILE_ASPECTS } from '../../model/aspect.ts';
import type { PartSize } from '../../model/part.ts';
import { type DumpFields, DUMPS, PHYSICAL_TOOLS, type PhysicalFields } from '../../databases/all.ts';
import { StoreSource } from '../../sources/kinds.ts';
import { usage } from '../../support/errors.ts';
import { parseSize } from '../../support/size.ts';
import { command, Duration, Packages, Placed, text, texts, typed, ValueOrLiteral } from './field-types.ts';
import { Disasters } from './failure-fields.ts';
import { BackupJob, OwnTests, Pings, SeedStep } from './job-fields.ts';
import { Headers } from './headers.ts';
import { composeFilesOf, isInBackup } from './in-backup.ts';
import { describeOptionsError, WITH_DETAILS } from '../../support/schema-issues.ts';

/** Swarm allows no other characters in the names of services, which begin with that of their stack. */
export const isStackName = (name: string): boolean => /^[a-z0-9][a-z0-9_-]*$/i.test(name);

const Part = z
  .union([text, z.number()])
  .transform((value, context): PartSize => {
    const bytes = parseSize(String(value));
    const percent = Number(/^(\d+(?:\.\d+)?)\s*%$/.exec(String(value))?.[1]);
    if (bytes !== undefined && bytes > 0) return { bytes };
    if (percent > 0 && percent <= 100) return { share: percent / 100 };
    context.addIssue({
      code: 'custom',
      message: 'expected a size like 20GB or 1.5GB, or a percentage like 5%',
    });
    return z.NEVER;
  })
  .describe('restores only so much each time, like 20GB or 5%, and all files in turn');

/** In bytes a second. It has only the unit that `dd` prints, with a capital B: `100Mb/s` is an eighth of `100MB/s`. */
const Bandwidth = z
  .union([text, z.number()])
  .transform((value, context): number => {
    const [, size = ''] = /^(.*[kMG]B)\/s$/.exec(String(value)) ?? [];
    const bytes = parseSize(size);
    if (bytes !== undefined && bytes > 0) return bytes;
    context.addIssue({
      code: 'custom',
      message: 'expected bytes a second, like 100MB/s or 1.2GB/s (divide bits a second by 8)',
    });
    return z.NEVER;
  })
  .describe('how fast ssh sends data from a manager to another node; default 100MB/s');

const NamedCopy = z.union([
  text
    .refine(
      (said) => !/^<.*>$/.test(said),
      'expected the location of a copy, such as "in the password manager"',
    )
    .describe('where people find it; nothing is compared'),
  z.strictObject({
    backup: text.describe('pattern of its path in the backup'),
    from: StoreSource.optional(),
  }),
  z.strictObject({ command: text.describe('prints the copy; runs on this machine, as typed') }),
  z.strictObject({ env: text.describe('name of a variable that has the copy') }),
]);
export type NamedCopy = z.infer<typeof NamedCopy>;

/** What opens a swarm file. */
const swarmKeys = {
  identity: text.optional().describe('file with an age identity that opens the swarm file'),
  passphrase: text.optional().describe('file with the passphrase of the swarm file'),
  'unlock-key': text.optional().describe('file with the unlock key, if the swarm was autolocked'),
};

/** Where backups are: a store, or only the file of the swarm itself. */
const Source = z.union([
  ...StoreSource.options,
  z.strictObject({
    'swarm-state': text.describe('pattern of a file that `swarm-drill swarm backup` wrote'),
    ...swarmKeys,
  }),
]);
export type Source = z.infer<typeof Source>;

const from = Source.optional().describe('where this part is, if it is not in the `from` of the drill');

const image = text
  .optional()
  .describe('without `stack` or `compose`: the image of the server. Default: the one that the dump needs');

export type WithFrom<Fields> = Fields extends z.ZodRawShape
  ? z.ZodObject<Fields & { from: typeof from; image: typeof image }, z.core.$strict>
  : never;

/** Each database says itself how its dumps and its physical backups are named. */
const ofDatabases = [...Object.values(DUMPS), ...PHYSICAL_TOOLS].map(({ fields }) =>
  z.strictObject({ ...fields, from, image }),
) as WithFrom<DumpFields | PhysicalFields>[];

/** What brings one service or volume back. */
export const RestoreEntry = z.union([
  ...ofDatabases,
  z.strictObject({
    files: text.describe('path of the directory in the backup'),
    'read-only': z
      .boolean()
      .optional()
      .describe('its services only read it, though they mount it for writing'),
    part: Part.optional(),
    always: texts.optional().describe('with `part`: files and directories that are restored on every run'),
    from,
  }),
  z.strictObject({
    repository: text.describe(
      'for a runbook that calls restic or borg: a path that the newest backup has. The repository in the lab gets that backup',
    ),
    from,
  }),
  z.strictObject({
    load: text.describe('pattern of the file or directory that a tool of the service restores'),
    into: text.optional().describe('the bucket or database, for a backup of only one'),
    with: command
      .optional()
      .describe(
        'the restore command, as a shell line or a list of arguments; it reads the file from standard input, or from the path $BACKUP. Default: the built-in command for the image',
      ),
    stopped: z.boolean().optional().describe('runs the command before the service starts'),
    from,
    image,
  }),
  z.strictObject({ empty: text.describe('why it needs no restore') }),
  z.strictObject({
    project: text.describe(
      'why this bind mount needs no backup; the lab gets the files that a fresh clone has',
    ),
  }),
]);
export type RestoreEntry = z.infer<typeof RestoreEntry>;

const bounds = {
  'at-least': z.number().optional(),
  'at-most': z.number().optional(),
  equals: z.union([text, z.number()]).optional(),
  'not-older-than': Duration.optional().describe('measured from the backup'),
};

/** Something that must be true of the restored stack, and is not without its data. */
export const Expectation = z.union([
  z.strictObject({
    sql: text.describe('selects one value'),
    in: text.optional().describe('the service of the database, if there are several'),
    database: text.optional(),
    ...bounds,
  }),
  z.strictObject({
    http: text.describe('`:8080/path` of a published port, or `service:port/path`'),
    status: z.int().min(100).max(599).optional().describe('default 200'),
    contains: text.optional(),
    headers: Headers.optional(),
  }),
  z.strictObject({
    files: text.describe('a volume, and a pattern in it: `uploads/2026/*.jpg`'),
    ...bounds,
  }),
  z.strictObject({
    command: command.describe('runs in the service; a text is run by its shell'),
    in: text.describe('the service'),
    contains: text.optional(),
    ...bounds,
  }),
  z.strictObject({
    count: text.describe(
      'pattern of the tables, collections, buckets or vhosts whose contents are added up; `*` for all',
    ),
    in: text.describe('the service of the database'),
    'at-least': bounds['at-least'],
    'at-most': bounds['at-most'],
    equals: bounds.equals,
  }),
  z.strictObject({ tcp: text.describe('`:5432` of a published port, or `service:port`') }),
]);
export type Expectation = z.infer<typeof Expectation>;

/** The procedure that people follow, rehearsed as it is. */
const RunbookEntry = z.strictObject({
  run: text.describe(
    'the script, or a page in Markdown: the drill runs its blocks for `sh`, `bash` and `console`',
  ),
  place: Placed.describe(
    'files that the runbook needs, by their path on the manager: a local file or directory, or the source of a value',
  ),
  pulls: texts.default([]).describe('images that the runbook starts itself, and that belong to no service'),
  answers: z.array(typed).default([]).describe('answers to the prompts of the runbook, in order'),
  arguments: z
    .array(typed)
    .optional()
    .describe('arguments of the script; a pattern expands to the matching files'),
  section: texts.optional().describe('of a page: the heading of the part that restores. Default: all of it'),
  values: z.record(text, typed).optional().describe('the value of each placeholder'),
  'starts-empty': z
    .union([z.boolean(), text])
    .optional()
    .describe('the services run, without data, before the runbook begins; or the command that starts them'),
  'starts-after': z
    .union([z.boolean(), text])
    .optional()
    .describe('people start the services when the runbook has ended; or the command that starts them'),
  packages: Packages,
  'may-fail': texts.default([]).describe('lines that contain one of these texts may fail'),
});

/** For a drill in TypeScript. @throws DrillError `usage` */
export function parseRunbook(fields: z.input<typeof RunbookEntry>): z.infer<typeof RunbookEntry> {
  const { data, error } = RunbookEntry.safeParse(fields, WITH_DETAILS);
  if (data) return data;
  throw usage(
    `runbook: ${describeOptionsError(error)}`,
    'Correct the options of the runbook. docs/reference/runbooks.md describes all fields.',
  );
}

const ManifestSetting = z
  .union([text, z.literal(false)])
  .optional()
  .describe(
    "path pattern of production's manifest in the backup, or false to use none. Default: it is found by its name",
  );

const Values = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]).transform(String));

const Variables = z.union([texts, Values, z.array(z.union([text, Values])).min(1)]);

const Fields = z.strictObject({
  title: text.optional(),
  formerly: text.optional().describe('earlier name of the drill, if its file was renamed: keeps its history'),
  stack: z
    .record(text, texts)
    .refine((stacks) => Object.keys(stacks).length > 0, 'expected a stack')
    .refine((stacks) => Object.keys(stacks).every(isStackName), {
      error: ({ input }) =>
        `expected letters, digits, - and _ in the names ${Object.keys(input as object).join(', ')}`,
    })
    .optional()
    .describe(
      'the name of each stack, with its compose file or files; deployed in this order. Optional with `compose`, a `runbook`, or if `restore` has only dumps',
    ),
  compose: z
    .union([
      texts,
      z.record(text, texts).refine((projects) => Object.keys(projects).length > 0, 'expected a project'),
    ])
    .optional()
    .describe(
      'a Compose project, instead of `stack`: its compose file (with the files that Compose reads next to it), an exact list of files, or several projects by name',
    ),
  folder: text
    .regex(/^\/./, 'expected an absolute path')
    .optional()
    .describe(
      'with compose files in the backup (`backup:/…`): the project directory on the production machine. Default: as in the backup',
    ),
  allow: z
    .record(text, text)
    .optional()
    .describe(
      'services that stay privileged in the lab, each with the reason. With compose files in the backup, also services with devices, capabilities or the engine, and paths outside of the project',
    ),
  env: Variables.optional().describe(
    'values for the variables of the compose files: a file with NAME=value, the values, or a list of both in which later ones win',
  ),
  'env-files': z
    .record(text, Variables)
    .optional()
    .describe('test values for env files that git ignores, by their paths, each written like `env`'),
  secrets: z
    .record(text, ValueOrLiteral)
    .optional()
    .describe('values of external secrets, and test values for those with a `file`, by their names'),
  configs: z
    .record(text, ValueOrLiteral)
    .optional()
    .describe('values of external configs, and test values for those with a `file`, by their names'),
  copies: z
    .record(text, NamedCopy)
    .optional()
    .describe(
      'for files such as .env that are not found in git or the backup: where a copy survives this machine',
    ),
  images: texts.optional().describe('archives of images that no registry has, as `docker save` writes them'),
  seed: z.array(SeedStep).optional().describe('with `backup`: the fixtures, loaded in this order'),
  backup: BackupJob.optional().describe(
    'your backup job: the drill runs it in the lab, and restores that backup instead of a stored one',
  ),
  disaster: Disasters.optional().describe(
    'with `backup`: a failure, a list of failures, or `all` for those that apply. Each is a drill of its own. Default: `total-loss`',
  ),
  nights: z
    .literal([1, 2])
    .optional()
    .describe('with `backup`: how often the job runs before the failure. Default: 2'),
  'copied-away': text
    .optional()
    .describe(
      'with `backup`: what copies the backup off the machine, if the job writes to a local volume or into the project',
    ),
  pings: Pings.optional().describe(
    'with `backup`: hosts to which the job reports. The lab answers their HTTP and HTTPS requests with 200',
  ),
  from: Source.optional().describe(
    'where the backups are; with `backup`, where the job writes inside the lab',
  ),
  swarm: z
    .strictObject({
      state: text.describe('pattern of the file that `swarm-drill swarm backup` wrote'),
      ...swarmKeys,
      from,
    })
    .optional()
    .describe('restores the swarm itself: secrets, configs, networks and node labels come from its backup'),
  restore: z
    .record(text, RestoreEntry)
    .default({})
    .describe('the restore targets, by service, volume, or path of a bind mount'),
  unused: z
    .record(text, text)
    .optional()
    .describe('patterns of files in the backup that need no restore target, each with a reason'),
  manifest: ManifestSetting,
  runbook: RunbookEntry.optional().describe(
    'your own restore procedure: the drill follows it on the first manager of an empty swarm, and restores nothing itself',
  ),
  loses: z
    .array(z.enum([...FILE_ASPECTS, ...DATABASE_ASPECTS, 'keys']))
    .optional()
    .describe('what the backup job does not preserve, and the application does not need'),
  rewrites: z
    .array(text)
    .optional()
    .describe(
      'files, directories and tables that the application may change or remove when it starts: `data/queues`, `db/sessions`',
    ),
  expect: z.array(Expectation).default([]),
  tests: OwnTests.optional().describe('your own test suite: runs once, after all comparisons'),
  nodes: z
    .strictObject({ managers: z.int().min(1).max(7).default(1), workers: z.int().min(0).max(10).default(0) })
    .optional()
    .describe('default: what the constraints of the services need'),
  'leave-out': z
    .record(text, text)
    .default({})
    .describe('services that must not run in a drill, with the reason'),
  rto: Duration.optional().describe('how long a recovery may take'),
  rpo: Duration.optional().describe('how old the restored data may be'),
  plan: z
    .strictObject({
      contacts: texts.optional().describe('whom to call, one line for each'),
      keys: texts.optional().describe('where the keys and passwords are kept; never their values'),
      bandwidth: Bandwidth.optional(),
    })
    .optional()
    .describe('for the recovery plan of `export --format plan`'),
  tags: z.array(z.enum(['smoke', 'nightly', 'weekly'])).optional(),
});
export const BackupDrill = Fields.superRefine(
  (
    {
      stack,
      compose,
      runbook,
      swarm,
      nodes,
      folder,
      seed,
      backup,
      env,
      'env-files': envFiles,
      manifest,
      loses,
      rewrites,
      disaster,
      restore,
      nights,
      pings,
      'copied-away': copiedAway,
    },
    context,
  ) => {
    const refuse = (field: string, message: string): void =>
      context.addIssue({ code: 'custom', path: [field], message, input: {} });
    const isAlone = isDumpAlone({ stack, compose, runbook, swarm, restore });
    if (stack === undefined && compose === undefined && runbook === undefined && !isAlone)
      refuse(
        'stack',
        'expected stacks, a project in `compose`, a `runbook` that starts them, or only dumps under `restore`',
      );
    if (!isAlone && Object.values(restore).some((entry) => 'image' in entry))
      refuse('restore', '`image` is only for a dump alone: the compose file names the image of each service');
    if (isAlone && typeof manifest === 'string')
      refuse('manifest', 'a manifest describes the services of production: it needs `stack` or `compose`');
    if (stack !== undefined && compose !== undefined)
      refuse('compose', 'expected either `stack` or `compose`');
    if (seed !== undefined && backup === undefined)
      refuse('seed', 'expected a job in `backup`: a stored backup contains no fixtures');
    if (disaster !== undefined && backup === undefined)
      refuse(
        'disaster',
        'expected a job in `backup`: a drill of a stored backup always starts on empty nodes',
      );
    for (const [field, value] of Object.entries({ loses, rewrites }))
      if (value !== undefined && backup === undefined)
        refuse(field, 'expected a job in `backup`: a stored backup is not compared with fixtures');
    for (const [field, value] of Object.entries({ nights, pings, 'copied-away': copiedAway }))
      if (value !== undefined && backup === undefined) refuse(field, 'expected a job in `backup`');
    if (backup !== undefined && stack === undefined && compose === undefined)
      refuse('backup', 'expected `stack` or `compose`: the job needs running services to back up');
    if (backup !== undefined && typeof manifest === 'string')
      refuse('manifest', 'a drill with `backup` compares with its fixtures: remove this');
    const written = composeFilesOf({ stack, compose });
    // Every command that reads such a file would open `from` outside the lab.
    const inBackup = [...written, env]
      .flat()
      .find((one): one is string => typeof one === 'string' && isInBackup(one));
    if (backup !== undefined && inBackup !== undefined)
      refuse(
        'backup',
        `this drill makes its own backup, so it cannot read the file "${inBackup}" from an existing one. Replace that value with the path of a file in your project`,
      );
    if (runbook !== undefined && written.some(isInBackup))
      refuse(
        'runbook',
        'a `runbook` provides its own compose files: specify compose files on this machine instead of backup:/…, or none',
      );
    if (envFiles !== undefined && written.every(isInBackup))
      refuse('env-files', 'expected `stack` or `compose` with compose files on this machine');
    if (folder !== undefined && !written.some(isInBackup))
      refuse('folder', 'only for compose files in the backup, such as backup:/opt/shop/compose.yml');
    if (compose !== undefined && nodes !== undefined)
      refuse('nodes', 'a Compose project runs on one machine: remove this field');
    if (compose !== undefined && swarm !== undefined)
      refuse('swarm', 'a Compose project has no swarm: remove this field');
    else if (swarm !== undefined && runbook !== undefined)
      refuse(
        'swarm',
        'a `runbook` starts on an empty swarm: if it needs the swarm state backup, list that file in `restore`',
      );
  },
);

type Subject = Partial<Record<'stack' | 'compose' | 'runbook' | 'swarm', unknown>> & {
  readonly restore: Readonly<Record<string, object>>;
};

/** Whether the drill has only dumps, and no application. */
export function isDumpAlone({ stack, compose, runbook, swarm, restore }: Subject): boolean {
  const entries = Object.values(restore);
  return (
    (stack ?? compose ?? runbook ?? swarm) === undefined &&
    entries.length > 0 &&
    entries.every((entry) => [...Object.keys(DUMPS), 'load'].some((field) => field in entry))
  );
}

/** In these, 0042 and 1.10 are no numbers. */
export const TEXT_FIELDS = [
  'env',
  'env-files',
  'answers',
  'arguments',
  'value',
  'values',
  'contains',
  'headers',
  'always',
  'section',
  'may-fail',
];

/** Whether the drill file says what has to run. Otherwise its runbook decides that. */
export const namesStacks = ({ stack, compose }: Pick<BackupDrillInput, 'stack' | 'compose'>): boolean =>
  stack !== undefined || compose !== undefined;

export type BackupDrill = z.infer<typeof BackupDrill>;
/** As written in YAML or TypeScript. */
export type BackupDrillInput = z.input<typeof BackupDrill>;
