// Writes the recovery plan as a page, or as Markdown.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import mustache from 'mustache';
import { renderPage } from '../../pipeline/report/html.ts';
import { splitCode } from '../../pipeline/report/view/code-spans.ts';
import { formatLongDate } from '../../pipeline/report/view/format.ts';
import type { RecoveryPlan } from './plan.ts';
import { HISTORY_DAYS } from './real-backup.ts';

const readTemplate = (name: string): string =>
  readFileSync(join(import.meta.dirname, 'templates', `${name}.mustache`), 'utf8');

const viewOf = ({ alerts, sections, madeAt, ...plan }: RecoveryPlan) => ({
  ...plan,
  date: formatLongDate(madeAt),
  legend: `Times count from the first command, in a lab on one machine that has all images. Add the time to notice the failure and to get machines. Fixtures are test data. After a restore, the data loss is the longest gap between two backups that the drills of ${HISTORY_DAYS} days saw.`,
  shell:
    "Type all commands in one shell, in the project's directory. First set those variables that your section uses:",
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

export function renderPlanMarkdown(plan: RecoveryPlan): string {
  const view = viewOf(plan);
  const sections = view.sections.map((section) => ({
    ...section,
    steps: section.steps.map((step) => ({
      ...step,
      line: step.line && asCode(step.line, `${step.number}. `.length + 4),
    })),
  }));
  const variables = view.variables && asCode(view.variables, 4);
  return mustache.render(
    readTemplate('markdown'),
    { ...view, sections, variables },
    {},
    { escape: asMarkdown },
  );
}
