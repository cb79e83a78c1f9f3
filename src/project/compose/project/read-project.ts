// Reads a project of `docker compose` into the facts of a stack: everything after the deployment is the same for both.
import { join } from 'node:path';
import { knowNames, knowSecrets } from '../../../support/redaction/names.ts';
import {
  hereOf,
  type InProject,
  type ServiceFacts,
  type StackFacts,
  type TestFile,
  type Variable,
} from '../facts.ts';
import { type ComposeFile, Notes } from '../load-compose-files.ts';
import { type Fields, fieldsOf, isFields, listOf, textOf, textsOf } from '../raw.ts';
import { namesIn, readObjects, requireFiles } from '../read-stack.ts';
import { describeServices, readService, type Service } from '../service.ts';
import { readText } from '../../../support/read-text.ts';
import { type ComposeConfig, optionsOf, readWithOneShots } from './compose-config.ts';
import { lookUpInDotenv, readDotenv } from './dotenv.ts';
import { createMirror } from './mirror.ts';
import { readBuild } from './dockerfile.ts';
import {
  envFilesIn,
  findProjectFiles,
  positionIn,
  readWritten,
  requireEnvSizes,
  useOfVariable,
  type WrittenFile,
} from './project-files.ts';

interface ReadOptions {
  /** Whether the folders of `build` are those of this machine. Default: true. */
  readonly readsBuilds?: boolean;
  /** See `readWithOneShots`. */
  readonly oneShots?: readonly string[];
  /** The env files that have test values. */
  readonly testFiles?: readonly TestFile[];
  /** Gives each variable without a value a placeholder, for `init`. */
  readonly fillsUnset?: boolean;
}

/**
 * @param named as `findProjectFiles` takes it
 * @param env values that win over `.env`
 * @param name of the project. Default: the one that Compose gives it
 * @throws DrillError `compose-refuses` and `usage`; a variable or the file of a secret that is missing is among the `problems`
 */
export async function readComposeProject(
  named: string | readonly string[],
  env: Readonly<Record<string, string>>,
  name?: string,
  { readsBuilds = true, oneShots = [], testFiles = [], fillsUnset = false }: ReadOptions = {},
): Promise<StackFacts> {
  const found = await findProjectFiles(named, env, testFiles);
  const written = await readWritten(found.files);
  await requireEnvSizes(written, env);
  const dotenv = hereOf({ testFiles }, join(found.folder, '.env'));
  await using mirror =
    testFiles.length === 0
      ? undefined
      : await createMirror(
          found,
          { ...(await readDotenv(dotenv, found.folder).catch(() => ({}))), ...env },
          testFiles,
        );
  const read = await readWithOneShots(found, { name, env, root: mirror?.path, fillsUnset }, oneShots);
  const { config } = read;
  const project = textOf(config.name);
  const file: ComposeFile = {
    file: found.files[0] ?? '',
    folder: found.folder,
    raw: config,
    content: config,
    // Compose has filled in all values, and accepted them.
    env: {},
    notes: new Notes(),
    positionOf: (path) => positionIn(written, path),
  };
  const services = await readServices(project, file, readsBuilds);
  const objects = {
    volumes: readObjects(project, 'volumes', [file]),
    networks: readObjects(project, 'networks', [file]),
    secrets: readObjects(project, 'secrets', [file]),
    configs: readObjects(project, 'configs', [file]),
  };
  const notes = new Notes();
  const variables = variablesOf(read, written, fillsUnset ? new Notes() : notes);
  for (const kind of ['secret', 'config'] as const)
    requireFiles(
      kind,
      objects[`${kind}s`].filter((one) => one.file !== undefined),
      notes,
    );
  const values = await valuesOfObjects([...objects.secrets, ...objects.configs], dotenv, found.folder, env);
  knowSecrets(Object.values(values));
  knowNames([
    ...[project, ...written.map((one) => one.file), ...services.flatMap(namesIn)],
    ...services.flatMap(({ inProject }) => inProject?.hosts ?? []),
    ...Object.values(objects).flatMap((all) => all.flatMap((one) => [one.name, one.fullName])),
  ]);
  const envFiles = envFilesIn(written, found.folder, testFiles);
  // `watch` follows the files that were read, and does not see what Compose reads.
  await Promise.allSettled(envFiles.map((one) => readText(one)));
  return {
    name: project,
    files: written.map((one) => one.file),
    envFiles,
    ...(testFiles.length > 0 && { testFiles }),
    version: undefined,
    services,
    ...objects,
    variables,
    problems: notes.problems,
    project: {
      folder: found.folder,
      options: optionsOf(found, name),
      foundFiles: found.areNamed ? [] : found.files,
      config,
      values,
    },
  };
}

