// The services of a stack that back it up: where they put its data, as far as the compose files tell.
import { posix } from 'node:path';
import { shortNameOf } from '../../../lab/named/name.ts';
import { STORE_KINDS } from '../../../sources/kinds.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { type DataPlace, isPerTask } from '../../../project/mounts/data.ts';
import { findDumps } from './dump-jobs.ts';
import type { Sources } from './sources.ts';

const STORES = 'where the backups are (also borg, archives, directory), and a file with its password';
const CREDENTIALS = /:\/\/[^/]*:[^/]*@/;

/** @returns `service`: copies files to the store. Without one, nothing shows which paths they have there */
function findArchive({ services }: StackFacts) {
  for (const service of services) {
    const [named] = repositoriesOf(service);
    if (service.backsUp !== undefined && named?.repository) {
      const { kind, repository } = named;
      const path = CREDENTIALS.test(repository) ? 'TODO-repository' : outside(service, repository);
      const todo = `an env file (NAME=value) with the variables that ${kind} needs, such as its password`;
      return { service, from: { [kind]: path, env: 'TODO-file' }, todo };
    }
    if (shortNameOf(service.image) !== 'docker-volume-backup') continue;
    const directory = outside(service, '/archive');
    if (directory !== '/archive') return { service, from: { archives: directory } };
    const todo = `the directory or bucket of ${service.name}`;
    return { service, from: { archives: 'TODO-address' }, todo };
  }
  return { from: { restic: 'TODO-repository', env: 'TODO-file' }, todo: STORES };
}

/** Returns the stores that its variables name. */
const repositoriesOf = ({ environment }: ServiceFacts): { kind: string; repository: string }[] =>
  STORE_KINDS.flatMap(({ field, variable = '' }) => {
    const repository = environment[variable];
    return repository === undefined ? [] : { kind: field, repository };
  });

export function readArchive(stack: StackFacts): Sources {
  const { service, ...archive } = findArchive(stack);
  const folderOf = (place: Pick<DataPlace, 'kind' | 'name'>): string | undefined => {
    const path = hostPathOf(place, stack);
    const own = service?.mounts.find(({ source }) => source === place.name);
    return own?.target ?? (service && path ? inside(service, path) : path);
  };
  return {
    ...archive,
    ...(service && {
      missing: `${service.name} does not mount it`,
      ofAnother: inside(service, pathOnHost('TODO-stack_TODO-volume')) ?? 'TODO-path',
    }),
    dumps: [],
    folderOf,
    dumpOf(server) {
      const written = findDumps(server, stack);
      const path = written && service && folderOf(written.place);
      if (path) return { pattern: posix.join(path, written.pattern) };
      const directory = written && hostPathOf(written.place, stack);
      return directory ? { pattern: written.pattern, from: { directory } } : undefined;
    },
  };
}

/** Returns where services of the stack that make backups have the place: their snapshots and archives have it there, too. */
export function pathsInCompanions(place: Pick<DataPlace, 'kind' | 'name'>, stack: StackFacts): string[] {
  const path = hostPathOf(place, stack);
  return stack.services
    .filter(({ backsUp }) => backsUp !== undefined)
    .flatMap((service) => {
      const own = service.mounts.find(({ source }) => source === place.name)?.target;
      return own ?? (path === undefined ? undefined : inside(service, path)) ?? [];
    });
}

/** Returns the path on the host of `path` in the service; `path` itself if no directory of the host is mounted there. */
function outside({ mounts }: ServiceFacts, path: string): string {
  const mount = mounts.find(({ kind, target }) => kind === 'bind' && isInside(path, target));
  return mount ? posix.join(mount.source, posix.relative(mount.target, path)) : path;
}

/** Returns where a service has a path of its host. */
function inside({ mounts }: ServiceFacts, path: string): string | undefined {
  const mount = mounts.find(({ kind, source }) => kind === 'bind' && isInside(path, source));
  return mount && posix.join(mount.target, posix.relative(mount.source, path));
}

const isInside = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(`${directory.replace(/\/$/, '')}/`);

/** Returns the path of the data on its host; undefined if no file shows it, or another machine has it. */
export function hostPathOf(
  { kind, name }: Pick<DataPlace, 'kind' | 'name'>,
  { volumes }: StackFacts,
): string | undefined {
  if (name.includes('TODO-')) return undefined;
  if (kind === 'bind') return name.replace(/(?<=.)\/+$/, '');
  const volume = volumes.find((one) => one.name === name);
  if (kind === 'anonymous' || !volume || isPerTask(volume.fullName)) return undefined;
  if ((volume.driver ?? 'local') !== 'local') return undefined;
  const { device, type } = volume.driverOptions;
  if (device === undefined) return pathOnHost(volume.fullName);
  return device.startsWith('/') && (type === undefined || type === 'none') ? device : undefined;
}

/** @param volume full name of a local one */
const pathOnHost = (volume: string): string => `/var/lib/docker/volumes/${volume}/_data`;
