// Recognises the work of earlier attempts. A directory is known by its identity; times can only show that somebody else has used it since.
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { PROJECT_LABEL } from '../../lab/swarm/service/containers.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { earlyServices } from '../../project/drill-file/early-services.ts';
import { sha256 } from '../../support/sha256.ts';
import type { Contents } from '../machine/look.ts';
import type { Machine } from '../machine/machine.ts';
import type { FoundRecord, Records } from '../machine/read-records.ts';
import { hasService, type RestoreRequest } from './request.ts';
import type { Place } from './places.ts';

interface Created {
  readonly id: string;
  readonly service: string;
  /** In seconds since 1970. */
  readonly createdAt: number;
}

/** Whether an unfinished restore has created this container or service. */
export function isCreatedByRestore(
  request: RestoreRequest,
  record: FoundRecord | undefined,
  { id, service, createdAt }: Created,
): boolean {
  if (!record || !isFromTimeOf(record, id, createdAt)) return false;
  return record.stage === 'starting' ? hasService(request, service) : earlyServices(request).has(service);
}

/** Whether the same command has started it for another project, or the unfinished restore of one has. */
export function isStartedByOtherRestore(
  { finishedBefore = [] }: RestoreRequest,
  { subject }: Machine,
  { all }: Records,
  { Id, Created, Labels }: ContainerSummary,
): boolean {
  const isOf = (other: string): boolean =>
    other !== subject && other.split('.').includes(Labels[PROJECT_LABEL] ?? '');
  return (
    finishedBefore.some(isOf) ||
    [...all].some(([other, record]) => isOf(other) && isFromTimeOf(record, Id, Created))
  );
}

const isFromTimeOf = (
  { foreign, endedAt, isInProduction }: FoundRecord,
  id: string,
  createdAt: number,
): boolean => !isInProduction && !foreign.includes(id) && createdAt <= endedAt;

/** @param isMounted whether a container of the unfinished restore mounts it, and so goes on writing */
export function isLeftover(
  source: string,
  { identity, tokens, changedAt }: Contents,
  record: FoundRecord | undefined,
  isMounted: boolean,
): boolean {
  const claim = record?.claims[source];
  if (!record || record.isInProduction || claim?.identity !== identity) return false;
  return (claim.token === '' || tokens.includes(claim.token)) && (isMounted || changedAt <= record.endedAt);
}

/** Returns the only entry of a directory that gets nothing but files. Only such work is ever reused. */
export function plainFilesOf(
  request: RestoreRequest,
  { entries, isFile, keep }: Place,
): StoredTarget<FilesTarget> | undefined {
  if (isFile || keep.length > 0 || entries.length !== 1) return undefined;
  return request.found.stored.find(
    (one): one is StoredTarget<FilesTarget> => one.target.kind === 'files' && one.target.name === entries[0],
  );
}

export const backupIdOf = ({ store, item }: StoredTarget): string =>
  sha256(JSON.stringify([store.name, item.pointName, item.path, item.changedAt, item.bytes]));

/** The key of `RestoreRequest.restoredInThisRun`. */
export const keyInRun = ({ name }: Machine, { source }: Place, stored: StoredTarget): string =>
  `${name} ${source} ${backupIdOf(stored)}`;

/** Returns the project whose restore has filled this very directory from the same backup, if nothing has changed in it since. */
export function restoredBy(
  request: RestoreRequest,
  machine: Machine,
  place: Place,
  { identity, changedAt }: Contents,
  records: Records,
): string | undefined {
  const [stored, filled] = [plainFilesOf(request, place), records.filled.get(place.source)];
  if (!stored || filled?.identity !== identity || filled.backup !== backupIdOf(stored)) return undefined;
  // The project before this one may have started, and written to it.
  const isOfThisRun = request.restoredInThisRun?.has(keyInRun(machine, place, stored));
  return isOfThisRun || changedAt <= filled.at ? filled.subject : undefined;
}
