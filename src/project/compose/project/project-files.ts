// Which files make a project, and where in them a name stands. Compose reads them itself: this is for messages, digests and jobs of CI.
import { existsSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, join, resolve } from 'node:path';
import { ENV_FILE_LIMIT, readEnvFile } from '../../../support/env-file/env-file.ts';
import { usage } from '../../../support/errors.ts';
import { readText, requireSize } from '../../../support/read-text.ts';
import { readYaml } from '../../../support/yaml.ts';
import { requireReadable } from '../../../support/yaml-limits.ts';
import { hereOf, type Position, type TestFile } from '../facts.ts';
import { interpolate } from '../interpolate.ts';
import type { Path } from '../load-compose-files.ts';
import { fieldsOf, isFields, listOf, textOf } from '../raw.ts';
import { lookUpInDotenv, readDotenv } from './dotenv.ts';

type Values = Readonly<Record<string, string>>;

/** In the order in which Compose looks for them. */
export const USUAL = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
export const OVERRIDES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

export const SELECT_FILES = ['COMPOSE_FILE', 'COMPOSE_PATH_SEPARATOR'];

export const isUsualName = (name: string): boolean => USUAL.includes(name);

export interface ProjectFiles {
  /** Where `docker compose` is typed. */
  readonly folder: string;
  /** What Compose merges, in its order. */
  readonly files: readonly string[];
  /** Whether they are named with `-f`: else Compose finds them. */
  readonly areNamed: boolean;
}

/**
 * @param named absolute. A list is exactly these files. One path is a folder, or the file that Compose finds in its folder; any other file
 * stands alone
 * @throws DrillError `usage` if there is no such file
 */
export async function findProjectFiles(
  named: string | readonly string[],
  env: Values,
  testFiles: readonly TestFile[] = [],
): Promise<ProjectFiles> {
  const [first = ''] = [named].flat();
  const isFolder = statSync(first, { throwIfNoEntry: false })?.isDirectory() === true;
  const folder = isFolder ? first : dirname(first);
  const envFile = hereOf({ testFiles }, join(folder, '.env'));
  requireEnvSize(envFile);
  // This registers its passwords, before any message of Compose can repeat one.
  await readEnvFile(envFile, { dialect: 'literal' }).catch(() => undefined);
  const values = await lookUpInDotenv(envFile, folder, SELECT_FILES);
  const { COMPOSE_FILE, COMPOSE_PATH_SEPARATOR = delimiter } = { ...values, ...env };
  const firstOf = (names: readonly string[]): string[] =>
    names.filter((name) => existsSync(join(folder, name))).slice(0, 1);
  const names = COMPOSE_FILE
    ? COMPOSE_FILE.split(COMPOSE_PATH_SEPARATOR)
    : [...firstOf(USUAL), ...firstOf(OVERRIDES)];
  const found = names.map((name) => resolve(folder, name));
  if (isFolder && !COMPOSE_FILE && firstOf(USUAL).length === 0)
    throw usage(
      `${folder}: this directory has no compose file`,
      `Give the path of the compose file itself, or of a directory that contains one of these files: ${USUAL.join(', ')}.`,
    );
  const isFound = COMPOSE_FILE ? found.includes(first) : firstOf(USUAL)[0] === basename(first);
  const areNamed = typeof named !== 'string' || !(isFolder || isFound);
  return { folder, areNamed, files: areNamed ? [named].flat() : found };
}

const requireEnvSize = (file: string): void =>
  requireSize(existsSync(file) ? statSync(file).size : 0, file, ENV_FILE_LIMIT);

export interface WrittenFile {
  readonly file: string;
  readonly text: string;
  readonly tree: ReturnType<typeof readYaml> | undefined;
}

/** Returns these files, and those that they include or extend, unless a variable is in the path. @throws DrillError `usage` if one of `files` is missing, or one is beyond the limits of YAML */
export async function readWritten(files: readonly string[]): Promise<WrittenFile[]> {
  const all = await Promise.all(files.map(readOne));
  for (const one of all)
    for (const file of pathsIn(one, referencedBy(one)))
      if (existsSync(file) && !all.some((other) => other.file === file)) all.push(await readOne(file));
  return all;
}

async function readOne(file: string): Promise<WrittenFile> {
  const text = await readText(file);
  requireReadable(text, file);
  try {
    return { file, text, tree: readYaml(text, { name: file, hint: '' }) };
  } catch {
    // Compose says what is wrong, and also knows several documents in one file.
    return { file, text, tree: undefined };
  }
}

const servicesIn = ({ tree }: WrittenFile) =>
  Object.values(fieldsOf(fieldsOf(tree?.value).services)).map(fieldsOf);

const referencedBy = (written: WrittenFile): unknown[] => [
  ...listOf(fieldsOf(written.tree?.value).include),
  ...servicesIn(written).map((service) => fieldsOf(service.extends).file),
];