function variablesOf(
  { unset, required }: ComposeConfig,
  written: readonly WrittenFile[],
  notes: Notes,
): Variable[] {
  const variables = [...new Set([...required, ...unset])].flatMap((name) => {
    const position =
      useOfVariable(written, name) ?? (required.includes(name) ? positionIn(written, []) : undefined);
    return position ? { name, isSet: false, position } : [];
  });
  const first = variables.find(({ name }) => required.includes(name));
  if (first)
    notes.refused(
      `${required.join(', ')}: ${required.length === 1 ? 'this required variable has' : 'these required variables have'} no value`,
      first.position,
    );
  return variables;
}

/** `docker compose config` prints only the name of the variable that has a secret. */
async function valuesOfObjects(
  objects: StackFacts['secrets'],
  dotenv: string,
  folder: string,
  env: Readonly<Record<string, string>>,
): Promise<Record<string, string>> {
  const names = objects.map(({ fields }) => textOf(fields.environment)).filter(Boolean);
  const values = { ...(await lookUpInDotenv(dotenv, folder, names)), ...env };
  return Object.fromEntries(Object.entries(values).filter(([name]) => names.includes(name)));
}

async function readServices(
  project: string,
  file: ComposeFile,
  readsBuilds: boolean,
): Promise<ServiceFacts[]> {
  const all = fieldsOf(file.content.services);
  const lineOf = (name: string): number => file.positionOf(['services', name]).line;
  // Compose sorts them by name.
  const names = Object.keys(all).sort((a, b) => lineOf(a) - lineOf(b));
  const services = new Map<string, Service>();
  for (const name of names) {
    const fields = fieldsOf(all[name]);
    const service = await readService(name, file);
    services.set(name, {
      ...service,
      image: service.image || `${project}-${name}`,
      labels: textsOf(fields.labels),
      mode: isJob(name, all) ? 'replicated-job' : 'replicated',
      replicas: fields.scale === undefined ? service.replicas : Number(fields.scale),
      // There is one node.
      constraints: [],
      maxPerNode: 0,
      ports: service.ports.map((port) => ({ ...port, mode: 'ingress' })),
      inProject: await describeInProject(name, project, all, readsBuilds),
    });
  }
  return [
    ...describeServices(project, withBorrowedMounts(services, all), (name) =>
      file.positionOf(['services', name]),
    ),
  ];
}

/** Another service waits for its end. */
const isJob = (name: string, all: Fields): boolean =>
  Object.values(all).some(
    (other) =>
      fieldsOf(fieldsOf(fieldsOf(other).depends_on)[name]).condition === 'service_completed_successfully',
  );

/** Adds what a service has by `volumes_from`. A volume without a name stays that of its owner. */
const withBorrowedMounts = (services: ReadonlyMap<string, Service>, all: Fields): Map<string, Service> =>
  new Map(
    [...services].map(([name, service]) => {
      const borrowed = listOf(fieldsOf(all[name]).volumes_from).flatMap((entry) => {
        const [owner = '', access] = textOf(entry).split(':');
        const mounts = services.get(owner)?.mounts.filter(({ source }) => source !== '') ?? [];
        return mounts.map((mount) => ({ ...mount, readOnly: mount.readOnly || access === 'ro' }));
      });
      return [name, { ...service, mounts: [...service.mounts, ...borrowed] }];
    }),
  );

async function describeInProject(
  name: string,
  project: string,
  all: Fields,
  readsBuilds: boolean,
): Promise<InProject> {
  const fields = fieldsOf(all[name]);
  const aliases = Object.values(fieldsOf(fields.networks)).flatMap((one) => listOf(fieldsOf(one).aliases));
  const before = new Set([name]);
  // A service of another profile is not there.
  for (const one of before)
    for (const other of Object.keys(fieldsOf(fieldsOf(all[one]).depends_on)))
      if (other in all) before.add(other);
  before.delete(name);
  return {
    project,
    hosts: [fields.container_name ?? `${project}-${name}-1`, fields.hostname, ...aliases]
      .map(textOf)
      .filter(Boolean),
    startsAfter: [...before].map((other) => ({ name: other, fullName: `${project}_${other}` })),
    platform: textOf(fields.platform) || undefined,
    networkMode: textOf(fields.network_mode) || undefined,
    built: await describeBuild(fields, readsBuilds),
  };
}

async function describeBuild(
  { build, image, pull_policy: policy }: Fields,
  readsBuilds: boolean,
): Promise<NonNullable<ServiceFacts['inProject']>['built']> {
  if (!isFields(build)) return undefined;
  const from = readsBuilds ? await readBuild(build) : undefined;
  const lacksDockerfile = readsBuilds && !from && textOf(build.context).startsWith('/');
  return {
    mayBePulled: image !== undefined && policy !== 'build',
    from,
    ...(lacksDockerfile && { lacksDockerfile }),
  };
}
