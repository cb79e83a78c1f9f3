// Runs a step of a backup job on the manager, as cron would run the script there.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { stopOnAbort } from '../../../lab/tool-container.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { labFailure, usage } from '../../../support/errors.ts';
import { listCalls } from '../../../support/shell/calls.ts';
import { systemReason } from '../../../support/system-error.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { copyFiles, type HostFile } from '../../deploy/host-files.ts';
import { NO_SERVERS } from '../../deploy/reach.ts';
import { servicesOf, type Session } from '../../deploy/session.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { orTestFile, testFilesOf } from '../../../project/compose/test-files.ts';
import type { JobStep } from '../../../project/drill-file/job-fields.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { readBroughtAlong } from '../../scripts/brought-along.ts';
import { type ManagerContainer, withManagerContainer } from '../../scripts/manager-container.ts';
import { interpreterOf } from '../../scripts/interpreter.ts';
import { findPlaced } from '../../scripts/placed.ts';
import { findJobStart, listHostCalls } from './host-calls.ts';
import type { JobOutput } from './output.ts';
import { findProjectRoot, listProjectFiles } from './project-files.ts';
import { findPlacedMounts, listBindSources, mountPlaced } from './placed-mounts.ts';
import { registerSecrets } from './secrets.ts';
import { blameUnmet, listUnmet, type Unmet } from './unmet.ts';
import { fieldPath } from '../../../support/field-path.ts';

type ScriptFields = Extract<JobStep, { run: string }>;

export interface ScriptContext {
  /** The directory of the drill file. */
  readonly base: string;
  /** Paths of the nodes that the job writes to. What this machine has there stays here. */
  readonly storage: readonly string[];
  /** Env files that the drill names, and git may ignore. */
  readonly envFiles: readonly string[];
  /** Set if the drill gives its only project a name, as production's directory would. */
  readonly projectName: string | undefined;
}

export interface PlannedScript extends ScriptContext {
  readonly fields: ScriptFields;
  readonly root: string | undefined;
  readonly file: HostFile;
  readonly argv: readonly string[];
  readonly directory: string;
  /** Whether it reads its first argument, and the drill gives it none. */
  readonly lacksArguments: boolean;
  /** What `place` takes from this machine, by its path on the manager. */
  readonly placed: Readonly<Record<string, string>>;
  /** @param variables the names of those that it gets */
  readonly listUnmet: (variables: readonly string[]) => Unmet[];
}

/** @throws DrillError `usage` for a file that is missing */
export async function planScript(
  fields: ScriptFields,
  stacks: readonly StackFacts[],
  context: ScriptContext,
): Promise<PlannedScript> {
  const { base, storage } = context;
  const from = resolvePath(base, fields.run);
  const text = await readFile(from, 'utf8').catch((error: unknown) => {
    throw usage(`backup.run: ${fields.run}: ${systemReason(error)}`, 'Correct the path.');
  });
  requireRunnable(fields.run, text);
  for (const [path, placed] of Object.entries(fields.place)) {
    if (typeof placed !== 'string') continue;
    const where = fieldPath('backup.place', path);
    if (storage.some((one) => isWithin(resolvePath(base, placed), one)))
      throw usage(
        `${where}: this entry would copy existing backups from ${placed} on this machine into the lab`,
        'Remove the entry from `backup.place` in the drill file. In the lab, the backup job must start with empty backup storage.',
      );
    if (!existsSync(orTestFile(stacks, resolvePath(base, placed))))
      throw usage(
        `${where}: the local path ${placed} does not exist`,
        'Correct the local path in this entry of `backup.place`. A relative path starts at the directory of the drill file.',
      );
  }
  const root = await findProjectRoot(base);
  const top = root ?? dirname(from);
  const placed = Object.fromEntries(
    Object.entries(fields.place).flatMap(([path, one]) =>
      typeof one === 'string' ? [[path, resolvePath(base, one)]] : [],
    ),
  );
  const script = { file: from, text, project: dirname(base), root: top, storage, placed, stacks };
  const start = findJobStart(script);
  const path = (await findPlaced(from, fields, base)) ?? from;
  const paths = [
    ...storage,
    ...Object.keys(fields.place),
    ...listBindSources(stacks.flatMap(({ services }) => services)),
    ...testFilesOf(stacks).map((one) => one.path),
  ];
  return {
    ...context,
    fields,
    root,
    file: { path, from, mode: 0o755 },
    argv: [...interpreterOf(basename(from), text), path],
    directory: (await findPlaced(start, fields, base)) ?? start,
    lacksArguments: fields.arguments === undefined && readsArgument(text),
    placed,
    listUnmet: (variables) =>
      listUnmet(text, listHostCalls(script), {
        base,
        root: top,
        variables,
        paths,
        hasArguments: fields.arguments !== undefined,
      }),
  };
}

