// Runs the job again after the backup under test, and finds what is left of that backup.
import { rm } from 'node:fs/promises';
import { runsSql } from '../../../databases/recognise.ts';
import type { Finding } from '../../../model/finding.ts';
import { runJob } from '../../../pipeline/backup/job/run-job.ts';
import type { StoredTarget } from '../../../pipeline/locate/find-stored.ts';
import { withSources } from '../../../pipeline/plan/read-drill.ts';
import { found } from '../../../pipeline/verify/baseline/job/nights/wording.ts';
import { type DrillError, isFinding } from '../../../support/errors.ts';
import { step, withoutFacts } from '../../../support/trace.ts';
import type { Seeded } from '../deploy-seeded.ts';
import type { JobDrill } from '../read-job.ts';
import { copyIn, findInCopy, type TakenBackup } from '../take-backup.ts';
import { findLeft, type LaterCopy, type Left } from './good-backup.ts';
import { toError } from './to-error.ts';

export interface Night {
  readonly drill: JobDrill;
  readonly seeded: Seeded;
  readonly backup: TakenBackup;
}

/** Returns false if the job fails or times out. */
export const tryJob = ({ drill, seeded }: Night): Promise<boolean> =>
  runJob(seeded.session, drill.job).then(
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

/** Returns the backup as the storage has it now. @throws DrillError a finding if a part of it is gone */
export async function requireLeft(night: Night, points?: Points): Promise<TakenBackup> {
  const { backup } = night;
  const { left } = await collectAgain(night, points);
  return { ...backup, found: { ...backup.found, stored: requireAll(night, backup.found.stored, left) } };
}

/** For a job that has failed on the damaged data, and so has replaced nothing. @throws DrillError a finding if its second night replaced the first */
export async function requireFirstNightKept(night: Night): Promise<void> {
  const { drill, seeded, backup } = night;
  const first = copyIn(seeded.directory, 'first');
  const { stored } = (await withoutFacts(() => findInCopy(drill, first))).found;
  const tested = describeCopy(night, copyIn(seeded.directory), backup.secondNight?.points);
  requireAll(night, stored, await findLeft(stored, first, tested));
}

const requireAll = (night: Night, stored: readonly StoredTarget[], left: readonly Left[]): StoredTarget[] =>
  stored.map((good, index) => {
    const one = left[index];
    if (typeof one === 'object') return one;
    throw one === 'gone'
      ? lostBy(night, found('no-earlier-backup', describe(good)))
      : toError('lab', found('earlier-backup-in-pieces', describe(good)));
  });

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
