// Reads the compose files of a stack as `docker stack deploy` does, without Docker.
import { knowNames, knowSecrets } from '../../support/redaction/names.ts';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { envFilesOf } from './environment.ts';
import type { ObjectFacts, ServiceFacts, StackFacts, TestFile, Variable } from './facts.ts';
import { type ComposeFile, loadFile, Notes } from './load-compose-files.ts';
import { fieldsOf, isFields, textOf, textsOf } from './raw.ts';
import { checkReferences, checkSyntax, checkVersions } from './problems.ts';
import { describeServices, mergeServices, readService, type Service } from './service.ts';
import { checkSwarmChanges } from './swarm-changes.ts';
import { withTestFiles } from './test-files.ts';
import { decodeLoosely } from '../../support/decode-text.ts';

/** Returns a placeholder of `init` for each variable without a value. */
export const placeholdersOf = (variables: readonly Variable[]): Readonly<Record<string, string>> =>
  Object.fromEntries(variables.filter(({ isSet }) => !isSet).map(({ name }) => [name, placeholderOf(name)]));

export const placeholderOf = (variable: string): string =>
  `TODO-${variable.toLowerCase().replaceAll(/[^a-z]+/g, '-')}`;

/**
 * @param name of the stack: it is part of the names in the swarm
 * @param files in the order of `docker stack deploy -c a.yml -c b.yml`; all relative paths start from the folder of the first
 * @param env what the shell that deploys has; Docker reads no `.env`
 * @param testFiles the env files that have test values
 * @throws DrillError `usage` for a file that is missing or no YAML; all else that is wrong is among the `problems`
 */
export async function readStack(
  name: string,
  files: readonly string[],
  env: Readonly<Record<string, string>>,
  testFiles: readonly TestFile[] = [],
): Promise<StackFacts> {
  const stack = withTestFiles(await read(name, files, env, testFiles), testFiles);
  const placeholders = placeholdersOf(stack.variables);
  const unset = Object.keys(placeholders);
  const position = stack.variables.find(({ isSet }) => !isSet)?.position;
  if (!position || !stack.problems.some(({ isFatal }) => isFatal)) return stack;
  // One variable without a value may be the reason of many refusals.
  const { problems: all } = await read(name, files, { ...placeholders, ...env }, testFiles);
  const others = all.filter(({ reason }) => !reason.includes('TODO-'));
  const isExplained = stack.problems.every(
    ({ isFatal, reason }) => !isFatal || others.some((one) => one.reason === reason),
  );
  if (isExplained) return stack;
  const reason = `${unset.join(', ')}: no value, and Docker refuses the stack without ${unset.length === 1 ? 'it' : 'them'}`;
  return { ...stack, problems: [{ reason, isFatal: true, position: position }, ...others] };
}

async function read(
  name: string,
  files: readonly string[],
  env: Readonly<Record<string, string>>,
  testFiles: readonly TestFile[],
): Promise<StackFacts> {
  const notes = new Notes();
  const paths = files.map((file) => resolve(file));
  const folder = dirname(paths[0] ?? '.');
  const loaded = await Promise.all(paths.map((path) => loadFile(path, { folder, env, testFiles, notes })));
  checkVersions(loaded);
  for (const file of loaded) checkSyntax(file);
  const merged = await mergeFiles(loaded);
  const services = describeServices(name, merged, (service) => {
    const file = loaded.find(({ content }) => service in fieldsOf(content.services));
    return file?.positionOf(['services', service]) ?? { file: folder, line: 1 };
  });
  const objects = {
    volumes: readObjects(name, 'volumes', loaded),
    networks: withDefault(name, readObjects(name, 'networks', loaded), services),
    secrets: readObjects(name, 'secrets', loaded),
    configs: readObjects(name, 'configs', loaded),
  };
  requireFiles('secret', objects.secrets, notes);
  requireFiles('config', objects.configs, notes);
  for (const service of services) checkReferences(service, objects, notes);
  await checkSwarmChanges(loaded, services);
  knowNames([
    ...[name, ...paths, ...services.flatMap(namesIn)],
    ...Object.values(objects).flatMap((all) => all.flatMap((one) => [one.name, one.fullName])),
  ]);
  const envFiles = loaded.flatMap((file) =>
    [...merged.keys()].flatMap((service) => envFilesOf(service, file)),
  );
  const version = textOf(loaded[0]?.content.version) || undefined;
  return {
    name,
    files: paths,
    envFiles: [...new Set(envFiles)],
    version,
    services,
    ...objects,
    variables: notes.variables,
    problems: notes.problems,
  };
}

