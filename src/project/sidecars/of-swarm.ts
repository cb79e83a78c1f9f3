// Recognises the backup sidecars of a swarm, from the specs of its services, its configs, and the scripts that its manager has.
import { posix } from 'node:path';
import { kindOfImage } from '../../databases/recognise.ts';
import type { ServiceSpec } from '../../lab/engine/api.ts';
import { STACK_LABEL } from '../../lab/swarm/service/service-spec.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { Manager } from '../../swarm-backup/engine/manager.ts';
import { textsOf } from '../compose/raw.ts';
import { mountedFrom, type ReadHost, withSlowHost, withText } from './container.ts';
import { type Candidate, hasProxyLabels, recogniseSidecars } from './recognise.ts';

/** Returns the backup sidecars and schedulers: by name, what shows it. */
export async function findSidecarsOfSwarm(
  manager: Pick<Manager, 'engine' | 'root' | 'readPath'>,
): Promise<Map<string, string>> {
  const { engine, root } = manager;
  const [services, configs] = await Promise.all([engine.services.list(), engine.configs.list()]);
  const texts = new Map(
    configs.map(({ ID, Spec }) => [ID, Buffer.from(Spec.Data ?? '', 'base64').toString()]),
  );
  const stacks = Map.groupBy(services, ({ Spec }) => Spec.Labels?.[STACK_LABEL]);
  return withSlowHost(
    (path) => manager.readPath(path),
    (readHost) =>
      new Map(
        stacks.values().flatMap((stack) => {
          const candidates = stack.map(({ Spec }) =>
            toCandidate(Spec, { configs: texts, readHost, dataRoot: root.path }),
          );
          return recogniseSidecars(candidates, (variable) => isShared(variable, candidates));
        }),
      ),
  );
}

/** A stack may have only sidecars, so it is not enough that all of its services have the variable. */
function isShared(variable: string, stack: readonly Candidate[]): boolean {
  const holders = stack.filter(({ environment }) => variable in environment);
  return (
    holders.length > 1 &&
    holders.some(({ isApplication, image }) => isApplication || kindOfImage(image) !== undefined)
  );
}

interface Sources {
  /** Their texts, by id. */
  readonly configs: ReadonlyMap<string, string>;
  readonly readHost: ReadHost;
  readonly dataRoot: string;
}

function toCandidate(spec: ServiceSpec, { configs, readHost, dataRoot }: Sources): Candidate {
  const { Name, Labels = {}, EndpointSpec, TaskTemplate } = spec;
  const {
    Image = '',
    Command = [],
    Args = [],
    Env,
    Dir,
    Mounts = [],
    Configs = [],
  } = TaskTemplate.ContainerSpec ?? {};
  const stack = Labels[STACK_LABEL];
  const argv = [...Command, ...Args];
  const environment = textsOf(Env);
  const files = [
    ...Configs.flatMap(({ ConfigID, File }) =>
      File ? withText(posix.resolve('/', File.Name), configs.get(ConfigID)) : [],
    ),
    ...Mounts.flatMap(({ Type, Source = '', Target = '' }) =>
      Source === ''
        ? []
        : mountedFrom(Type === 'bind' ? Source : `${dataRoot}/volumes/${Source}/_data`, Target, readHost),
    ),
  ];
  return {
    // The name of a stack says nothing about one of its services.
    name: stack !== undefined && Name.startsWith(`${stack}_`) ? Name.slice(stack.length + 1) : Name,
    fullName: Name,
    image: Image,
    run: argv.join(' '),
    environment,
    isApplication: (EndpointSpec?.Ports ?? []).length > 0 || hasProxyLabels(Labels),
    container: {
      command: commandLine(argv),
      workingDirectory: Dir || '/',
      environment,
      buildSteps: [],
      files: files.toSorted((a, b) => b.target.length - a.target.length),
      mounts: Mounts.flatMap(({ Type, Target = '' }) => (Type === 'tmpfs' ? [] : Target)),
    },
  };
}
