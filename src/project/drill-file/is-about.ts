// Which places with data an entry of `restore` stands for: each other one needs an entry of its own.
import { posix } from 'node:path';
import { allNamed, oneNamed } from '../compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { dataStoreOf, isWithoutServer } from '../../databases/recognise.ts';
import type { KeptPlace } from '../mounts/kept.ts';
import { anonymousVolume } from '../mounts/lookup.ts';
import type { DumpTarget, Target } from './targets.ts';

/** Whether the entry of the drill says what brings all of this place back. A service and a volume may have the same name. */
export function isAbout(target: Target, place: KeptPlace, { volumes }: StackFacts): boolean {
  const { name, service, server, path } = place;
  const volume = oneNamed(volumes, name)?.fullName;
  const names = [name, volume, ...(place.kind === 'anonymous' ? [`${service.fullName}:${path}`] : [])];
  const isNamed = names.includes(target.name);
  switch (target.kind) {
    case 'files':
      return isNamed || target.source === volume || name.startsWith(posix.join(target.source, '/'));
    case 'load':
      return place.server?.fullName === target.service.fullName || isFilledByTool(target.service, place);
    case 'dump':
      return (
        isOfDump(target, place, [volume, name]) ||
        (isNamed && !target.file && isFilledByTool(target.service, place))
      );
    case 'project':
      return isNamed;
    case 'empty': {
      // By the name of a service, it is about all that the service has.
      const isVolume = allNamed(volumes, target.name).length > 0;
      const owners = [service, server].flatMap((one) => (one ? [one.name, one.fullName] : []));
      return isNamed || (!isVolume && owners.includes(target.name));
    }
  }
}

/** A dump has all files of its server. An application has other files beside its SQLite database, such as uploads. @param sources of the place */
function isOfDump(
  { file, database, service }: DumpTarget,
  place: KeptPlace,
  sources: readonly (string | undefined)[],
): boolean {
  if (!file) return place.server?.fullName === service.fullName;
  if (place.name === posix.join(file.volume, file.path)) return true;
  const isAnonymous =
    place.kind === 'anonymous' && file.volume === anonymousVolume(place.service.fullName, place.path);
  return !isWithoutServer(database) && (isAnonymous || sources.includes(file.volume));
}

/** Where a service writes to several places, only the folder of a known data store is certain to be its tool's. */
export function isFilledByTool(service: ServiceFacts, { name, path }: KeptPlace): boolean {
  const own = service.mounts.filter(
    ({ kind, readOnly }) => !readOnly && ['volume', 'bind', 'anonymous'].includes(kind),
  );
  const isOwn = own.some(({ source, target }) => (source || `${service.name}:${target}`) === name);
  return isOwn && (own.length === 1 || dataStoreOf(service)?.data.test(path) === true);
}