const readsArgument = (text: string): boolean =>
  listCalls(text, '/', { values: { 1: FIRST_ARGUMENT } }).some(
    ({ words, assignments, isInFunction }) =>
      !isInFunction &&
      [...words, ...assignments.map(({ value }) => value)].some((one) => one.includes(FIRST_ARGUMENT)),
  );
const FIRST_ARGUMENT = '<first argument>';

/** The script runs byte for byte. Only the user knows whether production's copy is the same. */
function requireRunnable(written: string, text: string): void {
  const isForShell = !/\.py$/.test(written) || text.startsWith('#!');
  const [flaw, remedy] = text.startsWith('\uFEFF#!')
    ? ['a byte order mark before `#!`', 'Save it as UTF-8 without one']
    : isForShell && /^.*\r\n/.test(text)
      ? [
          'Windows line endings (CRLF)',
          'Save it with LF. If git converts it here, add `*.sh text eol=lf` to .gitattributes',
        ]
      : [];
  if (flaw)
    throw usage(
      `backup.run: ${written} has ${flaw}, so Linux can't run it as it is written`,
      `${remedy}, and check the copy in production.`,
    );
}

/** @throws DrillError `backup-job-failed`, a finding */
export async function runScript(session: Session, script: PlannedScript, output: JobOutput): Promise<void> {
  const { fields, argv, directory } = script;
  const variables = variablesOf(session, script);
  const container: ManagerContainer = {
    program: 'unattended.py',
    settings: { argv, arguments: fields.arguments ?? [], variables },
    packages: fields.packages,
    paths: await copyToManager(session, script),
    reach: session.reach ?? NO_SERVERS,
    directory,
  };
  await withManagerContainer(session, container, async ({ name, engine }, id) => {
    const running = await engine.containers.startAttached(id);
    stopOnAbort(engine, id, running);
    const exitCode = await output.follow(name, running);
    if (exitCode !== 0 && running.stderr() !== '')
      throw labFailure(`the lab could not run ${fields.run}`, {
        code: 'backup-job-not-run',
        node: name,
        output: running.stderr(),
      });
    if (exitCode === 0) return output.requireSuccess(exitCode);
    const failure = output.failure(exitCode, script.lacksArguments ? LACKS_ARGUMENTS : undefined);
    throw blameUnmet(failure, script.listUnmet(Object.keys(variables)));
  });
}

const LACKS_ARGUMENTS =
  "The script reads `$1`. If production passes it arguments, add them under `backup` in the drill file: `arguments: [daily]`. Otherwise, read the job's output in the report, and fix the cause.";

/** Docker's own would point the script at another engine than the lab's. */
const variablesOf = ({ env }: Session, { projectName }: ScriptContext): Session['env'] => ({
  ...Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('DOCKER_'))),
  ...(projectName !== undefined && { COMPOSE_PROJECT_NAME: projectName }),
});

/** @returns the paths of the node that the script has to see */
async function copyToManager(
  session: Session,
  { fields, base, root, file, storage, envFiles, placed: directories }: PlannedScript,
): Promise<string[]> {
  const { swarm, stacks } = session;
  // The services are running on these, so nothing may overwrite them.
  const inUse = [
    ...listBindSources(servicesOf(session)),
    ...stacks.flatMap(({ secrets, configs }) => [...secrets, ...configs].flatMap((one) => one.file ?? [])),
  ];
  const ofProject =
    root === undefined
      ? []
      : await listProjectFiles(root, [
          ...storage,
          join(base, '../reports'),
          ...inUse.filter((path) => isWithin(path, root)),
        ]);
  const named = [...envFiles, ...stacks.flatMap((stack) => [...stack.files, ...stack.envFiles])].filter(
    (path) => !inUse.includes(path) && existsSync(path),
  );
  const placed = await readBroughtAlong(fields, { base, stacks, stores: storage, field: 'backup' });
  const files = [...ofProject, ...named.map((path) => ({ path, from: path })), ...placed.files, file];
  await registerSecrets(files, Object.values(placed.values));
  const [node] = swarm.nodes as readonly [Node];
  const mounts = findPlacedMounts(directories, servicesOf(session));
  await mountPlaced(node, mounts);
  const isLive = ({ path }: HostFile): boolean => mounts.some(({ target }) => isWithin(path, target));
  await copyFiles(
    node,
    [...new Map(files.filter((one) => !isLive(one)).map((one) => [one.path, one])).values()],
    placed.values,
  );
  const paths = [
    ...(root === undefined ? [] : [root]),
    file.path,
    ...named,
    ...testFilesOf(stacks).map(({ path }) => path),
    ...storage,
    ...inUse,
    ...Object.keys(fields.place),
  ].filter((path) => !OF_IMAGE.test(path));
  return paths.filter((path) => !paths.some((other) => other !== path && isWithin(path, other)));
}

/** A monitoring service may mount these. The script needs those of its own image. */
const OF_IMAGE = /^\/(?:etc|usr|var|lib|s?bin)\/?$/;
