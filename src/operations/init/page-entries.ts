// Proposes the fields of `runbook` that decide which commands run: the section of a page, and the values of its placeholders.
import { count } from '../../support/count.ts';
import type { Candidate } from '../../pipeline/locate/search/candidates.ts';
import {
  findCommandBlocks,
  isPage,
  readRunbook,
  type Runbook,
} from '../../pipeline/restore/runbook/read-runbook.ts';
import { findPlaceholders, findRestoreSections, restores } from '../../pipeline/restore/runbook/typed.ts';
import type { Choice, Choices, Question } from './choices.ts';
import type { Entry } from './drill-text.ts';

export interface Chosen {
  /** With the answers so far. */
  readonly runbook: Runbook;
  readonly entries: readonly Entry[];
  readonly questions: readonly Question[];
}

const WHOLE = 'the whole page';
const STEP = /^(?:step\s*)?\d/i;
/** It may save what is there before the restore, or be the nightly job. */
const BACKS_UP = /\d\W*(?:(?:creat|mak|tak)\w+ .*)?(?:back(?:ing)?[ -]?up|dump|export)/i;

export function chooseCommands(name: string, text: string, choices: Choices): Chosen {
  const part = isPage(name) ? chooseSection(name, text, choices) : { value: WHOLE };
  const section = part.value === WHOLE ? undefined : (part.todo?.candidates[0]?.value ?? part.value);
  const typed = findPlaceholders(readRunbook(name, text, { section })).map(
    ({ text: placeholder, line, instead }) => {
      const what =
        instead === undefined
          ? `the value of ${placeholder} (line ${line})`
          : `the command to run instead of ${placeholder}, which waits for a person (line ${line})`;
      const choice = choices.choose(
        { about: `runbook.values.${placeholder}`, what, placeholder: 'TODO-value' },
        { fitting: [], others: instead === undefined ? [] : [{ value: instead }] },
      );
      return { placeholder, ...choice };
    },
  );
  const valuesOf = (those: typeof typed): Record<string, string> =>
    Object.fromEntries(those.map(({ placeholder, value }) => [placeholder, value]));
  return {
    runbook: readRunbook(name, text, { section, values: valuesOf(typed.filter(({ todo }) => !todo)) }),
    entries: [
      ...(section === undefined ? [] : [{ name: 'section', ...part }]),
      ...(typed.length === 0
        ? []
        : [{ name: 'values', value: valuesOf(typed), todo: typed.map(({ todo }) => todo) }]),
    ],
    questions: [part, ...typed].flatMap(({ todo }) => todo ?? []),
  };
}

function chooseSection(name: string, text: string, choices: Choices): Choice {
  const { lines, skipped = [] } = readRunbook(name, text);
  const blocks = findCommandBlocks(name, lines);
  const below = (heading: string): typeof blocks =>
    blocks.filter(({ headings }) => headings.includes(heading));
  const all = [...new Set(blocks.flatMap(({ headings }) => headings))];
  const ofAll = all.filter((heading) => below(heading).length === blocks.length);
  const parts = [...new Set(blocks.flatMap(({ headings }) => headings[ofAll.length] ?? []))];
  // In a section, blocks without a language run, too.
  const whole = (skipped.some(({ because }) => because === 'no language') && ofAll.at(-1)) || WHOLE;
  const areSteps =
    ofAll.some(restores) && parts.every((heading) => STEP.test(heading) && !BACKS_UP.test(heading));
  if (parts.length < 2 || areSteps) return { value: whole };
  const toCandidate = (value: string): Candidate => ({
    value,
    note: `${count(below(value).length, 'block')} from line ${below(value)[0]?.first}`,
  });
  const inner = all.filter((heading) => !ofAll.includes(heading));
  return choices.choose(
    {
      about: 'runbook.section',
      what: 'the heading of the part that restores',
      placeholder: 'TODO-section',
      otherwise: [{ value: whole, inFile: 'remove `section` for the whole page' }],
    },
    {
      fitting: findRestoreSections(name, lines).map(toCandidate),
      others: [...inner.filter(restores), ...inner.filter((one) => !restores(one))].map(toCandidate),
    },
  );
}
