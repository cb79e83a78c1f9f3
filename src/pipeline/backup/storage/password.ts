// Finds the password of a job's repository among the drill's test values. The lab creates the repository with
// it, and the restore opens the copy with it.
import { basename, dirname } from 'node:path';
import type { Collected } from '../../../sources/collected.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { usage } from '../../../support/errors.ts';
import { readText, readTextSync } from '../../../support/read-text.ts';
import { knowSecrets } from '../../../support/redaction/names.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { orTestFile } from '../../../project/compose/test-files.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { jobServicesOf } from '../../../project/drill-file/job-fields.ts';
import { findService } from '../../../project/mounts/lookup.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { readOwnValues, type Variables } from './credentials.ts';
import type { LocatedSource } from './locations.ts';

interface Context {
  readonly drill: BackupDrill;
  readonly stacks: readonly StackFacts[];
  /** The values of the drill's `env`. */
  readonly env: Variables;
  /** The directory of the drill file. */
  readonly base: string;
}

/** Variables that may have the password, and what the paths in them refer to. */
interface Settings {
  readonly values: Variables;
  /** Where a relative path begins. */
  readonly directory?: string;
  readonly services: readonly ServiceFacts[];
}

type TestValue = { readonly value: string } | { readonly file: string };

export const PASSWORD_VARIABLES = {
  restic: {
    password: 'RESTIC_PASSWORD',
    command: 'RESTIC_PASSWORD_COMMAND',
    repository: 'RESTIC_REPOSITORY',
  },
  borg: { password: 'BORG_PASSPHRASE', command: 'BORG_PASSCOMMAND', repository: 'BORG_REPO' },
} as const;
export type RepositoryTool = keyof typeof PASSWORD_VARIABLES;

/** Returns the file that these variables name for the password. Of commands, only `cat <file>` is understood. */
export const passwordFileIn = (values: Variables, tool: RepositoryTool): string | undefined =>
  (tool === 'restic' && values['RESTIC_PASSWORD_FILE']) ||
  /^cat\s+([\w./-]+)$/.exec(values[PASSWORD_VARIABLES[tool].command] ?? '')?.[1];

/**
 * Returns the password of a repository in the variable that its tool reads; nothing for other sources. It
 * looks in the source's `env` file, the environment of the job's services, the env files under
 * `place`, and the drill's `env`, in this order.
 * @throws DrillError `usage`
 */
export async function readPassword(
  { source, field, where, address }: LocatedSource,
  context: Context,
): Promise<Pick<Collected, 'env' | 'files'>> {
  const { drill, stacks, env, base } = context;
  const file = 'env' in source && source.env !== undefined ? resolvePath(base, source.env) : undefined;
  const ofSource = file === undefined ? {} : await readOwnValues(orTestFile(stacks, file));
  if (field !== 'restic' && field !== 'borg') return { env: {}, files: [] };

  const names = PASSWORD_VARIABLES[field];
  const writesHere = ({ environment }: ServiceFacts): number =>
    Number(environment[names.repository] === address);
  const services = jobServicesOf(drill.backup)
    .map((name) => findService(name, stacks, 'backup.in'))
    .sort((a, b) => writesHere(b) - writesHere(a));
  const placed = placedFilesOf(context);
  // A later one is not read if an earlier one has the password.
  const all: (() => Promise<Settings> | Settings)[] = [
    ...(file === undefined ? [] : [() => ({ values: ofSource, directory: dirname(file), services })]),
    ...services.map((service) => () => ({ values: service.environment, services: [service] })),
    ...placed
      .filter(([path]) => path.endsWith('.env'))
      .map(([, one]) => async () => ({ values: await readOwnValues(orTestFile(stacks, one)), services })),
    () => ({ values: env, directory: base, services }),
  ];
  for (const read of all) {
    const settings = await read();
    const path = passwordFileIn(settings.values, field);
    const found = path === undefined ? undefined : findTestValue(path, settings, context);
    const inFile = found && ('file' in found ? await readText(found.file) : found.value).trim();
    const own = settings.values[names.password];
    // restic prefers the file, and borg the variable.
    const password = field === 'restic' ? inFile || own : own || inFile;
    if (!password) continue;
    knowSecrets([password]);
    return { env: { [names.password]: password }, files: found && 'file' in found ? [found.file] : [] };
  }
  if (field === 'borg' && !ofSource[names.command]) return { env: {}, files: [] };
  throw usage(
    `the drill found no ${names.password} for the backup repository that \`${where}\` names`,
    `Add the test password that the job uses to the drill file: \`env: { ${names.password}: <test password> }\`. If the job reads it from an external secret, give that secret a \`value\` or \`file\` under \`secrets\`. The drill runs no password command, and reads no password file outside the project: see docs/reference/backup-jobs.md.`,
  );
}

/** Returns the files that the job's scripts get: the path on the manager, and that on this machine. */
const placedFilesOf = ({ drill, base }: Context): (readonly [string, string])[] =>
  [drill.backup ?? []]
    .flat()
    .flatMap((step) => ('place' in step ? Object.entries(step.place) : []))
    .flatMap(([path, from]) => {
      const file = typeof from === 'string' ? from : 'file' in from ? from.file : undefined;
      return file === undefined ? [] : [[path, resolvePath(base, file)] as const];
    });

/** Any other absolute path is one of production, where this machine may have the real password. */
function findTestValue(
  path: string,
  { directory, services }: Settings,
  context: Context,
): TestValue | undefined {
  const { drill, stacks, base } = context;
  const inFile = (file: string): TestValue => {
    const here = orTestFile(stacks, file);
    return here === file ? { file } : { value: readTextSync(here) };
  };
  const mounted = services.flatMap(({ objectMounts }) => objectMounts).find(({ target }) => target === path);
  const key = mounted?.source ?? (dirname(path) === '/run/secrets' ? basename(path) : undefined);
  if (key !== undefined) {
    const kind = mounted?.kind ?? 'secrets';
    const isOwn = (stack: StackFacts): boolean => services.some((one) => stack.services.includes(one));
    for (const stack of [...stacks.filter(isOwn), ...stacks]) {
      const object = stack[kind].find(({ name }) => name === key);
      if (!object) continue;
      if (object.file !== undefined) return inFile(object.file);
      const given = object.isExternal ? drill[kind]?.[object.fullName] : undefined;
      if (given && 'file' in given) return { file: resolvePath(base, given.file) };
      const value =
        given && 'value' in given ? given.value : stack.project?.values[String(object.fields['environment'])];
      return value === undefined ? undefined : { value };
    }
  }
  const [, placed] = placedFilesOf(context).find(([one]) => one === path) ?? [];
  if (placed !== undefined) return inFile(placed);
  const bound = services
    .flatMap(({ mounts }) => mounts)
    .find(
      ({ kind, source, target }) =>
        kind === 'bind' && isWithin(path, target) && isWithin(source, dirname(base)),
    );
  if (bound) return inFile(bound.source + path.slice(bound.target.length));
  if (directory === undefined || (/^[/~]/.test(path) && !isWithin(path, directory))) return undefined;
  return inFile(resolvePath(directory, path));
}
