// Has Docker Compose read a project: what `docker compose config` prints is what a drill deploys.
import { findCompose } from '../../../lab/compose-program.ts';
import { DrillError } from '../../../support/errors.ts';
import { runProgram } from '../../../support/program/command.ts';
import { environmentIn } from '../docker-environment.ts';
import { mapTexts } from '../load-compose-files.ts';
import { type Fields, fieldsOf, textOf } from '../raw.ts';
import { placeholderOf } from '../read-stack.ts';
import type { ProjectFiles } from './project-files.ts';

export interface ComposeConfig {
  /** With each value as a container gets it: `$`, not `$$`. */
  readonly config: Fields;
  /** Variables without a value, which Compose leaves empty. */
  readonly unset: readonly string[];
  /** Variables without which Compose refuses the project. `config` has a placeholder for each. */
  readonly required: readonly string[];
}

interface ConfigOptions {
  /** Default: the one that Compose gives it. */
  readonly name: string | undefined;
  /** They win over `.env`. */
  readonly env: Readonly<Record<string, string>>;
  /** Default: all services of the active profiles. */
  readonly services?: readonly string[];
}

/**
 * Also reads services of inactive profiles, and scales them to 0: only `docker compose run` starts them.
 * @param oneShots their short or full names; those of other projects are ignored
 */
export async function readWithOneShots(
  files: ProjectFiles,
  options: ConfigOptions,
  oneShots: readonly string[],
): Promise<ComposeConfig> {
  const namesIn = ({ config }: ComposeConfig): string[] => Object.keys(fieldsOf(config.services));
  const active = await readConfig(files, options);
  const means = (written: string, name: string): boolean =>
    [name, `${textOf(active.config.name)}_${name}`].includes(written);
  const missing = oneShots.filter((written) => !namesIn(active).some((name) => means(written, name)));
  if (missing.length === 0) return active;
  const all = await readConfig(files, { ...options, env: { ...options.env, COMPOSE_PROFILES: '*' } });
  const added = namesIn(all).filter((name) => missing.some((written) => means(written, name)));
  const read = await readConfig(files, { ...options, services: [...namesIn(active), ...added] });
  const services = { ...fieldsOf(read.config.services) };
  for (const name of added) {
    const service = fieldsOf(services[name]);
    services[name] = { ...service, scale: 0, deploy: { ...fieldsOf(service.deploy), replicas: 0 } };
  }
  return { ...read, config: { ...read.config, services } };
}

/** @throws DrillError `compose-refuses`, a mistake of usage; as `findCompose` */
export async function readConfig(files: ProjectFiles, options: ConfigOptions): Promise<ComposeConfig> {
  const required: string[] = [];
  for (;;) {
    const placeholders = Object.fromEntries(required.map((name) => [name, placeholderOf(name)]));
    try {
      return {
        ...(await runConfig(files, { ...options, env: { ...options.env, ...placeholders } })),
        required,
      };
    } catch (error) {
      if (!(error instanceof DrillError) || error.code !== 'command-failed') throw error;
      const [, name] = /required variable (\w+) is missing/.exec(error.output ?? '') ?? [];
      if (name === undefined || required.includes(name)) throw refusal(files, error.output ?? '', required);
      required.push(name);
    }
  }
}

/** Returns the options of `docker compose` that select the project in its folder. */
export const optionsOf = ({ files, areNamed }: ProjectFiles, name: string | undefined): string[] => [
  ...(name === undefined ? [] : ['--project-name', name]),
  ...(areNamed ? files.flatMap((file) => ['--file', file]) : []),
];

async function runConfig(files: ProjectFiles, { name, env, services = [] }: ConfigOptions) {
  const [program, ...words] = await findCompose();
  let warnings = '';
  const printed = await runProgram(
    program,
    [...words, ...optionsOf(files, name), 'config', '--format', 'json', ...services],
    {
      cwd: files.folder,
      hasChildren: true,
      extendEnv: false,
      env: environmentIn(files.folder, env),
      onWarnings: (text) => (warnings = text),
    },
  );
  return {
    config: parseConfig(printed),
    unset: unsetIn(warnings),
  };
}

/** Parses the output of `docker compose config --format json`, in which each `$` is doubled. */
export const parseConfig = (printed: string): Fields =>
  mapTexts(JSON.parse(printed), (text) => text.replaceAll('$$', '$')) as Fields;

const unsetIn = (warnings: string): string[] => [
  ...new Set([...warnings.matchAll(/The \\?"(\w+)\\?" variable is not set/g)].map(([, name = '']) => name)),
];

/** Has the path of the mapping, and the field in one of two groups. */
export const UNKNOWN_FIELD = /: (?:(\S+?):? )?[Aa]dditional propert(?:y (\w+) is|ies '(\w+)'.*) not allowed/;

/** @param required the variables for which Compose got a placeholder */
function refusal({ files: [file] }: ProjectFiles, output: string, required: readonly string[]): DrillError {
  const unset = [...required, ...unsetIn(output)];
  const newer = UNKNOWN_FIELD.test(output)
    ? " If production accepts this field, it has a newer Compose than this machine: install production's version here."
    : '';
  const cause = unset.length === 0 ? '' : ` These variables have no value: ${unset.join(', ')}.`;
  return new DrillError(`${file}: docker compose refuses the project: ${composeReason(output)}`, {
    code: 'compose-refuses',
    blame: 'usage',
    hint: `Correct the compose files or their variables. To reproduce the error, run \`docker compose config\` in the project directory.${cause}${newer}`,
  });
}

/** Returns the error that Compose has printed. It quotes lines of env files and values: of these, only names are kept. */
export function composeReason(output: string): string {
  const line =
    output.split('\n').find((one) => one.trim() !== '' && !/^time=|^WARN/.test(one)) ?? 'no reason';
  return line
    .replace(
      /(unterminated quoted value|[Ii]nvalid template|key cannot contain a space|unexpected character).*/,
      '$1',
    )
    .replaceAll(
      /(?<!\b(?:service|volume|network|secret|config|name|profile|propert(?:y|ies)) )(?<=^|\s)(?:"[^"]*"|'[^']*'|`[^`]*`)/g,
      '…',
    )
    .trim();
}
