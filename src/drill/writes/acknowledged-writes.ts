// Checks which acknowledged writes are present after the restore. Two of them are sentinels: the last write
// before the backup must be restored, and one after the backup must not be, or the data came from somewhere
// else.
import { NAMED_RULES } from '../../model/check-kinds.ts';
import type { Check } from '../../model/check.ts';
import { observed } from '../../model/observation.ts';
import type { ContinuousWrites } from './continuous-writes.ts';
import type { Application, Plan } from '../plan.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

type RecoveryPoint = NonNullable<Plan['recoveryPoint']>;

export interface AcknowledgedWrites {
  /** Ids of the writes made while seeding and drifting. */
  readonly made: readonly string[];
  /** Those that went on through the disaster, if the drill has any. */
  readonly continuous: Pick<ContinuousWrites, 'acknowledged'> | undefined;
}

/** Returns the ids of all of them. */
export const idsOf = ({ made, continuous }: AcknowledgedWrites): string[] => [
  ...made,
  ...(continuous?.acknowledged ?? []).map(({ id }) => id),
];

/**
 * Returns the check for the drill's recovery point. With `latest`, every acknowledged write must be present.
 * With `backup`, only the writes that the restored workload acknowledged must be, so there is no check
 * without continuous writes.
 * @param present ids of the writes that the restored workload has
 */
export function acknowledgedWritesPresent(
  writes: AcknowledgedWrites,
  present: readonly string[],
  recoveryPoint: RecoveryPoint,
): Check[] {
  const check = (name: string, ids: readonly string[]): Check =>
    allPresent({ name, doesNotProve: DOES_NOT_PROVE.acknowledged }, ids, async () => present);
  if (recoveryPoint === 'latest') return [check('acknowledged writes present', idsOf(writes))];
  if (!writes.continuous) return [];
  const later = writes.continuous.acknowledged.filter(({ afterRestore }) => afterRestore).map(({ id }) => id);
  return [check('writes after the restore present', later)];
}

/** @param ids of all writes before the backup, the sentinel last: a restore may have the newest and lack older ones */
export const earlySentinelPresent = (app: Application, ids: readonly string[]): Check =>
  allPresent(
    {
      name: 'sentinel from before the backup present',
      doesNotProve: DOES_NOT_PROVE.earlySentinel,
    },
    ids,
    () => app.present(ids),
  );

const allPresent = (
  about: Pick<Check, 'name' | 'doesNotProve'>,
  expected: readonly string[],
  listPresent: () => Promise<readonly string[]>,
): Check => ({
  ...about,
  ruleFiles: NAMED_RULES.writes,
  required: true,
  covers: [],
  async observe() {
    const present = new Set(await listPresent());
    const missing = expected.filter((id) => !present.has(id));
    return observed({
      compared: expected.length,
      differences: missing.map((id) => found('acknowledged-write-missing', { id })),
    });
  },
});

export const lateSentinelAsExpected = (
  app: Application,
  id: string,
  recoveryPoint: RecoveryPoint,
): Check => ({
  name: `sentinel from after the backup ${recoveryPoint === 'backup' ? 'absent' : 'present'}`,
  ruleFiles: NAMED_RULES.writes,
  required: true,
  doesNotProve: DOES_NOT_PROVE.lateSentinel,
  covers: [],
  async observe() {
    const isPresent = (await app.present([id])).includes(id);
    const isExpected = isPresent === (recoveryPoint === 'latest');
    const wrong = found(isPresent ? 'write-after-backup-present' : 'write-after-backup-missing', { id });
    return observed({ compared: 1, differences: isExpected ? [] : [wrong] });
  },
});
