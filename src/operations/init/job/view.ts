// What the paths in a job's commands refer to: on the host, in a service, or in a container that the job starts.
import { posix } from 'node:path';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { Call } from '../../../support/shell/call.ts';
import { type DockerCall, valuesOf } from '../../../pipeline/scripts/docker-call.ts';
import { containerLocation, type Location, placeLocation } from './locations.ts';

interface Mount {
  readonly source: Location;
  readonly target: string;
}

interface Container {
  readonly name: string;
  readonly service?: ServiceFacts | undefined;
  readonly mounts: readonly Mount[];
  readonly environment: Readonly<Record<string, string>>;
  readonly workingDirectory?: string | undefined;
  readonly isStarted?: boolean;
}

export class View {
  readonly service: ServiceFacts | undefined;
  readonly environment: Readonly<Record<string, string>>;
  readonly workingDirectory: string;
  /** Whether a Docker command of the job has led here. */
  readonly isStarted: boolean;
  readonly #stack: StackFacts;
  readonly #name: string | undefined;
  /** The innermost first. */
  readonly #mounts: readonly Mount[];

  /** @param container without a name: the host */
  constructor(stack: StackFacts, container: Partial<Container>) {
    this.#stack = stack;
    this.#name = container.name;
    this.#mounts = (container.mounts ?? []).toSorted((a, b) => b.target.length - a.target.length);
    this.service = container.service;
    this.isStarted = container.isStarted ?? false;
    this.environment = container.environment ?? {};
    this.workingDirectory = container.workingDirectory ?? '/';
  }

  /** @param placed on the host, the bind mounts that the script knows by another path */
  static of(service: ServiceFacts | undefined, stack: StackFacts, placed: readonly Mount[] = []): View {
    return new View(
      stack,
      service ? { ...service, service, mounts: mountsOf(service, stack) } : { mounts: placed },
    );
  }

  /** Returns the view of the container in which `docker exec` or `docker run` runs its command. */
  static ofDocker(docker: DockerCall, call: Call, outer: View): View {
    const stack = outer.#stack;
    const [name = ''] = docker.operands;
    const service = docker.isCompose || docker.verb === 'exec' ? findContainer(name, stack) : undefined;
    const borrowed = valuesOf(docker, '--volumes-from').flatMap((one) => findContainer(one, stack) ?? []);
    const given = valuesOf(docker, '-v', '--volume').flatMap((mount) => {
      const [from = '', target] = mount.split(':');
      const volume = stack.volumes.find(({ fullName }) => fullName === from);
      const source = volume
        ? placeLocation({ kind: 'volume', name: volume.name }, stack)
        : /^[./]/.test(from)
          ? outer.#name === undefined
            ? outer.locate(from, call)
            : from
          : containerLocation(from, '');
      return target === undefined ? [] : { source, target: posix.resolve('/', target) };
    });
    const set = valuesOf(docker, '-e', '--env').flatMap((one) => [/^(\w+)=(.*)/s.exec(one)?.slice(1) ?? []]);
    return new View(stack, {
      name: service?.name ?? name,
      isStarted: true,
      service,
      mounts: [...given, ...[service ?? [], borrowed].flat().flatMap((one) => mountsOf(one, stack))],
      environment: { ...service?.environment, ...Object.fromEntries(set.filter(({ length }) => length > 0)) },
      workingDirectory: valuesOf(docker, '-w', '--workdir')[0],
    });
  }

  /** @param word a path or a remote address, as this call has it */
  locate(word: string, { folder }: Pick<Call, 'folder'>): Location {
    if (/^[^/]*:/.test(word)) return word.replace(/\/+$/, '');
    const path = posix.resolve(folder, word);
    const mount = this.#mounts.find(({ target }) => isWithin(path, target));
    if (mount) return mount.source + path.slice(mount.target.length);
    return this.#name === undefined ? path : containerLocation(this.#name, path);
  }

  /** The same for an operand of `docker cp`, which may be `container:/path`. */
  locateCopied(word: string, call: Call): Location {
    const [, name, path = ''] = /^([^/]*):(.*)/.exec(word) ?? [];
    if (name === undefined) return this.locate(word, call);
    const service = findContainer(name, this.#stack);
    return service
      ? View.of(service, this.#stack).locate(path, { folder: '/' })
      : containerLocation(name, path);
  }

  /** Returns the directory itself and the mounts below it, each with its relative path. */
  contentsOf(path: string): { readonly source: Location; readonly below: string }[] {
    const inner = this.#mounts.filter(({ target }) => target !== path && isWithin(target, path));
    return [
      { source: this.locate(path, { folder: '/' }), below: '' },
      ...inner.map(({ source, target }) => ({ source, below: posix.relative(path, target) })),
    ];
  }

  isMountPoint(location: Location): boolean {
    return this.#mounts.some(({ source }) => source === location);
  }
}

const mountsOf = (service: ServiceFacts, stack: StackFacts): Mount[] =>
  service.mounts.flatMap(({ kind, source, target }) => {
    if (kind === 'tmpfs' || kind === 'other') return [];
    const name = kind === 'anonymous' ? `${service.name}:${target}` : source;
    return { source: placeLocation({ kind, name }, stack), target: posix.resolve('/', target) };
  });

const findContainer = (name: string, { services }: StackFacts): ServiceFacts | undefined =>
  services.find((one) => [one.name, one.fullName, ...(one.inProject?.hosts ?? [])].includes(name));
