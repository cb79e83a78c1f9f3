// Reads the compose files for `init`, and decides whether they are a stack or a project of `docker compose`.
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Variables } from '../../support/env-file/env-file.ts';
import { DrillError } from '../../support/errors.ts';
import { hereOf, type Problem, type StackFacts, type Variable } from '../../project/compose/facts.ts';
import { readVariablesFile } from '../../project/compose/variables-file.ts';
import { readComposeProject } from '../../project/compose/project/read-project.ts';
import { placeholdersOf, readStack } from '../../project/compose/read-stack.ts';
import {
  findProjectFiles,
  findRequiredEnvFiles,
  readWritten,
} from '../../project/compose/project/project-files.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { fillBlanks, type ProposedEnvFile, proposeEnvFiles, writeProposed } from './env-file-entries.ts';
import {
  findEnvFile,
  findKind,
  findName,
  listNamedPaths,
  listSourced,
  readScripts,
} from './job/deployment.ts';
import { findJobService } from './job/find-job.ts';
import { ALL_PROFILES, hasUnselectedProfiles } from './profiles.ts';

export interface Subject {
  /** A placeholder stands for each variable that has no value. */
  readonly stack: StackFacts;
  readonly variables: readonly Variable[];
  /** Has the values of the variables; undefined if there is none. Compose finds the `.env` of a project by itself. */
  readonly envFile: string | undefined;
  /** The env files that get test values. */
  readonly testEnvFiles: readonly ProposedEnvFile[];
  /** What the backup job has shown. */
  readonly ofJob?: Pick<SubjectOptions, 'kind' | 'name'>;
  /** What a swarm would do in another way than Compose; undefined if nothing, or if the user has decided. */
  readonly objection: Problem | undefined;
  /** Set if nothing says which of its profiles production starts. Reads it with these. */
  readonly withProfiles?: (profiles: string) => Promise<Subject>;
}

export interface SubjectOptions {
  /** Default: what the files are written for. */
  readonly kind: 'stack' | 'project' | undefined;
  /** As the user has given it. */
  readonly name: string | undefined;
  /** Of a stack, whose files don't say it. */
  readonly stackName: string;
  /** Services to read even if their profile is inactive. */
  readonly oneShots?: readonly string[];
  /** Read instead of `.env`. */
  readonly envFile?: string | undefined;
  /** Default: none. */
  readonly testEnvFiles?: readonly ProposedEnvFile[];
}

/** @param paths absolute @throws DrillError `usage` for a file that can't be read, and `compose-refuses` */
export async function readSubject(paths: readonly string[], options: SubjectOptions): Promise<Subject> {
  const { kind } = options;
  if (kind === 'project' || (isFolder(paths) && kind === undefined)) return asProject(paths, options);
  const subject = await asStack(paths, options);
  const objection = kind === undefined ? findObjection(subject.stack) : undefined;
  if (!objection) return subject;
  try {
    return { ...(await asProject(paths, options)), objection };
  } catch (error) {
    // A field that neither knows is a mistake, of which the stack has the line.
    if (error instanceof DrillError && /: validating /.test(error.message)) return subject;
    throw error;
  }
}

const isFolder = ([first = '']: readonly string[]): boolean =>
  statSync(first, { throwIfNoEntry: false })?.isDirectory() === true;

const asNamed = (paths: readonly string[]): string | readonly string[] =>
  paths.length === 1 ? (paths[0] ?? '') : paths;

/**
 * The same, with test values for the env files that a fresh clone lacks.
 * @param ofJob for a backup job drill, the paths that its scripts name, those that they source, and the variables that they need
 */