async function mergeFiles(files: readonly ComposeFile[]): Promise<ReadonlyMap<string, Service>> {
  const merged = new Map<string, Service>();
  for (const file of files)
    for (const name of Object.keys(fieldsOf(file.content.services))) {
      const service = await readService(name, file);
      const base = merged.get(name);
      const result = base ? mergeServices(base, service) : service;
      merged.set(name, result);
      for (const { published, protocol } of [...(base?.ports ?? []), ...service.ports])
        if (!result.ports.some((port) => port.published === published && port.protocol === protocol))
          file.notes.surprise(
            `service ${name}: port ${published ?? 'without a number'}/${protocol} is dropped: when Docker merges compose files, it keeps only one entry per published port`,
            file.positionOf(['services', name]),
          );
    }
  return merged;
}

/** An object in a later file replaces one of the same key as a whole. */
export function readObjects(
  stack: string,
  section: 'volumes' | 'networks' | 'secrets' | 'configs',
  files: readonly ComposeFile[],
): readonly ObjectFacts[] {
  const objects = files.flatMap((file) =>
    Object.entries(fieldsOf(file.content[section])).map(([key, value]): [string, ObjectFacts] => {
      const fields = fieldsOf(value);
      const isExternal = isFields(fields.external) || textOf(fields.external) === 'true';
      const name = textOf(fields.name) || textOf(fieldsOf(fields.external).name);
      const path = textOf(fields.file);
      const object: ObjectFacts = {
        name: key,
        fullName: name || (isExternal ? key : `${stack}_${key}`),
        isExternal,
        file: path && !isExternal ? resolve(file.folder, path) : undefined,
        driver: textOf(fields.driver) || undefined,
        driverOptions: textsOf(fields.driver_opts),
        fields,
        position: file.positionOf([section, key]),
      };
      return [key, object];
    }),
  );
  return [...new Map(objects).values()];
}

/** Docker needs the file of each secret and config, used or not. */
export function requireFiles(kind: string, objects: readonly ObjectFacts[], notes: Notes): void {
  for (const { name, isExternal, driver, file, position } of objects) {
    if (isExternal || driver !== undefined) continue;
    if (file === undefined)
      notes.refused(`${kind} ${name}: has neither \`file\` nor \`external: true\``, position);
    else if (!existsSync(file))
      notes.refused(`${kind} ${name}: ${file} is missing`, position, { missingFile: file });
    else if (kind === 'secret') knowSecretIn(file);
  }
}

/** In bytes: a longer file is a key or a certificate, of which no message has all. */
const LONGEST_SECRET = 1024;

function knowSecretIn(file: string): void {
  try {
    const stats = statSync(file);
    if (stats.isFile() && stats.size <= LONGEST_SECRET)
      knowSecrets([decodeLoosely(readFileSync(file)).trim()]);
  } catch {
    // The deployment says that it can't be read.
  }
}

/** A service that names no network is in `default`, which needs no entry. */
function withDefault(
  stack: string,
  networks: readonly ObjectFacts[],
  services: readonly ServiceFacts[],
): readonly ObjectFacts[] {
  const user = services.find((service) => service.networks.includes('default'));
  if (!user || networks.some(({ name }) => name === 'default')) return networks;
  const { position } = user;
  const own = {
    name: 'default',
    fullName: `${stack}_default`,
    isExternal: false,
    fields: {},
    position: position,
  };
  return [...networks, { ...own, file: undefined, driver: undefined, driverOptions: {} }];
}

/** Messages may repeat these, and no value of a variable. */
export const namesIn = ({ name, fullName, image, mounts }: ServiceFacts): string[] => [
  ...[name, fullName, image],
  ...mounts.flatMap(({ source, target }) => [source, target]),
];
