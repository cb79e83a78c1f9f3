// Has Docker Compose read a project: what `docker compose config` prints is what a drill deploys.
import { basename } from 'node:path';
import { findCompose } from '../../../lab/compose-program.ts';
import { DrillError } from '../../../support/errors.ts';
import { runProgram } from '../../../support/program/command.ts';
import { environmentIn } from '../docker-environment.ts';
import { mapTexts } from '../load-compose-files.ts';
import { type Fields, fieldsOf, textOf } from '../raw.ts';
import { placeholderOf } from '../read-stack.ts';
import { GIVE_TEST_VALUES } from '../test-files.ts';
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
  /** The directory that stands for `/`, if Compose has to read copies of the files. */
  readonly root?: string | undefined;
  /** Whether the variables that Compose would leave empty get a placeholder, too. */
  readonly fillsUnset?: boolean;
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
  const { env, root = '', fillsUnset } = options;
  const required: string[] = [];
  /** For each variable without a value, the placeholders that Compose has not refused yet. */
  const left = new Map<string, string[]>();
  const add = (names: readonly string[]): boolean => {
    const added = names.filter((name) => !left.has(name));
    for (const name of added) left.set(name, placeholdersFor(name, files.folder));
    return added.length > 0;
  };
  let refused: string | undefined;
  for (;;) {
    const placeholders = Object.fromEntries([...left].map(([name, [value = '']]) => [name, value]));
    try {
      const { config, unset } = await runConfig(files, { ...options, env: { ...env, ...placeholders } });
      if (!fillsUnset || !add(unset))
        return {
          config,
          required,
          unset: [...left.keys(), ...unset].filter((one) => !required.includes(one)),
        };
    } catch (error) {
      if (!(error instanceof DrillError) || error.code !== 'command-failed') throw error;
      const output = (error.output ?? '').replaceAll(root, '');
      const [, missing] = /required variable (\w+) is missing/.exec(output) ?? [];
      if (missing !== undefined && !required.includes(missing)) required.push(missing);
      if (add([...required, ...(fillsUnset ? unsetIn(output) : [])])) continue;
      // Compose quotes the value that it refuses. If that is no placeholder, it is what has replaced one.
      const quoted = left.keys().find((name) => isQuotedIn(output, name));
      refused = missing ?? quoted ?? refused;
      const values = left.get(refused ?? '') ?? [];
      values.shift();
      if (values.length === 0) throw refusal(files, output, [...left.keys()]);
    }
  }
}

const isQuotedIn = (output: string, variable: string): boolean =>
  new RegExp(`${placeholderOf(variable)}(?![a-z-])`, 'i').test(output);

/** A variable may have to be a path, a project's name, a port, a duration or a boolean. Port 0 is none. */
const placeholdersFor = (variable: string, folder: string): string[] => [
  placeholderOf(variable),
  // Empty, it would turn `${DATA}/db` into a path that production does not have.
  `./${placeholderOf(variable)}`,
  '',
  basename(folder)
    .toLowerCase()
    .replaceAll(/[^a-z\d_-]|^[_-]+/g, ''),
  '0',
  '1',
  'true',
];

/** Returns the options of `docker compose` that select the project in its folder. */
export const optionsOf = ({ files, areNamed }: ProjectFiles, name: string | undefined): string[] => [
  ...(name === undefined ? [] : ['--project-name', name]),
  ...(areNamed ? files.flatMap((file) => ['--file', file]) : []),
];

async function runConfig(files: ProjectFiles, { name, env, services = [], root = '' }: ConfigOptions) {
  const [program, ...words] = await findCompose();
  let warnings = '';
  const folder = root + files.folder;
  const options = optionsOf({ ...files, files: files.files.map((file) => root + file) }, name);
  const printed = await runProgram(
    program,
    [...words, ...options, 'config', '--format', 'json', ...services],
    {
      cwd: folder,
      hasChildren: true,
      extendEnv: false,
      env: environmentIn(folder, env),
      onWarnings: (text) => (warnings = text),
    },
  );
  return {
    config: parseConfig(printed.replaceAll(root, '')),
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
  const unset = [...new Set([...required, ...unsetIn(output)])];
  const newer = UNKNOWN_FIELD.test(output)
    ? " If production accepts this field, it has a newer Compose than this machine: install production's version here."
    : '';
  const cause = unset.length === 0 ? '' : ` These variables have no value: ${unset.join(', ')}.`;
  const mend = /env file .* not found|Failed to load .*no such file/.test(output)
    ? `Create that file. ${GIVE_TEST_VALUES}`
    : `Correct the compose files or their variables. To reproduce the error, run \`docker compose config\` in the project directory.${cause}${newer}`;
  return new DrillError(`${file}: docker compose refuses the project: ${composeReason(output)}`, {
    code: 'compose-refuses',
    blame: 'usage',
    hint: mend,
  });
}

/** Returns the error that Compose has printed. It quotes lines of env files and values: of these, only names are kept. */
export function composeReason(output: string): string {
  const line =
    // The error of a YAML file is on the next line.
    output
      .replace(/(?<=unmarshal errors:)\s+/, ' ')
      .split('\n')
      .find((one) => one.trim() !== '' && !/^time=|^WARN/.test(one)) ?? 'no reason';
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
