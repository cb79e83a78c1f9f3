// swarm-drill init: reads compose files, and writes a drill for their backup.
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { usage } from '../../support/errors.ts';
import { readText } from '../../support/read-text.ts';
import { writeAtomically } from '../../support/write-file.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { shareStores, storesOf } from '../../pipeline/locate/find-stored.ts';
import type { Sources } from '../../pipeline/locate/search/sources.ts';
import { isStackName } from '../../project/drill-file/definition.ts';
import { findRunbook } from './find-runbook.ts';
import { proposeForProject } from './propose-project.ts';
import { proposeRunbookDrill } from './runbook.ts';
import { asDirectory, findSource } from './source.ts';
import { lookInto } from '../../pipeline/locate/search/look-into.ts';
import { readAsCloned, readSubject, readWithJob } from './read-subject.ts';
import { type Ask, Choices } from './choices.ts';

export interface InitOptions {
  /** The project's directory: the drill is written to its `drills/`. */
  readonly project: string;
  /** Of the stack or project. Default: guessed from the first file, or as Compose calls it. */
  readonly name?: string | undefined;
  /** The files are a project of `docker compose`, or a stack. Default: what they are written for. */
  readonly compose?: boolean | undefined;
  readonly stack?: boolean | undefined;
  /** Replace the drill if it exists. */
  readonly force?: boolean | undefined;
  /** Write nothing: only the lines for the backup job are wanted. */
  readonly counts?: boolean | undefined;
  /** The store of the backups: `restic:<repository>`, `borg:…`, `archives:…`, `directory:…`, or only its address. */
  readonly from?: string | undefined;
  /** File with what the store needs, such as its password. */
  readonly env?: string | undefined;
  /** The script or page that people follow: the drill does the same. */
  readonly runbook?: string | undefined;
  /** The scripts and services of the backup job, in their order: the drill runs it on fixtures. */
  readonly job?: readonly string[] | undefined;
  /** Default: each question becomes a TODO. */
  readonly ask?: Ask | undefined;
}

/** @throws DrillError `usage` for a file that can't be read, and for a drill that exists */
export async function initDrill(
  files: readonly string[],
  { project, name, force = false, counts: countsOnly = false, from, env, job, ...options }: InitOptions,
) {
  const given = files.map((file) => resolve(file));
  const choices = new Choices(options.ask);
  const { runbook: followed } = options;
  const runbook =
    followed === undefined
      ? undefined
      : await choices.settle(() => findRunbook(resolve(followed), project, given, choices));
  const paths = given.length > 0 ? given : (runbook?.composeFiles ?? []);
  const [first = runbook?.file ?? ''] = paths;
  if (paths.length === 0 && !runbook)
    throw usage(
      '`init` needs a compose file, but none was given',
      'Name the compose files after `init`, e.g. `init compose.yml`. Or use --from to read the compose files from a backup. To test your own restore script instead, use --runbook.',
    );
  const guessed = name ?? runbook?.stack ?? guessStackName(first);
  if (!isStackName(guessed))
    throw usage(`--name ${guessed}: not a valid stack name`, 'Use letters, digits, - and _.');
  const isProject =
    options.compose === true || (runbook?.script.composes === true && runbook.stack === undefined);
  const isStack = options.stack === true || runbook?.stack !== undefined || paths.length === 0;
  const kind = isProject && paths.length > 0 ? 'project' : isStack ? 'stack' : undefined;
  const subject = await (job
    ? readWithJob(paths, { kind, name, stackName: guessed }, { job, project })
    : (runbook ? readSubject : readAsCloned)(paths, { kind, name, stackName: guessed }));
  const { stack, variables, envFile, objection, ofJob } = subject;
  const stackName = runbook ? guessed : stack.name;
  const own = join(project, 'drills', `${stackName}${job ? '-job' : ''}.drill.yml`);
  const isBeside = runbook !== undefined && name === undefined && (await isOtherDrill(own));
  const file = isBeside ? join(project, 'drills', `${stackName}-runbook.drill.yml`) : own;
  if (existsSync(file) && !force && !countsOnly)
    throw usage(
      `${relative(process.cwd(), file)}: already exists`,
      'Pass --force to overwrite this file, or --name to write the drill under a different name.',
    );

  const fromDrill = (path: string): string => relative(dirname(file), path);
  const named = from === undefined ? undefined : findSource(from, env, dirname(file));
  // A runbook unpacks the tars of a folder itself.
  const source = named && runbook && existsSync(from ?? '') ? asDirectory(named) : named;
  const base = dirname(file);
  using _shared = shareStores(base);
  const look = async (one: StackFacts): Promise<Sources | undefined> =>
    source && lookInto(source, base, one, { open: storesOf(base) });
  const stored = runbook && (await look(stack));
  const { text, todos, restored, counts, notes } = runbook
    ? await choices.settle(() =>
        proposeRunbookDrill(
          runbook,
          stack,
          {
            // `docker compose` gives its projects other names: the drill asks what runs.
            files: runbook.script.composes ? [] : paths.map(fromDrill),
            envFile: envFile && fromDrill(envFile),
            variables,
            stored,
            base,
          },
          choices,
        ),
      )
    : await proposeForProject(
        subject,
        {
          paths,
          base,
          look,
          isNamed: (name ?? ofJob?.name) !== undefined,
          mayBeProject: (kind ?? ofJob?.kind) === undefined,
          job,
        },
        choices,
      );
  if (!countsOnly) {
    await mkdir(dirname(file), { recursive: true });
    await writeAtomically(file, text);
  }
  return {
    name: stackName,
    /** As `run` takes it. */
    drill: basename(file, '.drill.yml'),
    file,
    isProject: stack.project !== undefined,
    objection,
    ofJob,
    todos,
    problems: stack.problems.filter(
      ({ reason, missingFile }) => !reason.includes('TODO-') && !(job && missingFile),
    ),
    /** The stack has no data to restore. */
    isEmpty: restored === 0,
    counts,
    notes,
    /** The services that seem to make backups. */
    sidecars: stack.services.flatMap((one) => (one.backsUp === undefined ? [] : one.name)),
  };
}

/** Whether there is a drill that restores the stack by itself: that of a runbook has its place beside it. */
const isOtherDrill = async (file: string): Promise<boolean> =>
  existsSync(file) && !/^runbook:/m.test(await readText(file));

const GENERIC = new Set(['docker', 'compose', 'stack', 'swarm', 'production', 'prod']);

/** Returns `shop` for shop.yml, stack-shop.yml and shop/docker-compose.yml. @param file absolute path */
export function guessStackName(file: string): string {
  const words = basename(file)
    .replace(/\.ya?ml$/i, '')
    .split(/[.\-_\s]+/)
    .filter((word) => word !== '' && !GENERIC.has(word.toLowerCase()));
  const name = words.length > 0 ? words.join('-') : basename(dirname(file));
  return name.toLowerCase().replaceAll(/[^a-z0-9_-]+/g, '-') || 'stack';
}
