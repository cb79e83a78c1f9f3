// What a name in a drill file means: a service, a volume, or the path of a folder.
import { posix } from 'node:path';
import { DrillError, usage } from '../../support/errors.ts';
import { suggestNames } from '../../support/nearest-name.ts';
import { allNamed } from '../compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { isWithin } from './project.ts';

/** Returns the path that a name like `./uploads` in a compose file means; any other name as it is. */
export const fullPath = (name: string, { files: [file = ''] }: Pick<StackFacts, 'files'>): string =>
  /^\.\.?(?:\/|$)/.test(name) ? posix.resolve(posix.dirname(file), name) : name;

/** Returns the path that a name in a drill file means: the first one that a service mounts. */
export function findPath(name: string, stacks: readonly StackFacts[]): string {
  const paths = stacks.map((stack) => fullPath(name, stack));
  if (paths.every((path) => path === name)) return name;
  const mounts = stacks.flatMap(({ services }) => services.flatMap((service) => service.mounts));
  const isMounted = (path: string): boolean =>
    mounts.some(({ source }) => source !== '' && `${path}/`.startsWith(`${source}/`));
  return paths.find(isMounted) ?? paths[0] ?? name;
}

/** @param where in the drill file @throws DrillError `usage` */
export const findService = (name: string, stacks: readonly StackFacts[], where: string): ServiceFacts => {
  const services = stacks.flatMap((stack) => stack.services);
  return findNamed('service', name, services, where);
};

/** A volume that several stacks call external is one. @throws DrillError `usage` */
export function findNamed<T extends { readonly name: string; readonly fullName: string }>(
  what: string,
  name: string,
  all: readonly T[],
  where: string,
): T {
  const found = all.filter((one) => one.name === name || one.fullName === name);
  const names = [...new Set(found.map(({ fullName }) => fullName))];
  if (names.length > 1)
    throw usage(
      `${where}: several stacks have a ${what} named "${name}"`,
      `In the drill, ${where.endsWith('.in') ? `set the field \`${where}\` to` : `replace "${name}" with`} the full name of the ${what}: ${names.join(' or ')}.`,
    );
  if (found[0]) return found[0];
  const known = all.flatMap((one) => [one.name, one.fullName]);
  throw unknown(where, what, name, known);
}

/** Returns the full name of the volume of that name, or the path of the directory. @param where in the drill file @throws DrillError `usage` */
export function sourceOf(name: string, stacks: readonly StackFacts[], where = `restore.${name}`): string {
  if (name.startsWith('/')) {
    if (usersOf(name, stacks).length > 0) return name;
    const mounts = stacks.flatMap(({ services }) => services.flatMap((service) => service.mounts));
    const binds = mounts.filter(({ kind }) => kind === 'bind').map(({ source }) => source);
    throw unknown(where, 'mounted directory', name, binds);
  }
  // `service:/path` is a volume without a name.
  const [service = '', path] = name.split(':');
  if (path?.startsWith('/')) return anonymousVolume(findService(service, stacks, where).fullName, path);
  const named = stacks.flatMap(({ volumes }) => allNamed(volumes, name));
  return findNamed('volume', name, named.length > 0 ? named : stacks.flatMap(({ volumes }) => volumes), where)
    .fullName;
}

/** The name that a drill gives to a volume without one. */
export const anonymousVolume = (service: string, path: string): string =>
  `${service}${path.replaceAll(/[^a-zA-Z0-9_.-]+/g, '-')}`;

/** Returns the full names of the services that mount this volume or path, or have this name. */
export function usersOf(name: string, stacks: readonly StackFacts[]): string[] {
  const own = findUsers(name, stacks, (source) => source === name);
  // It may also be a part of what they mount.
  return own.length > 0 ? own : findUsers(name, stacks, (source) => isWithin(name, source));
}

function findUsers(
  name: string,
  stacks: readonly StackFacts[],
  isMounted: (source: string) => boolean,
): string[] {
  const [owner, path] = name.split(':');
  return stacks.flatMap((stack) => {
    const [volume] = allNamed(stack.volumes, name);
    return stack.services
      .filter(
        (service) =>
          service.name === name ||
          service.fullName === name ||
          (path?.startsWith('/') && (service.name === owner || service.fullName === owner)) ||
          service.mounts.some(({ kind, source }) =>
            kind === 'bind' ? isMounted(source) : kind === 'volume' && source === volume?.name,
          ),
      )
      .map(({ fullName }) => fullName);
  });
}

/** The drill file names a service, volume or other object that the compose files lack. */
export class UnknownNameError extends DrillError {}

function unknown(where: string, what: string, name: string, known: readonly string[]): Error {
  const withArticle = `${/^[aeiou]/.test(what) ? 'an' : 'a'} ${what}`;
  const orBindMount =
    what === 'volume'
      ? ' For a bind mount, write its host path, such as ./uploads. A restore target with a `dump` has the name of its database service.'
      : '';
  return new UnknownNameError(`${where}: no stack has ${withArticle} named "${name}"`, {
    code: 'usage',
    blame: 'usage',
    hint:
      known.length === 0
        ? `Your stacks define no ${what} at all, so remove or replace "${name}" in the drill file.${orBindMount}`
        : suggestNames(name, known),
  });
}
