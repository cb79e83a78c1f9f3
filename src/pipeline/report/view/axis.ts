// The time axis of the drawings on a page.
import type { Report } from '../schema.ts';
import { cssPercent, phaseLabel } from './format.ts';

/** Returns four to ten ticks at round numbers of seconds. @param from what the axis starts with, in seconds */
export function buildTicks(length: number, from = 0): { left: string; label: string }[] {
  const rough = length / 8;
  const power = 10 ** Math.floor(Math.log10(rough));
  const width = [1, 2, 5, 10].map((factor) => factor * power).find((step) => step >= rough) ?? rough;
  const first = Math.ceil(from / width);
  return Array.from({ length: Math.floor((from + length) / width) - first + 1 }, (_, i) => {
    const t = (first + i) * width;
    return { left: cssPercent(t - from, length), label: `${Number(t.toPrecision(6))} s` };
  }).filter((tick) => Number.parseFloat(tick.left) < 94);
}

/** What every drill's time axis names: the tone is a CSS class; the time is in seconds, and null for what did not happen. */
export const flagsOf = ({ disaster, firstResponse }: Report['marks']) => [
  { tone: 'disaster', label: 'disaster', at: disaster },
  { tone: 'first-response', label: phaseLabel('first-response'), at: firstResponse },
];

/** Places the flags that are on the axis; the text of each is on the side with more room. */
export const placeFlags = (flags: ReturnType<typeof flagsOf>, length: number, from = 0) =>
  flags.flatMap(({ tone, label, at }) =>
    at === null || at < from || at > from + length
      ? []
      : {
          tone,
          label,
          value: `at ${at.toFixed(1)} s`,
          left: cssPercent(at - from, length),
          side: at - from > length / 2 ? 'before' : 'after',
        },
  );
