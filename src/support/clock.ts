// Time, in one place: durations come from a monotonic clock, UTC is only for people to read.

/** Seconds on a clock that never jumps; only differences mean anything. */
export const monotonic = (): number => performance.now() / 1000;

/** The present moment as UTC text, e.g. `2026-11-23T02:15:07.123Z`. */
export const utcNow = (): string => new Date().toISOString();

/** Returns the name of a run that starts at `time`, by default now. */
export const runNameAt = (time = utcNow()): string => `${time.slice(0, 19).replaceAll(':', '-')}Z`;

/** Rounds a number of a report to three decimal places: seconds to milliseconds. */
export const roundToThousandths = (value: number): number => Math.round(value * 1000) / 1000;

/** A length of time, in seconds. The brand keeps bare numbers (milliseconds?) out of objectives and limits. */
export type Seconds = number & { readonly unit: 'seconds' };

/** Returns a duration of `value` seconds. @throws RangeError unless `value` is a finite number of at least 0 */
export function seconds(value: number): Seconds {
  if (!Number.isFinite(value) || value < 0)
    throw new RangeError(`expected a duration of at least 0 seconds, got ${value}`);
  return value as Seconds;
}

/** Returns a duration of `value` minutes. @throws RangeError as `seconds` does */
export const minutes = (value: number): Seconds => seconds(value * 60);

/** `61.234` becomes `1 min 1 s`, 900 `15 min`, a day `24 h`, and a month `30 d`. */
export function formatSeconds(value: number): string {
  if (value < 1) return `${Math.round(value * 1000)} ms`;
  const tenths = Math.round(value * 10);
  if (tenths < 600) return `${(tenths / 10).toFixed(1)} s`;
  const whole = Math.round(value);
  const [large, small] = whole < 3600 ? [MINUTE, SECOND] : whole < 172_800 ? [HOUR, MINUTE] : [DAY, HOUR];
  const rest = Math.floor((whole % large.seconds) / small.seconds);
  return `${Math.floor(whole / large.seconds)} ${large.name}${rest === 0 ? '' : ` ${rest} ${small.name}`}`;
}

const SECOND = { name: 's', seconds: 1 };
const MINUTE = { name: 'min', seconds: 60 };
const HOUR = { name: 'h', seconds: 3600 };
const DAY = { name: 'd', seconds: 86_400 };

/** Returns a long time as people say it: `26 h`, `3 d` or `45 min`: at least two of a unit. */
export function formatAge(value: number): string {
  const units = Object.entries({ d: 86_400, h: 3600, min: 60, s: 1 });
  const [unit = 's', size = 1] = units.find(([, length]) => value >= 2 * length) ?? [];
  return `${Number((value / size).toFixed(1))} ${unit}`;
}
