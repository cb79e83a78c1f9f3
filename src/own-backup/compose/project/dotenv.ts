// Has Docker Compose read a `.env` file. Its rules for quotes and `$` differ from those of a shell.
import { dirname } from 'node:path';
import { findCompose } from '../../../lab/compose-program.ts';
import { runProgram } from '../../../support/program/command.ts';
import { fieldsOf, textsOf } from '../raw.ts';
import { environmentIn, parseConfig } from './compose-config.ts';

/**
 * Returns the values that the file gives these variables; an unset one is empty or missing.
 * @param folder of the project @throws DrillError `command-failed`, whose output may quote the file
 */
export async function readDotenv(
  file: string,
  names: readonly string[],
  folder: string,
): Promise<Readonly<Record<string, string>>> {
  const [program, ...words] = await findCompose();
  const printed = await runProgram(
    program,
    [...words, '--project-name', 'probe', '--env-file', file, '--file', '-', 'config', '--format', 'json'],
    {
      cwd: dirname(file),
      extendEnv: false,
      env: environmentIn(folder, {}),
      input: JSON.stringify({ services: { probe: { image: 'scratch', environment: names } } }),
    },
  );
  return textsOf(fieldsOf(fieldsOf(parseConfig(printed).services).probe).environment);
}
