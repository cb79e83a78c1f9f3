// What the restored parts of a stored backup say about the application: when they were made, where they are, and what is lacking.
import { EMBEDDED_DATABASES } from '../../../databases/all.ts';
import { once } from '../../../support/once.ts';
import { homeOf, type Session } from '../../deploy/session.ts';
import { describeAbsent } from '../expect/wording/advice.ts';
import { describeMissing } from '../../locate/origins/missing-entries.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import type { DatabaseFile, RestoredApplication } from './application.ts';
import { findMountedFolders, findRestoredFolders } from './folders.ts';
import { describePossibleCause } from './services/wording.ts';

type OfStored = Pick<
  RestoredApplication,
  'session' | 'isByRunbook' | 'backupAt' | 'findFolders' | 'findSkipped' | 'databaseFiles' | 'whatMayLack'
>;

export function describeStored(
  session: Session,
  stored: readonly StoredTarget[],
  { isByRunbook }: Pick<OfStored, 'isByRunbook'>,
): OfStored {
  const times = stored.length === 0 ? [Date.now()] : stored.map(({ item }) => Number(item.changedAt));
  const find = once(() =>
    isByRunbook
      ? findMountedFolders(session, new Date(Math.min(...times)))
      : findRestoredFolders(session, stored),
  );
  const hasFolders = isByRunbook || stored.some(({ target }) => target.kind === 'files');
  return {
    session,
    isByRunbook,
    backupAt: new Date(Math.max(...times)),
    findFolders: hasFolders ? async () => (await find()).folders : undefined,
    findSkipped: async () => (await find()).skipped,
    databaseFiles: stored.flatMap((one) => databaseFileOf(session, one) ?? []),
    whatMayLack: (service) => whatMayLack(session, stored, service),
  };
}

export function databaseFileOf(session: Session, { target }: StoredTarget): DatabaseFile | undefined {
  if (target.kind !== 'dump' || !target.file) return undefined;
  const database = EMBEDDED_DATABASES.find(({ kind }) => kind === target.database);
  if (!database) return undefined;
  const { volume: name, path } = target.file;
  return { database, volume: { swarm: session.swarm, node: homeOf(session, target.services), name }, path };
}

function whatMayLack(
  { missingEntries = [] }: Session,
  stored: readonly StoredTarget[],
  service: string,
): string | undefined {
  const inParts = stored.flatMap(({ target, part }) =>
    part?.lacksFiles && target.services.includes(service) ? target.name : [],
  );
  if (inParts.length > 0) return describeAbsent(inParts);
  return missingEntries.length > 0 ? describePossibleCause(describeMissing(missingEntries)) : undefined;
}
