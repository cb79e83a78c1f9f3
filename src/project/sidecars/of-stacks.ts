// Recognises the backup sidecars in compose files.
import { commandLine } from '../../support/program/shell.ts';
import { hereOf, type ServiceFacts, type StackFacts } from '../compose/facts.ts';
import { fieldsOf, listOf, textOf } from '../compose/raw.ts';
import { type Container, type FileSource, mountedFrom, type ReadHost, withText } from './container.ts';
import { readBuiltImage } from './dockerfile.ts';
import { ownCommandOf, readIfText, readLocal } from './mounted-files.ts';
import { hasProxyLabels, recogniseSidecars } from './recognise.ts';

interface Options {
  /** Full names of services that are known to be part of the application. */
  readonly application?: readonly string[];
  /** Default: the files of this machine. */
  readonly readHost?: ReadHost;
}

/** Returns the backup sidecars and schedulers: by full name, what shows it. */
export function findSidecarsOfStacks(
  stacks: readonly StackFacts[],
  { application = [], readHost = readLocal }: Options = {},
): Map<string, string> {
  const services = stacks.flatMap((stack) =>
    stack.services.map((service) => ({
      ...service,
      isApplication: application.includes(service.fullName) || isNeededByOthers(service),
      container: containerOf(service, stack, readHost),
    })),
  );
  return recogniseSidecars(services, (variable) => {
    const holders = services.filter(({ environment }) => variable in environment);
    return (
      holders.length === services.length || holders.some(({ fullName }) => application.includes(fullName))
    );
  });
}

/** Returns the services that can't run without the network of one of `owners`, each with the service whose network it shares. */
export function findNetworkUsers(
  { services }: StackFacts,
  owners: ReadonlyMap<string, unknown>,
): Map<ServiceFacts, ServiceFacts> {
  const users = new Map<ServiceFacts, ServiceFacts>();
  const waiting = new Set(services.filter(({ fullName }) => owners.has(fullName)));
  for (const owner of waiting)
    for (const user of services.filter((one) => !waiting.has(one) && isInNetworkOf(one, owner))) {
      users.set(user, owner);
      waiting.add(user);
    }
  return users;
}

export const isInNetworkOf = ({ inProject }: ServiceFacts, owner: ServiceFacts): boolean =>
  inProject?.networkMode === `service:${owner.name}` && inProject.project === owner.inProject?.project;

/** In a project, a job is a service that another one waits for. */
const isNeededByOthers = ({ ports, labels, mode, inProject }: ServiceFacts): boolean =>
  ports.length > 0 || hasProxyLabels(labels) || (inProject !== undefined && mode === 'replicated-job');

/** `docker compose config` prints each `$` twice. */
const unescape = (value: unknown): string => textOf(value).replaceAll('$$', '$');

export function containerOf(
  service: ServiceFacts,
  stack: StackFacts,
  readHost: ReadHost = readLocal,
): Container {
  const from = service.inProject?.built?.from;
  const image = from && readBuiltImage(from);
  const fields = fieldsOf(fieldsOf(stack.project?.config.services)[service.name]);
  const [entrypoint, command] = [fields.entrypoint, fields.command].map((words) =>
    Array.isArray(words) ? listOf(words).map(unescape) : undefined,
  );
  // Another entrypoint also clears the command of the image.
  const argv = [
    ...(entrypoint ?? image?.entrypoint ?? []),
    ...(command ?? (entrypoint ? [] : (image?.command ?? []))),
  ];
  const mounts = service.mounts.flatMap(({ kind, source, target }) => {
    const volume = stack.volumes.find(({ name }) => kind === 'volume' && name === source);
    const onHost = kind === 'bind' ? source : volume?.fullName;
    return onHost === undefined ? [] : mountedFrom(onHost, target, readHost);
  });
  const mounted = [...objectsOf(service, stack), ...mounts].toSorted(
    (a, b) => b.target.length - a.target.length,
  );
  return {
    command: stack.project ? commandLine(argv) : ownCommandOf(service),
    workingDirectory: textOf(fields.working_dir) || (image?.workingDirectory ?? '/'),
    environment: service.environment,
    buildSteps: image?.buildSteps ?? [],
    files: [...mounted, ...(image?.files ?? [])],
    mounts: mounts.map(({ target }) => target),
  };
}

const objectsOf = ({ objectMounts }: ServiceFacts, stack: StackFacts): FileSource[] =>
  objectMounts.map(({ kind, source, target }) => {
    const { file, fields } = stack[kind].find(({ name }) => name === source) ?? {};
    return withText(
      target,
      file === undefined ? unescape(fields?.['content']) || undefined : readIfText(hereOf(stack, file)),
    );
  });
