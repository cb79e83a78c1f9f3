// Writes the recovery plan as a page, or as Markdown.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import mustache from 'mustache';
import { renderPage } from '../../pipeline/report/html.ts';
import { splitCode } from '../../pipeline/report/view/code-spans.ts';
import { capitalize, formatLongDate } from '../../pipeline/report/view/format.ts';
import type { RecoveryPlan } from './plan.ts';
import { HISTORY_DAYS } from './real-backup.ts';
import { type Instruction, numbered } from './steps.ts';

const readTemplate = (name: string): string =>
  readFileSync(join(import.meta.dirname, 'templates', `${name}.mustache`), 'utf8');

const viewOf = ({ alerts, sections, untested, setUp, extractions, madeAt, ...plan }: RecoveryPlan) => ({
  ...plan,
  date: formatLongDate(madeAt),
  legend: `Times count from the first command, in a lab on one machine that has all images. Add the time to notice the failure and to get machines. Fixtures are test data. After a restore, the data loss is the longest gap between two backups that the drills of ${HISTORY_DAYS} days saw.`,
  shell: 'Type all commands in one shell. First set those variables that your section uses:',
  hasSections: sections.length > 0,
  untested: untested.length > 0 && {
    text: `${untested.join('; ')}. To get their steps, set \`disaster: all\` in the drill of the backup job, and run it.`,
  },
  setUp: {
    text: "Do this as root on the machine on which you type. If that can already run the drills, just go to the project's directory.",
    steps: numbered(setUp),
  },
  withoutProgram: extractions.length > 0 && {
    text: "These commands only read the backup, and extract it into a new directory. `restore` in the drill file says which path belongs to which volume or database. Copy the files, and load the dumps, while the application is stopped. For each backup, open a new shell as root in the project's directory.",
  },
  extractions: extractions.map(({ title, steps }) => ({ title: capitalize(title), steps: numbered(steps) })),
  alerts: alerts.map((text) => ({ text })),
  sections: sections.map(({ standing, warnings, procedure, first = '', ...section }, index) => ({
    ...section,
    ...standing,
    section: index + 1,
    warnings: warnings.map((text) => ({ text })),
    before: procedure ? [{ text: `${first} Type on ${procedure.on}.`.trim() }] : [],
    steps: procedure?.steps ?? [],
  })),
});

export const renderPlanPage = (plan: RecoveryPlan): string => renderPage(readTemplate('page'), viewOf(plan));

/** What is between backticks stays code, and everything else stays text. */
const asMarkdown = (sentence: unknown): string =>
  splitCode(String(sentence).replaceAll(/\s+/g, ' '))
    .map((part, index) =>
      index % 2 === 1 ? `\`${part.replaceAll('|', '\\|')}\`` : part.replaceAll(/[\\`*_[\]<>|#&~]/g, '\\$&'),
    )
    .join('');

/** Indented code has no end mark that its text could contain. */
const asCode = (lines: string, indent: number): string => lines.replaceAll(/^/gm, ' '.repeat(indent));

const withCode = <Part extends { readonly steps: readonly Instruction[] }>(part: Part): Part => ({
  ...part,
  steps: numbered(part.steps).map((step) => ({
    ...step,
    line: step.line && asCode(step.line, `${step.number}. `.length + 4),
  })),
});

export function renderPlanMarkdown(plan: RecoveryPlan): string {
  const view = viewOf(plan);
  const parts = {
    setUp: withCode(view.setUp),
    sections: view.sections.map(withCode),
    extractions: view.extractions.map(withCode),
  };
  const variables = view.variables && asCode(view.variables, 4);
  return mustache.render(
    readTemplate('markdown'),
    { ...view, ...parts, variables },
    { steps: readTemplate('markdown-steps') },
    { escape: asMarkdown },
  );
}
