// Durations as people write them in drill files and options.
import { type Seconds, seconds } from './clock.ts';

const UNITS = { s: 1, m: 60, min: 60, h: 3600, d: 86_400, w: 604_800 } as const;
const PART = /(\d+(?:\.\d+)?)\s*(min|[smhdw])\s*/gi;

/** Reads `26h`, `90 s` or `1d 12h`; undefined for anything else. */
export function parseDuration(text: string): Seconds | undefined {
  const parts = [...text.trim().matchAll(PART)];
  if (parts.length === 0 || text.trim().replaceAll(PART, '') !== '') return undefined;
  const sizes = parts.map(
    ([, number, unit = '']) => Number(number) * UNITS[unit.toLowerCase() as keyof typeof UNITS],
  );
  return seconds(sizes.reduce((sum, size) => sum + size, 0));
}
