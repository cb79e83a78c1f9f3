// An upgrade rehearsal: counts the restored data before the application starts with its new image, and again
// after it has migrated it.
import { countDatabaseFile } from '../../databases/all.ts';
import { isCountable } from '../../databases/recognise.ts';
import { recoveryLimit } from '../../drill/rto.ts';
import type { Counted, Numbers } from '../../model/contents.ts';
import type { MigrationFact } from '../../model/upgrade.ts';
import { servicesToStart, type Session } from '../../pipeline/deploy/session.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { startServers } from '../../pipeline/restore/fill-servers.ts';
import { countWhenReady } from '../../pipeline/restore/load/count-service.ts';
import { databaseFileOf } from '../../pipeline/verify/application/stored.ts';
import type { RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
import { filesInVolume } from '../../pipeline/verify/production/database-files.ts';
import { nameOf } from '../../project/compose/names.ts';
import { findLine, movedMountOf } from '../../project/drill-file/other-images.ts';
import type { FoundBackup } from '../../restorer/found-backup.ts';
import { restoreBackup } from '../../restorer/restore-backup.ts';
import type { Restorer } from '../../restorer/restorer.ts';
import { monotonic, roundToThousandths } from '../../support/clock.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { currentSignal, reportFact, step } from '../../support/trace.ts';

/** In seconds. */
const COUNT_LIMIT = 600;

/** As `restoreBackup`. The checks then compare what was counted before the application started. */
export async function restoreForUpgrade(
  read: ReadDrill,
  restorer: Restorer,
  empty: Parameters<typeof restoreBackup>[2],
): Promise<RestoredStacks> {
  let before: Pick<RestoredStacks, 'countedBefore' | 'releasedAt'> = {};
  const beforeStart = async (session: Session): Promise<void> => {
    await startServers(session, servicesToStart(session).filter(isCountable), recoveryLimit(read.drill.rto));
    const began = monotonic();
    const countedBefore = await countAll('count the rows before the migration', session, empty.found);
    reportFact({ event: 'paused', seconds: monotonic() - began });
    before = { countedBefore, releasedAt: monotonic() };
  };
  const restored = await restoreBackup(read, restorer, { ...empty, beforeStart }).catch((error: unknown) => {
    throw pointToMount(error, read);
  });
  return { ...restored, ...before };
}

/** An unknown image may expect its data at another path. If its crash log mentions a mount, the hint names that line. */
function pointToMount(error: unknown, { stacks }: ReadDrill): unknown {
  if (!(error instanceof DrillError) || error.code !== 'service-crashes') return error;
  const { message, code, blame, output = '' } = error;
  for (const stack of stacks)
    for (const service of stack.services.filter((one) => one.replaces !== undefined && !movedMountOf(one))) {
      const mount = service.mounts.find(({ target }) => output.includes(target.replace(/\/$/, '')));
      const line = mount && findLine(stack, service, mount.target);
      if (!mount || line === undefined || !message.includes(`"${service.name}"`)) continue;
      const hint = `${service.image} refuses what is mounted at ${mount.target} (${line}). Its log says what it expects. Change that line together with the image, and rehearse again.`;
      return new DrillError(message, { code, blame, output, hint });
    }
  return error;
}

/** Counts the rows of every database. The key is a server's full name, or the restore target of a database file. */
const countAll = (
  doing: string,
  session: Session,
  { stored }: Pick<FoundBackup, 'stored'>,
): Promise<Map<string, Counted | Error>> =>
  step(
    doing,
    async () => {
      const ofServers = servicesToStart(session)
        .filter(isCountable)
        .map((service) => [service.fullName, countWhenReady(session, service)] as const);
      const ofFiles = stored.flatMap((one) => {
        const file = databaseFileOf(session, one);
        return file ? [[one.target.name, countFile(file)] as const] : [];
      });
      const all = [...ofServers, ...ofFiles].map(
        async ([name, counting]) => [name, await counting.catch((error: unknown) => error as Error)] as const,
      );
      return new Map(await Promise.all(all));
    },
    { harness: true },
  );

async function countFile({ volume, path }: NonNullable<ReturnType<typeof databaseFileOf>>): Promise<Counted> {
  const limits = { deadline: monotonic() + COUNT_LIMIT, signal: currentSignal() };
  const { tables, unknown } = await countDatabaseFile(filesInVolume(volume), path, limits);
  if (unknown !== undefined) throw new Error(unknown);
  const counted = tables.flatMap(({ name, rows }) => (rows === null ? [] : [[name, rows] as const]));
  return { amounts: { tables: Object.fromEntries(counted) }, flaws: {} };
}

/** @param upAt when every service was up, on the monotonic clock; undefined if one never was */
export async function recordMigration(restored: RestoredStacks, upAt: number | undefined): Promise<void> {
  const { session, found, countedBefore = [], releasedAt = 0 } = restored;
  const countedAfter = await countAll('count the rows after the migration', session, found);
  const databases = [...countedBefore].map(([key, before]): MigrationFact['databases'][number] => {
    const service = servicesToStart(session).find(({ fullName }) => fullName === key);
    const name = service ? nameOf(service, session.stacks) : key;
    const after = countedAfter.get(key) ?? before;
    if (before instanceof Error || after instanceof Error)
      return { name, tables: [], uncounted: reasonOf(before instanceof Error ? before : after) };
    const [first, second] = [rowsOf(before), rowsOf(after)];
    const tables = Object.keys({ ...first, ...second })
      .sort()
      .map((table) => ({ name: table, before: first[table] ?? null, after: second[table] ?? null }));
    return { name, tables };
  });
  const fact: MigrationFact = {
    seconds: upAt === undefined ? null : roundToThousandths(upAt - releasedAt),
    databases,
  };
  reportFact({ event: 'migration', ...fact });
}

const rowsOf = ({ amounts }: Counted): Numbers => amounts.tables ?? amounts.objects ?? {};
