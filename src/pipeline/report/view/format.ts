// Formats numbers, sizes and times for a page.
import type { Phase } from '../../../drill/events.ts';
import { formatSeconds } from '../../../support/clock.ts';
import { formatSize } from '../../../support/size.ts';

export const NOT_MEASURED = 'not measured';

export const formatTime = (seconds: number | null): string =>
  seconds === null ? NOT_MEASURED : seconds === 0 ? '0 s' : formatSeconds(seconds);

/** Formats a data loss window that may reach further back: then it is a lower bound. */
export const formatLossWindow = (seconds: number | null, isLowerBound = false): string =>
  `${isLowerBound ? 'at least ' : ''}${formatTime(seconds)}`;

/** Formats an objective the way drills write it: `90 s`. @param own that of the drill, if the command line replaced it */
export function formatObjective(seconds: number | null, own = seconds): string {
  if (own !== seconds) return `${formatObjective(seconds)} (drill: ${formatObjective(own)})`;
  if (seconds === null) return 'none set';
  return Number.isInteger(seconds) && seconds < 600 ? `${seconds} s` : formatSeconds(seconds);
}

export const formatShare = (part: number, whole: number): string =>
  whole > 0 ? `${((100 * part) / whole).toFixed(part / whole < 0.1 ? 1 : 0)} %` : '';

/** Returns `part` of `whole` as a CSS percentage, clamped to 0 to 100. */
export const cssPercent = (part: number, whole: number): string =>
  `${whole > 0 ? Math.min(100, Math.max(0, (100 * part) / whole)).toFixed(3) : 0}%`;

export const formatInteger = (value: number): string => value.toLocaleString('en-US');

/** Formats a time as `2026-11-23 02:15:07 UTC`. */
export const formatMoment = (utc: string): string => `${utc.slice(0, 10)} ${utc.slice(11, 19)} UTC`;

/** Formats a time as `2026-11-23 02:15 UTC`. */
export const formatMinute = (utc: string): string => `${utc.slice(0, 10)} ${utc.slice(11, 16)} UTC`;

/** Formats a time as `23 November 2026, 02:15 UTC`. */
export const formatLongDate = (utc: string): string =>
  `${new Date(utc).toLocaleDateString('en-GB', { day: 'numeric', month: 'long', year: 'numeric', timeZone: 'UTC' })}, ${utc.slice(11, 16)} UTC`;

/** Returns `1 check` or `3 checks`. */
export const pluralize = (count: number, noun: string): string =>
  `${formatInteger(count)} ${noun}${count === 1 ? '' : 's'}`;

export const capitalize = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;

/** Returns the phase in lower-case words: its own name, or a plainer one. */
export const phaseLabel = (phase: Phase): string => (phase === 'first-response' ? 'service answers' : phase);

/** Returns why something waited, without the place of a socket that only this program knows. */
const plainReason = (because: string): string =>
  because.replace(/(?:it does not listen: )?connect (?:ENOENT|ECONNREFUSED) \S+/, 'it does not listen yet');

/** Shortens the address of an issue to e.g. `moby#47396`. */
function issueName(link: string): string {
  const [, repository, number] = /github\.com\/[^/]+\/([^/]+)\/issues\/(\d+)$/.exec(link) ?? [];
  return repository === undefined ? link : `${repository}#${number}`;
}

/** What templates can format by themselves: `{{#asTime}}seconds{{/asTime}}` shows the field `seconds`. */
export const FORMATS = {
  asTime: formatTime,
  asCount: formatInteger,
  asSize: formatSize,
  asMoment: formatMoment,
  asDate: formatLongDate,
  asReason: plainReason,
  asIssue: issueName,
} as const;
