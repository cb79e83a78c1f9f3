// Finds what has filled a restored server, with the earliest available count: applications create tables and purge rows when they start.
import { dataStoreOf, isWithoutServer, runsSql } from '../../../databases/recognise.ts';
import type { Counted } from '../../../model/contents.ts';
import { currentSignal } from '../../../support/trace.ts';
import { reasonOf } from '../../../support/errors.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { isAbout } from '../../../project/drill-file/is-about.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import { findKept } from '../../../project/mounts/kept.ts';
import { countRestored } from './count-restored.ts';
import { newestBackup, type RestoredDatabases } from './database-pair.ts';
import { UNCOUNTED } from './wording/databases.ts';

export interface ServerSource {
  readonly name: string;
  readonly counted: Counted;
  /** Why `counted` is empty. */
  readonly uncounted?: string | undefined;
  readonly takenAt: Date | undefined;
  readonly isDump: boolean;
  /** The database that the entry names. */
  readonly database?: string | undefined;
}

/** Returns them in the order in which they were loaded. */
export async function findSources(
  restored: RestoredDatabases,
  service: ServiceFacts,
  stack: StackFacts,
): Promise<ServerSource[]> {
  const { found, data, asked, runbook } = restored;
  const loaded = found.stored.flatMap(({ target, item }): ServerSource[] => {
    const entry = data.entries.get(target.name);
    if (target.kind === 'files' || target.service.fullName !== service.fullName) return [];
    const isDump = target.kind === 'dump';
    if (!entry || entry.kind === 'files' || (isDump && isWithoutServer(target.database))) return [];
    const { counted, uncounted } = entry;
    return [
      {
        name: target.name,
        counted,
        uncounted,
        takenAt: item.changedAt,
        isDump,
        database: isDump ? target.databaseName : undefined,
      },
    ];
  });
  if (loaded.length > 0) return loaded;
  const copied = runbook
    ? undefined
    : found.stored.find(
        ({ target }) =>
          data.entries.has(target.name) && target.kind === 'files' && coversData(target, service, stack),
      );
  if (!copied && !runbook) return [];
  const source = {
    name: copied && runsSql(service) ? copied.target.name : nameOf(service, asked.stacks),
    takenAt: copied?.item.changedAt ?? newestBackup(restored),
    isDump: false,
    counted: { amounts: {}, flaws: {} },
  };
  if (copied?.part) return [{ ...source, uncounted: UNCOUNTED.partOnly }];
  try {
    return [{ ...source, counted: await countRestored(restored, service) }];
  } catch (error) {
    currentSignal().throwIfAborted();
    return [{ ...source, uncounted: reasonOf(error) }];
  }
}

/** Whether the entry names the server's data directory. If that is unknown, any of its mounts may have the data. */
export function coversData(target: Target, service: ServiceFacts, stack: StackFacts): boolean {
  // The image may declare a volume that the compose file does not mention.
  if ([service.name, service.fullName].some((name) => target.name.startsWith(`${name}:/`))) return true;
  const mounted = findKept(stack).filter(
    (place) =>
      place.service.name === service.name || place.others.some((one) => one.service === service.name),
  );
  const own = mounted.filter(
    ({ server, path }) => server?.name === service.name || dataStoreOf(service)?.data.test(path),
  );
  return (own.length > 0 ? own : mounted).some((place) => isAbout(target, place, stack));
}
