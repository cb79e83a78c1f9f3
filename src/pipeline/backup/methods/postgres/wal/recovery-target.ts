// The point in time that a restore recovers to.
import { finding, usage } from '../../../../../support/errors.ts';

/** A time in UTC, as `utcText` writes it: such texts sort by time. Or `base`, the end of the base backup, or `latest`, the end of the archived WAL. */
export type RecoveryTarget = string;

/** Whether a transaction in archived WAL ended after the target. @param time in UTC */
export const isAfter = (time: string, target: RecoveryTarget): boolean =>
  target === 'base' || (target !== 'latest' && time > target);

/** A data directory may have the target of an earlier recovery, and a server refuses two of them. The one that is wanted comes after these. */
export const NO_TARGET: readonly string[] = [
  ...['', '_lsn', '_name', '_time', '_xid'].map((kind) => `recovery_target${kind}=`),
  'recovery_target_inclusive=on',
  'recovery_min_apply_delay=0',
];

/** Returns the setting of Postgres that ends a recovery at the target; none for the end of the WAL. */
export function recoverySetting(target: RecoveryTarget): string | undefined {
  if (target === 'latest') return undefined;
  if (target === 'base') return 'recovery_target=immediate';
  // While the server reads its settings it knows no names of time zones yet, not even Z.
  return `recovery_target_time=${target.replace('Z', '+00')}`;
}

const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,6}))?(Z| UTC|[+-]\d\d:\d\d)$/;

/**
 * Parses a time with its zone, `base` or `latest`.
 * @param baseEnded when the base backup ended
 * @throws DrillError `usage` for anything else; `target-before-base`
 */
export function parseTarget(to: string, baseEnded: string): RecoveryTarget {
  if (to === 'base' || to === 'latest') return to;
  const [, day, clock, fraction = '', zone = ''] = TIME.exec(to) ?? [];
  const whole = new Date(`${day}T${clock}${zone.replace(' UTC', 'Z')}`);
  if (Number.isNaN(whole.getTime()))
    throw usage(
      `recovery target: expected a time with a time zone, got "${to}"`,
      'In the drill\'s code, change the recovery target (option `to` of `combineWithWal`). Use a time like 2026-11-23T02:15:07.123456Z or 2026-11-23T03:15:07+01:00, "base" for the end of the base backup, or "latest" for the end of the archived WAL.',
    );
  // Postgres writes microseconds into its WAL, which a Date does not have.
  const target = `${whole.toISOString().slice(0, 19)}.${fraction.padEnd(6, '0')}Z`;
  if (target < baseEnded)
    throw finding(`recovery target: ${target} is before the end of the base backup (${baseEnded})`, {
      code: 'target-before-base',
      hint: 'In the drill\'s code, change the recovery target (option `to` of `combineWithWal`). Use a later time, or "base" for the end of the base backup. Or keep the target, and restore an earlier base backup.',
    });
  return target;
}
