// Who reads a stream decides what it shows. A person at a terminal sees what other programs said; a file, a pipe and CI get what may be published.
import { isCI } from 'ci-info';
import { type Gap, type LastLines, listLeftOut, withDirectoryNames } from '../support/redaction/left-out.ts';
import { isSwitchedOn } from '../support/switched-on.ts';

/** As `--redact`, for every command. */
export const REDACT = 'SWARM_DRILL_REDACT';

export interface Audience {
  /** @param drill whose text it is */
  readonly show: (text: string, drill?: string) => string;
  /** Returns the end of what the services and programs have printed that the text speaks of. */
  readonly lastLines: (text: string, drill?: string) => LastLines[];
}

export const EVERYBODY: Audience = { show: (text) => text, lastLines: () => [] };

export const PERSON: Audience = {
  show(published, drill) {
    const text = withDirectoryNames(published);
    if (!text.includes('…')) return text;
    const gaps = listLeftOut(drill).filter((one) => 'text' in one);
    // A digest follows where the drill has shortened a text of its user, or does not know the name of a directory.
    return text.replaceAll(/…(?![\da-f]{10})/g, (gap, at: number) => fill(text, at, gaps) ?? gap);
  },
  lastLines(text, drill) {
    const named = listLeftOut(drill)
      .filter((one) => 'lines' in one)
      .filter(({ reason }) => text.includes(reason.slice(-ENOUGH * 3)));
    return named.filter((one) => named.find(({ of }) => of === one.of) === one);
  },
};

/** Some systems of CI give their jobs a terminal, and publish what it shows. */
export const hasPerson = ({ isTTY }: { readonly isTTY?: boolean }): boolean => isTTY === true && !isCI;

export const audienceOf = (stream: { readonly isTTY?: boolean }): Audience =>
  hasPerson(stream) && !isSwitchedOn(REDACT) ? PERSON : EVERYBODY;

/** So many equal characters on one side of a gap are no chance. */
const ENOUGH = 10;

/** Messages cut a sentence and put words around it: the gap counts whose surroundings agree best. */
function fill(text: string, at: number, gaps: readonly Gap[]): string | undefined {
  let best = { agreement: ENOUGH / 2, text: undefined as string | undefined };
  for (const gap of gaps) {
    let left = 0;
    let right = 0;
    while (left < gap.before.length && text[at - 1 - left] === gap.before.at(-1 - left)) left++;
    while (right < gap.after.length && text[at + 1 + right] === gap.after[right]) right++;
    const isWhole = left === gap.before.length && right === gap.after.length;
    if ((isWhole || Math.max(left, right) >= ENOUGH) && left + right > best.agreement)
      best = { agreement: left + right, text: gap.text };
  }
  return best.text;
}