export async function readAsCloned(
  paths: readonly string[],
  options: SubjectOptions,
  ofJob?: Readonly<Record<'named' | 'sourced' | 'needed', readonly string[]>>,
): Promise<Subject> {
  const { files, folder } =
    options.kind === 'stack'
      ? { files: paths, folder: dirname(paths[0] ?? '') }
      : await findProjectFiles(asNamed(paths), {});
  const hasVariables = (await readWritten(files)).some(({ text }) => /(?<!\$)\$[{\w]/.test(text));
  const required = [
    ...(await findRequiredEnvFiles(files, {})),
    ...(options.envFile === undefined ? [] : [options.envFile]),
    ...(ofJob?.sourced ?? []),
  ];
  const optional = [
    ...(hasVariables && options.envFile === undefined ? [join(folder, '.env')] : []),
    ...(ofJob?.named ?? []),
  ];
  const proposed = await proposeEnvFiles({ required, optional }, { isForJob: ofJob !== undefined });
  try {
    const subject = await readSubject(paths, { ...options, testEnvFiles: proposed });
    const testEnvFiles = await Promise.all(
      proposed.map((one) =>
        fillBlanks(one, subject.stack, ofJob?.named.includes(one.path) ? ofJob.needed : []),
      ),
    );
    const hasBlanks = testEnvFiles.some(({ values }) => Object.keys(values).length > 0);
    return hasBlanks ? await readSubject(paths, { ...options, testEnvFiles }) : { ...subject, testEnvFiles };
  } catch (error) {
    if (!(error instanceof DrillError) || proposed.every(({ example }) => example === undefined)) throw error;
    // An example may have `PORT=your port`. The user then has to name other values.
    const missing = proposed.filter(({ path }) => required.includes(path) && !existsSync(path));
    return readSubject(paths, {
      ...options,
      testEnvFiles: missing.map((one) => ({ ...one, example: undefined })),
    });
  }
}

/** The same, as the backup job expects it to be deployed, and with the job's services, even if their profile is inactive. */
export async function readWithJob(
  paths: readonly string[],
  given: SubjectOptions,
  { job, project }: { readonly job: readonly string[]; readonly project: string },
): Promise<Subject> {
  const { calls, needed } = readScripts(job, project);
  const kind = given.kind ?? findKind(calls);
  const envFile = findEnvFile(calls);
  const options = {
    ...given,
    kind,
    oneShots: job,
    envFile: envFile && isWithin(envFile, project) ? envFile : undefined,
  };
  const first = await readAsCloned(paths, options, {
    named: listNamedPaths(calls, project),
    sourced: listSourced(calls, project),
    needed,
  });
  const found = given.name === undefined ? findName(calls, first.stack) : undefined;
  const name = found === first.stack.name ? undefined : found;
  const all = await first.withProfiles?.(ALL_PROFILES.COMPOSE_PROFILES).catch(() => undefined);
  const oneShots = all ? job.flatMap((one) => findJobService(one, all.stack)?.service.name ?? []) : job;
  const subject =
    all || name !== undefined
      ? await readSubject(paths, {
          ...options,
          ...(name !== undefined && { name, stackName: name }),
          oneShots,
          testEnvFiles: first.testEnvFiles,
        })
      : first;
  return { ...subject, ofJob: { kind: given.kind === undefined ? kind : undefined, name } };
}

function findObjection(stack: StackFacts): Problem | undefined {
  const objection = stack.problems.find(({ suitsCompose }) => suitsCompose);
  return objection?.isFatal === true || !isForSwarm(stack) ? objection : undefined;
}

/** Whether it has something that only a swarm does. */
const isForSwarm = ({ services, networks, secrets, configs }: StackFacts): boolean =>
  services.some(
    ({ constraints, mode, endpointMode, labels }) =>
      constraints.length > 0 ||
      mode !== 'replicated' ||
      endpointMode !== 'vip' ||
      Object.keys(labels).length > 0,
  ) ||
  networks.some(({ driver }) => driver === 'overlay') ||
  [...secrets, ...configs].some(({ isExternal }) => isExternal);

async function asStack(
  paths: readonly string[],
  { stackName: name, testEnvFiles = [] }: SubjectOptions,
): Promise<Subject> {
  const testFiles = await writeProposed(testEnvFiles, false);
  const read = (env: Variables): Promise<StackFacts> => readStack(name, paths, env, testFiles);
  const beside = ['.env', `${name}.env`].map((one) => join(dirname(paths[0] ?? ''), one));
  const unset = await read({});
  const envFile =
    unset.variables.length > 0 ? beside.find((one) => existsSync(hereOf(unset, one))) : undefined;
  const values = envFile
    ? await readVariablesFile({
        file: hereOf(unset, envFile),
        name: envFile,
        isOfProject: false,
        outer: process.env,
      })
    : {};
  const { variables } = envFile ? await read(values) : unset;
  const stack = await read({ ...placeholdersOf(variables), ...values });
  return { stack, variables, envFile, testEnvFiles, objection: undefined };
}

async function asProject(
  paths: readonly string[],
  options: SubjectOptions,
  env: Variables = {},
): Promise<Subject> {
  const { name, envFile, oneShots = [], testEnvFiles = [] } = options;
  const testFiles = await writeProposed(testEnvFiles, true);
  const values = envFile
    ? await readVariablesFile({
        file: hereOf({ testFiles }, envFile),
        name: envFile,
        isOfProject: true,
        outer: {},
      })
    : {};
  const stack = await readComposeProject(asNamed(paths), { ...values, ...env }, name, {
    oneShots,
    testFiles,
    fillsUnset: true,
  });
  const withProfiles = (profiles: string): Promise<Subject> =>
    asProject(paths, options, { COMPOSE_PROFILES: profiles });
  return {
    stack,
    variables: stack.variables,
    envFile,
    testEnvFiles,
    objection: undefined,
    ...(hasUnselectedProfiles(stack) && { withProfiles }),
  };
}
