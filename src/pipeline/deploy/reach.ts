// What a container needs to reach the lab's storage servers under production's names. engine.py adds the same to containers that a script starts.
import type { TaskSpec } from '../../lab/engine/api.ts';
import { asSettings } from '../../support/program/typed-command.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { type Fields, fieldsOf, isFields, listOf, textOf } from '../../project/compose/raw.ts';
import { isWithin } from '../../project/mounts/project.ts';

export interface Reach {
  /** Address by name. */
  readonly hosts: Readonly<Record<string, string>>;
  /** Path on the node by path in the container. */
  readonly files: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
  /** The contents of those files, by their paths on the node. */
  readonly texts?: Readonly<Record<string, string>>;
  /** The lab's own certificate authority, if a server has TLS. */
  readonly certificate?: string;
  /** As `files`, for single services, by their full names. */
  readonly filesOf?: Readonly<Record<string, Reach['files']>>;
}

export const NO_SERVERS: Reach = { hosts: {}, files: {}, env: {} };

/** Gives further files to these services. */
export const withFilesFor = (
  services: readonly ServiceFacts[],
  files: Reach['files'],
  reach: Reach,
): Reach => ({
  ...reach,
  filesOf: {
    ...reach.filesOf,
    ...Object.fromEntries(
      services.map(({ fullName }) => [fullName, { ...reach.filesOf?.[fullName], ...files }]),
    ),
  },
});

/** Returns what one service gets; undefined if that is nothing. @param service its full name */
export function reachOf(service: string, reach: Reach | undefined): Reach | undefined {
  const own = reach && { ...reach, files: { ...reach.files, ...reach.filesOf?.[service] } };
  return Object.keys({ ...own?.hosts, ...own?.files, ...own?.env }).length > 0 ? own : undefined;
}

/** A service keeps its own mounts and variables. Its `extra_hosts` for a server are replaced: they point to production. */
export function taskWithReach(task: TaskSpec, reach: Reach): TaskSpec {
  const { Hosts = [], Mounts = [], Env = [] } = task.ContainerSpec ?? {};
  const nameOf = (setting: string): string | undefined => setting.split('=')[0];
  const files = filesBeside(
    Mounts.map(({ Target = '' }) => Target),
    reach,
  );
  return {
    ...task,
    ContainerSpec: {
      ...task.ContainerSpec,
      Hosts: [
        ...otherHosts(Hosts, reach),
        ...Object.entries(reach.hosts).map(([name, address]) => `${address} ${name}`),
      ],
      Mounts: [
        ...Mounts,
        ...files.map(([Target, Source]) => ({ Type: 'bind', Source, Target, ReadOnly: true })),
      ],
      Env: [...Env, ...asSettings(reach.env).filter((one) => !Env.map(nameOf).includes(nameOf(one)))],
    },
  };
}

/** Does the same for a service as `docker compose config` prints it. */
export function serviceWithReach(service: Fields, reach: Reach): Fields {
  const volumes = listOf(service.volumes);
  const files = filesBeside(
    volumes.map((one) => textOf(fieldsOf(one).target)),
    reach,
  );
  const asList = (hosts: unknown): string[] =>
    isFields(hosts)
      ? Object.entries(hosts).map(([name, address]) => `${name}:${textOf(address)}`)
      : listOf(hosts).map(textOf);
  const sharesHosts = /^(?:service|container):/.test(textOf(service.network_mode));
  return {
    ...service,
    ...(!sharesHosts && {
      extra_hosts: [...otherHosts(asList(service.extra_hosts), reach), ...asList(reach.hosts)],
    }),
    volumes: [
      ...volumes,
      ...files.map(([target, source]) => ({ type: 'bind', source, target, read_only: true })),
    ],
    environment: { ...reach.env, ...fieldsOf(service.environment) },
  };
}

const otherHosts = (entries: readonly string[], { hosts }: Reach): string[] =>
  entries.filter((entry) => !entry.split(/[\s:=]/).some((word) => Object.hasOwn(hosts, word)));

const filesBeside = (mounted: readonly string[], { files }: Reach): [string, string][] =>
  Object.entries(files).filter(([path]) => !mounted.some((target) => isWithin(path, target)));
