// Compose files that people bring to the manager and the runbook starts: where the drill names no stack, the lab loads their images.
import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { resolvePath } from '../../../sources/tool.ts';
import { readText } from '../../../support/read-text.ts';
import { readVariablesFile } from '../../../project/compose/variables-file.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { isUsualName } from '../../../project/compose/project/project-files.ts';
import { readComposeProject } from '../../../project/compose/project/read-project.ts';
import { placeholdersOf, readStack } from '../../../project/compose/read-stack.ts';
import type { PlannedRunbook } from './plan.ts';
import { withCalledScripts } from './called-scripts.ts';
import type { Call } from '../../../support/shell/call.ts';
import { listCalls, OWN_FOLDER } from '../../../support/shell/calls.ts';
import {
  composeFilesOf,
  deploysStack,
  dockerCallOf,
  dockerCallsIn,
  valuesOf,
} from '../../scripts/docker-call.ts';

type Values = Readonly<Record<string, string>>;

/**
 * Reads each file as the runbook's command does. The stacks have no names: the runbook gives them.
 * Files that can't be read are left out: Docker or the shell says why when the runbook uses them.
 * @param base directory of the drill file
 */
export async function readBroughtStacks(
  { fields, script, localFolder }: Pick<PlannedRunbook, 'fields' | 'script' | 'localFolder'>,
  base: string,
  env: Values,
): Promise<StackFacts[]> {
  const sources = Object.values(fields.place).flatMap((from) =>
    typeof from === 'string' ? resolvePath(base, from) : [],
  );
  const files = [...new Set((await Promise.all(sources.map((source) => listYaml(source)))).flat())];
  const starts = [fields['starts-empty'], fields['starts-after']];
  const whole = await withCalledScripts(script, localFolder, (file) => readText(file).catch(() => ''));
  const calls = [whole, ...starts].flatMap((text) => (typeof text === 'string' ? listCalls(text) : []));
  const composing = dockerCallsIn(calls).filter(({ isCompose }) => isCompose);
  const composes = composing.length > 0 || starts.includes(true);
  const [envFile] = composing
    .flatMap((one) => valuesOf(one, '--env-file'))
    .map((path) => path.replace(`${OWN_FOLDER}/`, ''));
  const read = new Map<string, () => Promise<StackFacts[]>>();
  for (const call of calls)
    for (const named of filesIn(call, files)) {
      const docker = dockerCallOf(call);
      const isStack = !composes || (docker !== undefined && deploysStack(docker));
      read.set(named.join(), () => (isStack ? asStack(named, env) : asProject(named, env, envFile)));
    }
  if (composes && (read.size === 0 || composing.some((one) => composeFilesOf(one).length === 0)))
    for (const file of files.filter((one) => isUsualName(basename(one))))
      read.set(file, () => asProject(file, env, envFile));
  return (await Promise.all([...read.values()].map((one) => one()))).flat();
}

/** Returns the files that a command names together, in its order; each by itself if several folders have one of these names. */
function filesIn(call: Call, files: readonly string[]): string[][] {
  // A variable counts where it is used, unless Compose itself reads it.
  const ofCompose = call.assignments.flatMap(({ name, value }) => (name === 'COMPOSE_FILE' ? value : []));
  const docker = dockerCallOf(call);
  const names = [...ofCompose, ...call.words, ...call.inputs]
    .flatMap((word) => word.split(/[^\w.-]/))
    .filter((word) => /\.ya?ml$/.test(word));
  // `cp a.yml b.yml` names two files, too.
  const merges = ofCompose.length > 0 || (docker !== undefined && composeFilesOf(docker).length > 1);
  const found = [...new Set(names)].map((name) => files.filter((file) => basename(file) === name));
  const all = found.flat();
  const areMerged = all.length > 0 && merges && found.every(({ length }) => length < 2);
  return areMerged ? [all] : all.map((file) => [file]);
}

/** @param named as `findProjectFiles` takes it */
async function asProject(named: string | string[], env: Values, envFile = '.env'): Promise<StackFacts[]> {
  const files = [named].flat();
  try {
    const own = envFile === '.env' ? {} : await valuesBeside(files, envFile, { isOfProject: true });
    // `docker compose run` starts a service of any profile.
    return [{ ...(await readComposeProject(named, { ...own, ...env, COMPOSE_PROFILES: '*' })), name: '' }];
  } catch {
    // The runbook may first write a file that Compose needs. The images are known without it.
    return asStack(files, env);
  }
}

async function asStack(files: readonly string[], env: Values): Promise<StackFacts[]> {
  try {
    const values = { ...(await valuesBeside(files, '.env', { isOfProject: false })), ...env };
    const { variables } = await readStack('', files, values);
    const stack = await readStack('', files, { ...placeholdersOf(variables), ...values });
    return [{ ...stack, services: stack.services.filter(({ image }) => image !== '') }];
  } catch {
    return [];
  }
}

async function valuesBeside(
  [first = '']: readonly string[],
  name: string,
  { isOfProject }: { readonly isOfProject: boolean },
): Promise<Values> {
  const file = resolve(dirname(first), name);
  return existsSync(file) ? readVariablesFile({ file, isOfProject, outer: process.env }) : {};
}

/** Deeper folders have other things. */
const DEPTH = 2;

async function listYaml(path: string, depth = DEPTH): Promise<string[]> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isFile()) return /\.ya?ml$/.test(path) ? [path] : [];
  if (!found?.isDirectory() || depth < 0) return [];
  const names = (await readdir(path)).filter((name) => !name.startsWith('.') && name !== 'node_modules');
  return (await Promise.all(names.map((name) => listYaml(join(path, name), depth - 1)))).flat();
}
