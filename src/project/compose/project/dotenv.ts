// Has Docker Compose read env files. Its rules for quotes, backslashes and `$` are not those of a shell, and change between its versions.
import { devNull } from 'node:os';
import { findCompose } from '../../../lab/compose-program.ts';
import { readEnvText, type Variables, withSecretsKnown } from '../../../support/env-file/env-file.ts';
import { runProgram } from '../../../support/program/command.ts';
import { environmentIn } from '../docker-environment.ts';
import { fieldsOf, textsOf } from '../raw.ts';

/**
 * Returns all variables of the file. Compose reads it as the `env_file` of a service, so that no value can configure Compose itself.
 * @param folder of the project @param outer further variables that the file may refer to
 * @throws DrillError `command-failed`, whose output may quote the file; `usage` for a file that is missing or too large
 */
export async function readDotenv(
  file: string,
  folder: string,
  outer: NodeJS.ProcessEnv = {},
): Promise<Variables> {
  if ((await readEnvText(file)).trim() === '') return {};
  const [program, ...words] = await findCompose();
  const probe = { image: 'scratch', env_file: file.replaceAll('$', '$$$$') };
  const printed = await runProgram(
    program,
    [...words, '--project-name', 'probe', '--env-file', devNull, '--file', '-', 'config', '--format', 'json'],
    {
      cwd: '/',
      extendEnv: false,
      env: { ...environmentIn(folder, {}), ...outer },
      input: JSON.stringify({ services: { probe } }),
    },
  );
  const { environment } = fieldsOf(fieldsOf(fieldsOf(JSON.parse(printed)).services).probe);
  // Compose prints each `$` twice.
  const values = Object.entries(textsOf(environment)).map(
    ([name, value]) => [name, value.replaceAll('$$', '$')] as const,
  );
  return withSecretsKnown(Object.fromEntries(values));
}

/** Returns those of the variables that the file sets. Starts Compose only if the file names one of them. Never fails. */
export async function lookUpInDotenv(
  file: string,
  folder: string,
  names: readonly string[],
): Promise<Variables> {
  const text = await readEnvText(file).catch(() => '');
  if (!names.some((name) => text.includes(name))) return {};
  // Compose names a mistake in this file when it reads the project.
  const values = await readDotenv(file, folder).catch(() => ({}));
  return Object.fromEntries(Object.entries<string>(values).filter(([name]) => names.includes(name)));
}
