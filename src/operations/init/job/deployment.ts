// What the scripts of a backup job show of how production is deployed: with Compose or Swarm, under which name, and with which env files.
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { readTextSync } from '../../../support/read-text.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { Call } from '../../../support/shell/call.ts';
import { enclosing } from '../../../support/shell/script.ts';
import { scriptWordIn, SOURCES } from '../../../support/shell/started.ts';
import { type DockerCall, dockerCallsIn, valuesOf } from '../../../pipeline/scripts/docker-call.ts';
import { listOuterVariables } from '../../../pipeline/backup/job/unmet.ts';
import { listHostCalls } from '../../../pipeline/backup/job/host-calls.ts';

const isLiteral = (word: string): boolean => !word.includes('$');
const theOnly = <T>(all: readonly T[]): T | undefined => (new Set(all).size === 1 ? all[0] : undefined);

/** @param job scripts, and services, which are ignored @returns their calls, and the variables without which they can't work */
export function readScripts(
  job: readonly string[],
  project: string,
): { readonly calls: Call[]; readonly needed: string[] } {
  const scripts = job
    .filter((one) => statSync(one, { throwIfNoEntry: false })?.isFile())
    .map((one) => ({ file: resolve(one), text: readTextSync(one), project }));
  return {
    calls: scripts.flatMap(listHostCalls),
    needed: scripts
      .flatMap(({ text }) => listOuterVariables(text, []))
      .flatMap(({ name, isRequired, isForTool }) => (isRequired || isForTool ? name : [])),
  };
}

/** Returns undefined if the calls work with both, or some need one and some the other. */
export const findKind = (calls: readonly Call[]): 'project' | 'stack' | undefined =>
  theOnly(
    dockerCallsIn(calls).flatMap((docker) => {
      const { isCompose, verb, call } = docker;
      const names = (label: string): boolean =>
        call.words.some((word) => word.includes(`com.docker.${label}.`));
      if (/^(?:service|stack) /.test(verb) || names('swarm') || names('stack')) return 'stack';
      // A task's container has a new name each time, so no script can spell it out.
      return isCompose || names('compose') || containersOf(docker).length > 0 ? 'project' : [];
    }),
  );

function containersOf(docker: DockerCall): string[] {
  const { isCompose, verb, operands } = docker;
  if (isCompose) return [];
  const copied = operands.flatMap((word) => /^([^/:]+):/.exec(word)?.[1] ?? []);
  const named = verb === 'exec' ? operands.slice(0, 1) : verb === 'cp' ? copied : [];
  return [...named, ...valuesOf(docker, '--volumes-from')].filter(isLiteral);
}

/** Returns the name that `docker compose -p` has, or with which the names of containers and volumes begin. */
export function findName(
  calls: readonly Call[],
  { name: own, services, volumes }: StackFacts,
): string | undefined {
  const before = (names: readonly string[], end: RegExp): string[] =>
    names.flatMap((name) => (end.test(name) ? name.replace(end, '') : []));
  const anyOf = (all: readonly { readonly name: string }[]): string =>
    all.map(({ name }) => RegExp.escape(name)).join('|') || '(?!)';
  const dockers = dockerCallsIn(calls);
  const given = dockers.flatMap((one) => (one.isCompose ? valuesOf(one, '-p', '--project-name') : []));
  const containers = dockers
    .flatMap(containersOf)
    .filter((name) => !services.some(({ inProject }) => inProject?.hosts.includes(name)));
  const mounted = [
    ...dockers.flatMap((one) => valuesOf(one, '-v', '--volume')).map((mount) => mount.split(':')[0] ?? ''),
    ...calls.flatMap(({ words }) =>
      words.flatMap((word) => /\/docker\/volumes\/([^/]+)/.exec(word)?.[1] ?? []),
    ),
  ].filter((name) => !volumes.some(({ fullName }) => fullName === name));
  return theOnly(
    [
      ...given,
      ...before(containers, new RegExp(`-(?:${anyOf(services)})-\\d+$`)),
      ...before(
        mounted,
        new RegExp(`_(?:${anyOf(volumes.filter(({ name, fullName }) => fullName === `${own}_${name}`))})$`),
      ),
    ].filter((name) => /^[a-z\d][a-z\d_-]*$/.test(name)),
  );
}

/** Returns the file that `docker compose --env-file` reads instead of `.env`. */
export const findEnvFile = (calls: readonly Call[]): string | undefined =>
  theOnly(
    dockerCallsIn(calls).flatMap((one) =>
      (one.isCompose ? valuesOf(one, '--env-file') : [])
        .filter(isLiteral)
        .map((file) => resolve(one.call.folder, file)),
    ),
  );

/** Returns the paths of the project that the commands name, such as that of `source .env` or `grep PASSWORD .env`. */
export const listNamedPaths = (calls: readonly Call[], project: string): string[] =>
  calls
    .flatMap(({ words, inputs, folder }) =>
      [...words.slice(1), ...inputs]
        .filter((word) => /^[\w./+@-]+$/.test(word))
        .map((word) => resolve(folder, word)),
    )
    .filter((path) => path !== project && isWithin(path, project));

/** Returns the env files of the project that the commands source without asking whether they exist. */
export const listSourced = (calls: readonly Call[], project: string): string[] =>
  calls
    .filter((call) => SOURCES.test(call.program) && !enclosing(call, 'If', 'AndOr', 'Case'))
    .map((call) => resolve(call.folder, scriptWordIn(call) ?? '$?'))
    .filter((path) => isLiteral(path) && isWithin(path, project) && !path.endsWith('.sh'));
