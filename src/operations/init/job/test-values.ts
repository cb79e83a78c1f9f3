// Proposes the test values of a backup job drill: passwords, secrets, and where the repository's password is.
import { existsSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { isIgnored } from '../../../support/git-ignore.ts';
import { readTextSync } from '../../../support/read-text.ts';
import {
  hereOf,
  type ObjectFacts,
  type ServiceFacts,
  type StackFacts,
  type Variable,
} from '../../../project/compose/facts.ts';
import { placeholderOf } from '../../../project/compose/read-stack.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import {
  PASSWORD_VARIABLES,
  passwordFileIn,
  type RepositoryTool,
} from '../../../pipeline/backup/storage/password.ts';
import type { Call } from '../../../support/shell/call.ts';
import { optionOf } from '../../../support/shell/calls.ts';
import type { Entry } from '../drill-text.ts';
import type { JobStep } from './find-job.ts';

/** One value for all, so that a client and its server agree on it under different names. */
export const TEST_PASSWORD = 'only-for-tests';

/** Applications refuse a short key. This one also reads as hex and as base64. */
export const TEST_KEY = '0123456789abcdef'.repeat(4);

/** Any text can be a password. */
export const isPassword = (name: string): boolean =>
  /pass(?:word|wd|phrase)?(?:$|[-_.])|(?:^|[-_])pwd?$/i.test(name) && !name.endsWith('_FILE');

/** Returns undefined if only the user knows what the variable may be. */
export const testValueOf = (name: string): string | undefined =>
  isPassword(name)
    ? TEST_PASSWORD
    : /(?:^|_)(?:SECRET|TOKEN|SALT|KEYS?|KEY_BASE|KEY_ID)$/.test(name)
      ? TEST_KEY
      : undefined;

const NAMES_ACCOUNT = /^(?:POSTGRES_(?:USER|DB)|(?:MYSQL|MARIADB)_(?:USER|DATABASE))$/;

/** Returns the lines of `env` for the variables that the scripts require, and for those of the compose files that can have any value. */
export function proposeVariables(
  variables: readonly Variable[],
  steps: readonly JobStep[],
  { services }: StackFacts,
): Entry[] {
  const outer = steps.flatMap((step) => step.variables);
  const required = outer.flatMap(({ name, isRequired }) => (isRequired ? name : []));
  const has = ({ environment }: ServiceFacts, name: string, as: RegExp): boolean =>
    Object.entries(environment).some(([key, value]) => as.test(key) && value === placeholderOf(name));
  // A job that spells out the database or its user needs production's name.
  const isSharedName = (name: string): boolean =>
    services.some((one) => one.database !== undefined && has(one, name, NAMES_ACCOUNT)) &&
    (outer.some((one) => one.name === name) ||
      steps.some(({ service }) => service && has(service, name, /./)));
  const unset = variables.flatMap(({ name, isSet }) => (isSet ? [] : name));
  return [...new Set([...required, ...unset])].flatMap((name): Entry | [] => {
    if (isSharedName(name)) return { name, value: 'drill' };
    // The job may need a key in a format of its own, and would be red with another.
    const value = required.includes(name) && !isPassword(name) ? undefined : testValueOf(name);
    if (value !== undefined) return { name, value };
    return required.includes(name)
      ? { name, value: 'TODO-value', todo: 'a test value: the script needs it' }
      : [];
  });
}

/** Proposes values for the secrets or configs that a fresh clone lacks: external ones, and those whose file git ignores. */
export async function proposeValues(
  objects: readonly ObjectFacts[],
  { services }: StackFacts,
): Promise<Entry[]> {
  const isReadAsPassword = ({ name }: ObjectFacts): boolean =>
    services.some(({ environment, objectMounts }) =>
      Object.entries(environment).some(
        ([variable, path]) =>
          isPassword(variable.replace(/_FILE$/, '')) &&
          objectMounts.some(({ source, target }) => source === name && target === path),
      ),
    );
  const todo = `a test value, never production's; or { file: … }. Every password here is ${TEST_PASSWORD}`;
  const isLacking = await Promise.all(
    objects.map(async ({ isExternal, file }) =>
      file === undefined ? isExternal : !existsSync(file) || isIgnored(file),
    ),
  );
  return objects
    .filter((_, index) => isLacking[index])
    .map((one) => {
      const name = one.isExternal ? one.fullName : one.name;
      return isPassword(one.name) || isReadAsPassword(one)
        ? { name, value: { value: TEST_PASSWORD } }
        : { name, value: { value: 'TODO-value' }, todo };
    });
}

/**
 * Returns what the drill needs to find the repository's password: the `env` of `from`, or a line of its own
 * `env`. It needs neither if the compose file has the password.
 * @param base the directory of the drill file
 */
export function proposePassword(
  steps: readonly JobStep[],
  tool: RepositoryTool,
  stack: StackFacts,
  base: string,
): { readonly envFile?: string; readonly variable?: Entry } {
  const { password, command } = PASSWORD_VARIABLES[tool];
  const isInService = ({ service }: JobStep): boolean =>
    service !== undefined &&
    (password in service.environment || passwordFileIn(service.environment, tool) !== undefined);
  if (steps.some(isInService)) return {};
  const setsIt = new RegExp(String.raw`^(?:export\s+)?${password}=[^$\n]*$`, 'm');
  const file = steps
    .flatMap(({ sourced }) => sourced)
    .find((one) => !one.endsWith('.sh') && setsIt.test(readTextSync(hereOf(stack, one))));
  if (file !== undefined) return { envFile: relative(base, file) };

  const calls = steps.flatMap((step) => step.calls);
  const path = findPasswordFile(calls, tool);
  if (path !== undefined) {
    const value = isWithin(path, dirname(base)) ? relative(base, path) : path;
    return {
      variable:
        tool === 'restic' ? { name: `${password}_FILE`, value } : { name: command, value: `cat ${value}` },
    };
  }
  const isInPlaced = steps.some(({ placed }) => placed.some((one) => one.endsWith('.env')));
  const isAssigned = calls.some(({ assignments }) => assignments.some(({ name }) => name === password));
  // Without a passphrase, borg does not encrypt.
  if (isInPlaced || (tool === 'borg' && !isAssigned)) return {};
  const todo = 'the test password with which the job opens its repository';
  return { variable: { name: password, value: 'TODO-password', todo } };
}

function findPasswordFile(calls: readonly Call[], tool: RepositoryTool): string | undefined {
  for (const [at, call] of calls.entries()) {
    const values = Object.fromEntries(call.assignments.map(({ name, value }) => [name, value]));
    const next = calls[at + 1];
    // `RESTIC_PASSWORD=$(cat file)`
    const isRead = values[PASSWORD_VARIABLES[tool].password] === '$?' && next?.program === 'cat';
    const [option] = call.program === 'restic' ? optionOf(call, '-p', '--password-file') : [];
    const path = option ?? passwordFileIn(values, tool) ?? (isRead ? next.words[1] : undefined);
    if (path !== undefined && !path.includes('$')) return resolve(call.folder, path);
  }
  return undefined;
}
