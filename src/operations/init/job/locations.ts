// Names every place where a backup job can have data, so that one text says whether it is inside another.
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import type { DataPlace } from '../../../project/mounts/data.ts';
import type { RepositoryTool } from '../../../pipeline/backup/storage/password.ts';
import { hostPathOf } from '../../../pipeline/locate/search/archive.ts';

/** A path of the host, a remote address, or a name of this module, which begins with `@`. No slash ends it. */
export type Location = string;

export const UNKNOWN_ADDRESS = 'TODO-address:';

export const placeLocation = (place: Pick<DataPlace, 'kind' | 'name'>, stack: StackFacts): Location =>
  hostPathOf(place, stack) ?? `@volume/${encodeURIComponent(place.name)}`;

export const dumpLocation = ({ name }: ServiceFacts, part: 'data' | 'roles'): Location =>
  `@dump/${name}/${part}`;

/** What no mount has is lost with the container. */
export const containerLocation = (container: string, path: string): Location =>
  `@temporary/${encodeURIComponent(container)}${path}`;

export const streamLocation = (): Location => `@temporary/${crypto.randomUUID()}`;

export const isTemporary = (location: Location): boolean => location.startsWith('@temporary/');

/** @param reason why the commands do not show it */
export const unknownLocation = (reason: string): Location => `@unknown/${encodeURIComponent(reason)}`;

export function whyUnknown(location: Location): string | undefined {
  const [, reason] = /^@unknown\/([^/]*)/.exec(location) ?? [];
  return reason && decodeURIComponent(reason);
}

/** Follows the name of a tar or zip file, before the path in it. */
export const IN_ARCHIVE = '/@in';

export const repositoryLocation = (tool: RepositoryTool, at: Location): Location =>
  `@${tool}/${encodeURIComponent(at)}`;

/** The reverse, with the path in a snapshot. Returns undefined for any other location. */
export function splitRepository(
  location: Location,
): { tool: RepositoryTool; at: Location; path: string } | undefined {
  const [, tool, at = '', path = '/'] = /^@(restic|borg)\/([^/]*)(\/.*)?$/s.exec(location) ?? [];
  return tool === undefined ? undefined : { tool: tool as RepositoryTool, at: decodeURIComponent(at), path };
}

export const isInside = (location: Location, outer: Location): boolean =>
  location === outer || location.startsWith(`${outer}/`);
