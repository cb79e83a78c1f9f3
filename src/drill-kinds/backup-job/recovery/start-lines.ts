// The lines that start an application on real machines, with production's values of the variables in its compose files.
import { dirname, isAbsolute, relative } from 'node:path';
import { holdInComposeFile, releaseArguments } from '../../../lab/swarm/service/hold.ts';
import { DRILL_VARIABLE } from '../../../model/failure.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { commandLine, pathInShell } from '../../../support/program/shell.ts';
import { PROJECT } from '../../../support/project.ts';

export const RESTORE = `npx swarm-drill restore "$${DRILL_VARIABLE}"`;

/** Only the drill of the stored backup knows whether production has any. A project may lack that drill. */
const SET_VARIABLES = [`values=$([ -z "$${DRILL_VARIABLE}" ] || ${RESTORE} --print-env)`, 'eval "$values"'];

/** Rewrites a report's line for a reader who knows whether production has variables. Released reports have the same text. */
export const withKnownVariables = (line: string, hasVariables: boolean): string =>
  line.replaceAll(`${SET_VARIABLES.join(' && ')} && `, () =>
    hasVariables ? `values=$(${RESTORE} --print-env) &&\n eval "$values" &&\n ` : '',
  );

/** @param held full names of the services of a swarm that wait until a restore starts them */
export function startLine(stack: StackFacts, held: readonly string[] = []): string {
  if (stack.project) return composeUp(stack, []);
  const services = stack.services
    .filter(({ fullName }) => held.includes(fullName))
    .map(({ name, fullName }) => [name, holdInComposeFile(fullName)]);
  const overlay = services.length > 0 && { version: stack.version, services: Object.fromEntries(services) };
  const files = [...stack.files, ...(overlay ? ['-'] : [])].flatMap((file) => ['--compose-file', file]);
  return inFolder(
    stack,
    ['docker', 'stack', 'deploy', ...files, '--with-registry-auth', stack.name],
    overlay,
  );
}

/**
 * A restore starts only the containers that it has stopped. This starts the others.
 * @param sidecars full names of the services that stay down
 */
export function resumeLines(stack: StackFacts, sidecars: readonly string[]): string[] {
  const names = stack.services.flatMap(({ name, fullName }) => (sidecars.includes(fullName) ? [] : name));
  return stack.project && names.length > 0
    ? [composeUp(stack, ['--no-recreate', '--no-deps', ...names])]
    : [];
}

/** Starts the services that a restore holds back. It changes nothing for one that runs. @param held full names */
export function releaseLines(stack: StackFacts, held: readonly string[]): string[] {
  const waiting = stack.services.filter(({ fullName }) => held.includes(fullName));
  if (!stack.project)
    return waiting.map(({ fullName }) => commandLine(['docker', ...releaseArguments(fullName)]));
  return waiting.length > 0 ? [composeUp(stack, ['--no-recreate', ...waiting.map(({ name }) => name)])] : [];
}

const composeUp = (stack: StackFacts, words: readonly string[]): string =>
  inFolder(stack, ['docker', 'compose', ...(stack.project?.options ?? []), 'up', '--detach', ...words]);

/** Runs it beside the compose files. */
function inFolder(
  { project, files: [file = ''] }: StackFacts,
  words: readonly string[],
  input: object | false = false,
): string {
  const folder = project?.folder ?? dirname(file);
  const path = relative(PROJECT, folder);
  const line = commandLine(words.map((word) => (isAbsolute(word) ? relative(folder, word) || '.' : word)));
  const pipe = input ? `${commandLine(['echo', JSON.stringify(input)])} | ` : '';
  return `(${[...SET_VARIABLES, ...(path === '' ? [] : [`cd ${pathInShell(path)}`]), pipe + line].join(' && ')})`;
}
