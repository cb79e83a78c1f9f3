// The one reader of env files. Each tool has its own rules for quotes, backslashes and `$`, so the caller names the dialect.
// Compose's dialect is not here: Compose reads those files itself (project/compose/project/dotenv.ts).
import { readText, type SizeLimit } from '../read-text.ts';
import { knowSecrets } from '../redaction/names.ts';
import { isSecret } from '../redaction/passwords.ts';
import { parseForDocker, parseLiterally, parsePortable } from './plain-dialects.ts';
import { parseForShell } from './shell-dialect.ts';

export type Variables = Readonly<Record<string, string>>;

/**
 * - `shell`: as `. ./file` in bash. A line that only systemd or Docker would accept is read as they do.
 * - `docker`: as `env_file` of `docker stack deploy`. Quotes belong to the value.
 * - `literal`: as a platform writes it. Outer quotes are removed, and nothing is expanded or unescaped.
 * - `portable`: only what all tools read alike.
 */
export type Dialect = keyof typeof PARSERS;

const PARSERS = {
  shell: parseForShell,
  docker: parseForDocker,
  literal: parseLiterally,
  portable: parsePortable,
} satisfies Record<string, (text: string, name: string, outer: NodeJS.ProcessEnv) => Variables>;

/** Linux passes at most 2 MB of variables to a program. */
export const ENV_FILE_LIMIT: SizeLimit = { bytes: 4 * 2 ** 20, of: 'an env file' };

interface ParseOptions {
  /** Default: `shell`. */
  readonly dialect?: Dialect;
  /** The variables that are known before the first line. Default: those of this process. */
  readonly outer?: NodeJS.ProcessEnv;
}

/** @param name of the file, for messages @throws DrillError that names file and line, never a value */
export const parseEnvFile = (
  text: string,
  name: string,
  { dialect = 'shell', outer = process.env }: ParseOptions = {},
): Variables => PARSERS[dialect](text, name, outer);

/** @throws DrillError as `parseEnvFile`; `usage` for a file that is missing or too large */
export const readEnvFile = async (file: string, options?: ParseOptions): Promise<Variables> =>
  withSecretsKnown(parseEnvFile(await readEnvText(file), file, options));

export const readEnvText = (file: string): Promise<string> => readText(file, ENV_FILE_LIMIT);

/** Registers the passwords among the values, so that no output shows them. */
export function withSecretsKnown(values: Variables): Variables {
  knowSecrets(Object.entries(values).flatMap(([name, value]) => (isSecret(name) ? value : [])));
  return values;
}
