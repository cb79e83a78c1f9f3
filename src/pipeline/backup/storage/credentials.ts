// The credentials of a backup job drill come from the files that it names, never from this machine's environment.
import { basename, dirname, join } from 'node:path';
import type { Collected } from '../../../sources/collected.ts';
import { resolvePath } from '../../../sources/tool.ts';
import { parseEnvFile, readEnvText } from '../../../support/env-file/env-file.ts';
import { usage } from '../../../support/errors.ts';
import { readText } from '../../../support/read-text.ts';
import { knowSecrets } from '../../../support/redaction/names.ts';
import { secretsIn } from '../../../support/redaction/passwords.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { LocatedSource } from './locations.ts';

type Variables = Readonly<Record<string, string>>;

/** Compose fills in the same ones. */
const harmlessVariables = (): NodeJS.ProcessEnv =>
  Object.fromEntries(['HOME', 'PATH', 'PWD'].map((name) => [name, process.env[name]]));

/** @param names the variables that count. Default: all @throws DrillError `usage` if one would get its value from this machine */
async function readOwnValues(file: string, names?: readonly string[]): Promise<Variables> {
  const text = await readEnvText(file);
  const [own, filled] = [parseEnvFile(text, file, { outer: harmlessVariables() }), parseEnvFile(text, file)];
  const inherited = (names ?? Object.keys(own)).find((name) => own[name] !== filled[name]);
  if (inherited !== undefined)
    throw usage(
      `${file}: ${inherited} takes its value from this machine's environment, but the job in the lab must not get real credentials`,
      'In that file, set the variable to a made-up value. The simulated backup storage in the lab accepts any key.',
    );
  knowSecrets(secretsIn(own));
  return own;
}

/** @throws DrillError `usage` if an env file would pass a variable of this machine to the stacks */
export async function requireOwnValues(
  { env }: BackupDrill,
  stacks: readonly StackFacts[],
  base: string,
): Promise<void> {
  for (const file of [env].flat()) if (typeof file === 'string') await readOwnValues(resolvePath(base, file));
  for (const { project, envFiles } of stacks) {
    // Compose reads `.env` without this machine's variables. Only the values of secrets and configs are read by the drill.
    const [file, names] = [join(project?.folder ?? base, '.env'), Object.keys(project?.values ?? {})];
    if (names.length > 0 && envFiles.includes(file)) await readOwnValues(file, names);
  }
}

/** Returns the password of a repository in the variable that its tool reads; nothing for other sources. @throws DrillError `usage` */
export async function readPassword(
  { source, field, where }: LocatedSource,
  stacks: readonly StackFacts[],
  base: string,
): Promise<Pick<Collected, 'env' | 'files'>> {
  const file = 'env' in source && source.env !== undefined ? resolvePath(base, source.env) : undefined;
  const values = file === undefined ? {} : await readOwnValues(file);
  const command = field === 'borg' ? 'BORG_PASSCOMMAND' : 'RESTIC_PASSWORD_COMMAND';
  const missing = (variable: string): Error =>
    usage(
      `the drill found no ${variable} for the backup repository that \`${where}\` names`,
      `Put \`${variable}=<test password>\` in an env file, and name that file in the drill file: \`from: { ${field}: …, env: backup.env }\`.${values[command] ? ` Your env file sets ${command}, but a drill that runs a backup job ignores it.` : ''}${field === 'restic' ? ' To use a password file instead, see docs/reference/backup-jobs.md.' : ''}`,
    );
  if (field === 'borg') {
    const { BORG_PASSPHRASE, BORG_PASSCOMMAND } = values;
    if (BORG_PASSPHRASE === undefined && BORG_PASSCOMMAND) throw missing('BORG_PASSPHRASE');
    return { env: BORG_PASSPHRASE ? { BORG_PASSPHRASE } : {}, files: [] };
  }
  if (field !== 'restic') return { env: {}, files: [] };
  const named = values['RESTIC_PASSWORD_FILE'];
  const passwordFile = file && named && findPasswordFile(named, dirname(file), stacks);
  const password = passwordFile ? (await readText(passwordFile)).trim() : values['RESTIC_PASSWORD'];
  if (!password) throw missing('RESTIC_PASSWORD');
  knowSecrets([password]);
  return { env: { RESTIC_PASSWORD: password }, files: passwordFile ? [passwordFile] : [] };
}

/** The job may share the env file. Its absolute paths are then those of production, where this machine may have the real password. */
function findPasswordFile(
  named: string,
  directory: string,
  stacks: readonly StackFacts[],
): string | undefined {
  if (dirname(named) === '/run/secrets')
    return stacks.flatMap(({ secrets }) => secrets).find(({ name }) => name === basename(named))?.file;
  return /^[/~]/.test(named) && !isWithin(named, directory) ? undefined : resolvePath(directory, named);
}
