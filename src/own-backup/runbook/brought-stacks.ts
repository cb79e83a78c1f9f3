// Compose files that people bring to the manager and the runbook starts: where the drill names no stack, the lab loads their images.
import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { resolvePath } from '../../store/tool.ts';
import { readEnvFile } from '../../support/env-file.ts';
import type { StackFacts } from '../compose/facts.ts';
import { isUsualName } from '../compose/project/project-files.ts';
import { readComposeProject } from '../compose/project/read-project.ts';
import { placeholdersOf, readStack } from '../compose/read-stack.ts';
import type { PlannedRunbook } from './plan.ts';
import { COMPOSES } from './start-folder.ts';

type Values = Readonly<Record<string, string>>;

/**
 * Reads each file as the runbook's command does. The stacks have no names: the runbook gives them.
 * Files that can't be read are left out: Docker says why when the runbook starts them.
 * @param base directory of the drill file
 */
export async function readBroughtStacks(
  { fields, script }: Pick<PlannedRunbook, 'fields' | 'script'>,
  base: string,
  env: Values,
): Promise<StackFacts[]> {
  const sources = Object.values(fields.place).flatMap((from) =>
    typeof from === 'string' ? resolvePath(base, from) : [],
  );
  const files = [...new Set((await Promise.all(sources.map((source) => listYaml(source)))).flat())];
  const starts = [fields['starts-empty'], fields['starts-after']];
  const commands = [script, ...starts].join('\n').replaceAll('\\\n', ' ');
  const lines = commands.split('\n').filter((line) => !/^\s*#/.test(line));
  const composing = lines.filter((line) => COMPOSES.test(line));
  const composes = composing.length > 0 || starts.includes(true);
  const [, envFile] = /--env-file[\s=]+["']?([\w./-]+)/.exec(composing.join('\n')) ?? [];
  const read = new Map<string, () => Promise<StackFacts[]>>();
  for (const line of lines)
    for (const named of filesIn(line, files)) {
      const isStack = !composes || /\bstack\s+(?:deploy|up)\b/.test(line);
      read.set(named.join(), () => (isStack ? asStack(named, env) : asProject(named, env, envFile)));
    }
  if (composes && (read.size === 0 || composing.some((line) => !/\s(?:-f|--file)\b/.test(line))))
    for (const file of files.filter((one) => isUsualName(basename(one))))
      read.set(file, () => asProject(file, env, envFile));
  return (await Promise.all([...read.values()].map((one) => one()))).flat();
}

/** `cp a.yml b.yml` names two files, too. */
const MERGES = /COMPOSE_FILE|\.ya?ml["']?,|(?:(?<![\w-])(?:-[fc]|--(?:compose-)?file)\b.*){2}/;

/** Returns the files that a line names together, in its order; each by itself if several folders have one of these names. */
function filesIn(line: string, files: readonly string[]): string[][] {
  const names = line.split(/:-|[^\w.-]/).filter((word) => /\.ya?ml$/.test(word));
  const found = [...new Set(names)].map((name) => files.filter((file) => basename(file) === name));
  const all = found.flat();
  const areMerged = all.length > 0 && MERGES.test(line) && found.every(({ length }) => length < 2);
  return areMerged ? [all] : all.map((file) => [file]);
}

/** @param named as `findProjectFiles` takes it */
async function asProject(named: string | string[], env: Values, envFile = '.env'): Promise<StackFacts[]> {
  const files = [named].flat();
  try {
    const own = envFile === '.env' ? {} : await valuesBeside(files, envFile);
    // `docker compose run` starts a service of any profile.
    return [{ ...(await readComposeProject(named, { ...own, ...env, COMPOSE_PROFILES: '*' })), name: '' }];
  } catch {
    // The runbook may first write a file that Compose needs. The images are known without it.
    return asStack(files, env);
  }
}

async function asStack(files: readonly string[], env: Values): Promise<StackFacts[]> {
  try {
    const values = { ...(await valuesBeside(files, '.env')), ...env };
    const { variables } = await readStack('', files, values);
    const stack = await readStack('', files, { ...placeholdersOf(variables), ...values });
    return [{ ...stack, services: stack.services.filter(({ image }) => image !== '') }];
  } catch {
    return [];
  }
}

async function valuesBeside([first = '']: readonly string[], name: string): Promise<Values> {
  const file = resolve(dirname(first), name);
  return existsSync(file) ? readEnvFile(file) : {};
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
