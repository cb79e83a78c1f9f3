// Runs the job again after the backup under test, and finds what is left of that backup.
import { rm } from 'node:fs/promises';
import { runsSql } from '../../../databases/recognise.ts';
import type { Finding } from '../../../model/finding.ts';
import type { StoredTarget } from '../../../pipeline/locate/find-stored.ts';
import { withSources } from '../../../pipeline/plan/read-drill.ts';
import { found } from '../../../pipeline/verify/baseline/job/nights/wording.ts';
import { type DrillError, isFinding } from '../../../support/errors.ts';
import { step, withoutFacts } from '../../../support/trace.ts';
import type { Seeded } from '../deploy-seeded.ts';
import type { JobDrill } from '../read-job.ts';
import { runNight } from '../run-once.ts';
import { copyIn, findInCopy, type TakenBackup } from '../take-backup.ts';
import { findLeft, type LaterCopy, type Left } from './good-backup.ts';
import { ignoreFinding, toError } from './to-error.ts';

export interface Night {
  readonly drill: JobDrill;
  readonly seeded: Seeded;
  readonly backup: TakenBackup;
}

/** Returns false if the job fails or times out. */
export const tryJob = ({ drill, seeded }: Night): Promise<boolean> =>
  runNight(drill, seeded).then(
    () => true,
    (error: unknown) => {
      if (isFinding(error)) return false;
      throw error;
    },
  );

type Points = LaterCopy['points'];

function describeCopy(
  { drill, seeded }: Omit<Night, 'backup'>,
  directory: string,
  points: Points | undefined,
): LaterCopy {
  const undamaged = points ? seeded.data.servers.filter(({ service }) => !runsSql(service)) : [];
  return {
    directory,
    read: withSources(drill.read, drill.storage.localDrill(directory)),
    points: points ?? new Map(),
    undamaged: undamaged.map(({ service }) => service.fullName),
  };
}

/**
 * Copies the storage out of the lab again.
 * @param points undefined if nothing was aged
 * @returns the copy, and what it has left of each target of the backup
 */
export async function collectAgain(
  { drill, seeded, backup }: Night,
  points: Points | undefined,
): Promise<{ readonly later: LaterCopy; readonly left: readonly Left[] }> {
  const directory = copyIn(seeded.directory, 'later');
  const later = describeCopy({ drill, seeded }, directory, points);
  const { stored } = backup.found;
  const look = async (): Promise<Left[]> => {
    await rm(directory, { recursive: true, force: true });
    await seeded.storage.collect(directory);
    return findLeft(stored, copyIn(seeded.directory), later);
  };
  const left = await step('look for the last good backup', look, { harness: true }).catch(
    (error: unknown) => {
      if (isFinding(error) && error.code === 'nothing-stored') return stored.map(() => 'gone' as const);
      throw error;
    },
  );
  return { later, left };
}

/** Returns the backup as the storage has it now. @throws DrillError a finding if a part of it is gone, with no older backup left */
export async function requireLeft(night: Night, points?: Points): Promise<TakenBackup> {
  const { backup, seeded } = night;
  const { later, left } = await collectAgain(night, points);
  // A rule such as `--keep-weekly` replaces the newest backup, and keeps an older one.
  const older =
    backup.secondNight && left.includes('gone')
      ? await findFirstNight(night, { ...later, points: seeded.calendar.points }).catch(ignoreFinding)
      : undefined;
  const stored = requireAll(night, backup.found.stored, left, older?.left);
  return { ...backup, found: { ...backup.found, stored } };
}

/** For a job that has failed on the damaged data, and so has replaced nothing. @throws DrillError a finding if its second night replaced the first */
export async function requireFirstNightKept(night: Night): Promise<void> {
  const tested = describeCopy(night, copyIn(night.seeded.directory), night.backup.secondNight?.points);
  const { stored, left } = await findFirstNight(night, tested);
  requireAll(night, stored, left);
}

/** Returns the backup of the first night, and what a later copy has left of it. */
async function findFirstNight(
  { drill, seeded }: Night,
  later: LaterCopy,
): Promise<{ readonly stored: readonly StoredTarget[]; readonly left: readonly Left[] }> {
  const first = copyIn(seeded.directory, 'first');
  const { stored } = (await withoutFacts(() => findInCopy(drill, first))).found;
  return { stored, left: await findLeft(stored, first, later) };
}

/** @param older what is left of the night before, for each target */
function requireAll(
  night: Night,
  stored: readonly StoredTarget[],
  left: readonly Left[],
  older: readonly Left[] = [],
): StoredTarget[] {
  const lost = stored.find((_, index) => left[index] === 'gone' && typeof older[index] !== 'object');
  if (lost) throw lostBy(night, found('no-earlier-backup', describe(lost)));
  return stored.map((good, index) => {
    const one = left[index];
    if (typeof one === 'object') return one;
    throw toError(
      'lab',
      found(one === 'gone' ? 'only-older-backup' : 'earlier-backup-in-pieces', describe(good)),
    );
  });
}

export const describe = ({ target, item }: StoredTarget): { subject: string; path: string } => ({
  subject: target.name,
  path: item.path,
});

/** A repository that was not aged has two backups of one day, and a rule may rightly keep only one of them. */
export function lostBy({ drill, seeded }: Night, fault: Finding): DrillError {
  const unaged = seeded.calendar.unaged.filter((one) =>
    drill.storage.stores.some(({ address }) => one.endsWith(address)),
  );
  return unaged.length > 0
    ? toError('lab', found('not-aged', { unaged, error: fault.text }))
    : toError('finding', fault);
}
