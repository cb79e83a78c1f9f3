// Folds what nobody has to read of a long runbook, so that the rest of it fits on a few screens.
import { formatTime, pluralize } from '../format.ts';

/** Up to this length, a runbook is shown as a whole. */
const SHORT = 80;
/** People recognise a script by the comment that it begins with; a licence is longer. */
const LONGEST_OPENING = 20;
/** Lines of the same section that stay visible before and after one that has something to tell. */
const AROUND = 3;
/** Fewer lines are not worth a click. */
const SMALLEST_FOLD = 8;

interface Line {
  readonly line: number;
  readonly text: string;
  /** In seconds; null if it did not run. */
  readonly seconds: number | null;
}

/**
 * Returns the lines in order, in parts that are shown or folded. No fold goes on into the next section, so that the folds read like a
 * table of contents.
 * @param isTold whether a line has something to tell
 */
export function foldLines<L extends Line>(lines: readonly L[], isTold: (line: L) => boolean) {
  const sections = splitSections(lines);
  const opening = lines.findIndex(({ text }) => !text.startsWith('#'));
  const shown = new Set(lines.length <= SHORT ? lines : lines.slice(0, Math.min(opening, LONGEST_OPENING)));
  for (const section of sections)
    section.forEach((line, index) => {
      if (!isTold(line)) return;
      for (const near of section.slice(Math.max(0, index - AROUND), index + AROUND + 1)) shown.add(near);
    });
  return sections.flatMap((section) => splitShown(section, shown));
}

function splitShown<L extends Line>(section: readonly L[], shown: ReadonlySet<L>) {
  const parts: L[][] = [];
  for (const line of section) {
    const last = parts.at(-1);
    if (last?.[0] && shown.has(last[0]) === shown.has(line)) last.push(line);
    else parts.push([line]);
  }
  return parts.map((part) => ({
    lines: part,
    fold: part.length >= SMALLEST_FOLD && part.every((line) => !shown.has(line)) && describeFold(part),
  }));
}

const BANNER = /^#+\s*[-=*#]{4}/;

/** A section begins with a comment after an empty line; in a script that underlines its headings, with such a heading. */
function splitSections<L extends Line>(lines: readonly L[]): L[][] {
  const isStart = (index: number, look: RegExp): boolean =>
    look.test(lines[index]?.text ?? '') && lines[index - 1]?.text.trim() === '';
  const look = lines.some((_, index) => isStart(index, BANNER)) ? BANNER : /^#/;
  const sections: L[][] = [[]];
  lines.forEach((line, index) => {
    const isLongEnough = (sections.at(-1)?.length ?? 0) >= SMALLEST_FOLD;
    if (isLongEnough && isStart(index, look)) sections.push([]);
    sections.at(-1)?.push(line);
  });
  return sections;
}

/** Says what the lines are about, and what they did. */
function describeFold(lines: readonly Line[]) {
  const ran = lines.flatMap(({ seconds }) => seconds ?? []);
  const worded = lines.filter(({ text }) => /\p{L}/u.test(text));
  const about = worded.find(({ text }) => text.trimStart().startsWith('#')) ?? worded[0];
  return {
    from: lines[0]?.line,
    about: about?.text.replace(/^[\s#]+/, '') ?? '',
    count: pluralize(lines.length, 'line'),
    time: ran.length === 0 ? 'did not run' : formatTime(ran.reduce((sum, seconds) => sum + seconds, 0)),
  };
}
