// The credentials of a backup job drill come from the files that it names, never from this machine's environment.
import { join } from 'node:path';
import { resolvePath } from '../../../sources/tool.ts';
import { parseEnvFile, readEnvText } from '../../../support/env-file/env-file.ts';
import { usage } from '../../../support/errors.ts';
import { knowSecrets } from '../../../support/redaction/names.ts';
import { secretsIn } from '../../../support/redaction/passwords.ts';
import { hereOf, type StackFacts } from '../../../project/compose/facts.ts';
import { orTestFile } from '../../../project/compose/test-files.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';

export type Variables = Readonly<Record<string, string>>;

/** Compose fills in the same ones. */
const harmlessVariables = (): NodeJS.ProcessEnv =>
  Object.fromEntries(['HOME', 'PATH', 'PWD'].map((name) => [name, process.env[name]]));

/** @param names the variables that count. Default: all @throws DrillError `usage` if one would get its value from this machine */
export async function readOwnValues(file: string, names?: readonly string[]): Promise<Variables> {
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
  for (const file of [env].flat())
    if (typeof file === 'string') await readOwnValues(orTestFile(stacks, resolvePath(base, file)));
  for (const stack of stacks) {
    const { project, envFiles } = stack;
    // Compose reads `.env` without this machine's variables. Only the values of secrets and configs are read by the drill.
    const [file, names] = [join(project?.folder ?? base, '.env'), Object.keys(project?.values ?? {})];
    if (names.length > 0 && envFiles.includes(file)) await readOwnValues(hereOf(stack, file), names);
  }
}
