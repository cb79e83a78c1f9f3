// Reads the compose files for `init`, and decides whether they are a stack or a project of `docker compose`.
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Variables } from '../../support/env-file/env-file.ts';
import { DrillError } from '../../support/errors.ts';
import type { Problem, StackFacts, Variable } from '../../project/compose/facts.ts';
import { readVariablesFile } from '../../project/compose/variables-file.ts';
import { readComposeProject } from '../../project/compose/project/read-project.ts';
import { placeholdersOf, readStack } from '../../project/compose/read-stack.ts';
import { findJobService } from './job/find-job.ts';
import { ALL_PROFILES, hasUnselectedProfiles } from './profiles.ts';

export interface Subject {
  /** A placeholder stands for each variable that has no value. */
  readonly stack: StackFacts;
  readonly variables: readonly Variable[];
  /** Has the values for a stack; undefined if there is none. Compose finds that of a project by itself. */
  readonly envFile: string | undefined;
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
}

/** @param paths absolute @throws DrillError `usage` for a file that can't be read, and `compose-refuses` */
export async function readSubject(
  paths: readonly string[],
  { kind, name, stackName, oneShots = [] }: SubjectOptions,
): Promise<Subject> {
  const isFolder = statSync(paths[0] ?? '', { throwIfNoEntry: false })?.isDirectory() === true;
  if (kind === 'project' || (isFolder && kind === undefined)) return asProject(paths, { name, oneShots });
  const subject = await asStack(paths, stackName);
  const objection = kind === undefined ? findObjection(subject.stack) : undefined;
  if (!objection) return subject;
  try {
    return { ...(await asProject(paths, { name, oneShots })), objection };
  } catch (error) {
    // A field that neither knows is a mistake, of which the stack has the line.
    if (error instanceof DrillError && /: validating /.test(error.message)) return subject;
    throw error;
  }
}

/** The same, with the services in which a backup job runs, even if their profile is inactive. */
export async function readWithJob(
  paths: readonly string[],
  options: SubjectOptions,
  job: readonly string[],
): Promise<Subject> {
  const subject = await readSubject(paths, { ...options, oneShots: job });
  const all = await subject.withProfiles?.(ALL_PROFILES.COMPOSE_PROFILES).catch(() => undefined);
  if (!all) return subject;
  const oneShots = job.flatMap((one) => findJobService(one, all.stack)?.service.name ?? []);
  return await readSubject(paths, { ...options, oneShots });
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

async function asStack(paths: readonly string[], name: string): Promise<Subject> {
  const beside = ['.env', `${name}.env`].map((one) => join(dirname(paths[0] ?? ''), one));
  const unset = await readStack(name, paths, {});
  const envFile = unset.variables.length > 0 ? beside.find((one) => existsSync(one)) : undefined;
  const values = envFile
    ? await readVariablesFile({ file: envFile, isOfProject: false, outer: process.env })
    : {};
  const { variables } = envFile ? await readStack(name, paths, values) : unset;
  const stack = await readStack(name, paths, { ...placeholdersOf(variables), ...values });
  return { stack, variables, envFile, objection: undefined };
}

async function asProject(
  paths: readonly string[],
  { name, oneShots }: { readonly name: string | undefined; readonly oneShots: readonly string[] },
  env: Variables = {},
): Promise<Subject> {
  const named = paths.length === 1 ? (paths[0] ?? '') : paths;
  const unset = await readComposeProject(named, env, name, { oneShots });
  const { variables } = unset;
  // A placeholder is no port and no time.
  const stack =
    variables.length === 0
      ? unset
      : await readComposeProject(named, { ...env, ...placeholdersOf(variables) }, name, { oneShots }).catch(
          () => unset,
        );
  const withProfiles = (profiles: string): Promise<Subject> =>
    asProject(paths, { name, oneShots }, { COMPOSE_PROFILES: profiles });
  return {
    stack,
    variables,
    envFile: undefined,
    objection: undefined,
    ...(hasUnselectedProfiles(unset) && { withProfiles }),
  };
}
