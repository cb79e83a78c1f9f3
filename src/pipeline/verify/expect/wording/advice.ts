// What the user can do about a missing expectation, or one that needs a file outside tonight's part.
import type { Advice } from '../../../../model/finding.ts';
import type { ProposedLine } from '../proposal.ts';

const PLACEHOLDERS = {
  'TODO-table': 'a table that always has rows',
  'TODO-page': 'a page that shows some of the data',
  'TODO-text': 'a text on that page',
  'TODO-command':
    'a command that makes the application read its data and print one number, such as its number of users',
};

/** Tells the user to add an expectation. */
export function adviseExpectation(proposal: ProposedLine | undefined): Advice {
  if (!proposal) return 'Add an expectation under `expect:` in the drill file';
  const { line, service } = proposal;
  const steps = Object.entries(PLACEHOLDERS)
    .filter(([placeholder]) => line.includes(placeholder))
    .map(([placeholder, value]) => `${placeholder} with ${value}`);
  const rest =
    steps.length > 0
      ? `, and replace ${steps.join(', and ')}`
      : `, to query the running service "${service}" for the number of its records`;
  return [`Add this line under \`expect:\` in the drill file${rest}:`, line];
}

export const describeAbsent = (entries: readonly string[]): string =>
  `this run restored only a part of ${entries.join(' and ')}, and the expectation may need a file outside that part. To restore that file in every run, list it under \`always\` in its restore target`;