/** @param entries paths, or mappings with a `path` */
const writtenPaths = (entries: readonly unknown[]): string[] =>
  entries.flatMap((entry) => (isFields(entry) ? entry.path : entry)).map(textOf);

const pathsIn = ({ file }: WrittenFile, entries: readonly unknown[]): string[] =>
  writtenPaths(entries)
    .filter((path) => path !== '' && !path.includes('$'))
    .map((path) => resolve(dirname(file), path));

/**
 * Returns the existing files that these compose files refer to: included and extended ones, env files and label files. A path may have a
 * variable, such as `.env.${STAGE}`.
 * @param env the values of the drill file
 */
export async function findReferencedFiles(files: readonly string[], env: Values): Promise<string[]> {
  // The paths in a merged file start at the first file.
  const [first = ''] = files;
  const written = (await readWritten(files)).map((one) =>
    files.includes(one.file) ? { ...one, file: first } : one,
  );
  const paths = await resolvePaths(written, env, (one) => [...referencedBy(one), ...envEntriesOf(one)]);
  return paths.filter(existsSync);
}

/** Returns the absolute paths of the entries, with the values of their variables. */
async function resolvePaths(
  written: readonly WrittenFile[],
  env: Values,
  entriesOf: (written: WrittenFile) => unknown[],
): Promise<string[]> {
  const plain = written.flatMap((one) => pathsIn(one, entriesOf(one)));
  const templated = written.flatMap((one) =>
    writtenPaths(entriesOf(one))
      .filter((path) => path.includes('$'))
      .map((path) => ({ path, base: dirname(one.file) })),
  );
  if (templated.length === 0) return plain;
  const folder = dirname(written[0]?.file ?? '');
  const values = await readDotenv(join(folder, '.env'), folder).catch(() => ({}));
  return [
    ...plain,
    ...templated.map(({ path, base }) => resolve(base, interpolate(path, { ...values, ...env }).text)),
  ];
}

const envEntriesOf = (written: WrittenFile): unknown[] => [
  ...servicesIn(written).flatMap(({ env_file, label_file }) => [env_file, label_file].flat()),
  // An included project has its own `.env`.
  ...listOf(fieldsOf(written.tree?.value).include).flatMap((entry) => {
    const { env_file, project_directory = dirname(writtenPaths([entry])[0] ?? '') } = fieldsOf(entry);
    return env_file ?? join(textOf(project_directory), '.env');
  }),
];

/** Compose reads env files whole, so call this before it. @throws DrillError `usage` for one that is too large */
export async function requireEnvSizes(written: readonly WrittenFile[], env: Values): Promise<void> {
  for (const file of await resolvePaths(written, env, envEntriesOf)) requireEnvSize(file);
}

/** Returns the env files without which Compose refuses a service, whether they exist or not. */
export const findRequiredEnvFiles = async (files: readonly string[], env: Values): Promise<string[]> =>
  resolvePaths(await readWritten(files), env, (one) =>
    servicesIn(one)
      .flatMap(({ env_file }) => env_file)
      .filter((entry) => textOf(fieldsOf(entry).required) !== 'false'),
  );

/** Returns the files with variables that are there, or have test values: `.env`, and those of services. */
export function envFilesIn(
  written: readonly WrittenFile[],
  folder: string,
  testFiles: readonly TestFile[],
): string[] {
  const ofServices = written.flatMap((one) =>
    pathsIn(
      one,
      servicesIn(one).flatMap(({ env_file }) => env_file),
    ),
  );
  return [...new Set([join(folder, '.env'), ...ofServices])].filter((path) =>
    existsSync(hereOf({ testFiles }, path)),
  );
}

/** Returns where the first file has what is at `path`, or else its start. */
export function positionIn(written: readonly WrittenFile[], path: Path): Position {
  const [position] = written.flatMap(({ file, tree }) => {
    const line = tree?.positionOf(path, 'key')?.line;
    return line === undefined ? [] : { file, line };
  });
  return position ?? { file: written[0]?.file ?? '', line: 1 };
}

/** Returns the first use of a variable; undefined if the files use it only where it is set: `${NAME:+…${NAME}…}`. */
export function useOfVariable(written: readonly WrittenFile[], name: string): Position | undefined {
  const used = new RegExp(`\\$\\{?${name}\\b`);
  const uses = written.flatMap(({ file, text }) =>
    text.split('\n').flatMap((line, index) => (used.test(line) ? { file, line: index + 1, text: line } : [])),
  );
  if (uses.length === 0) return positionIn(written, []);
  const use = uses.find(({ text }) => !new RegExp(`\\$\\{${name}:?\\+`).test(text));
  return use && { file: use.file, line: use.line };
}
