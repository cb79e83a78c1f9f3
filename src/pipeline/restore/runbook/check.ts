// Whether each line of a runbook does its work: scripts go on after an error, and end as if nothing had happened.
import { advised, joinAdvised } from '../../../model/advised-text.ts';
import type { Check } from '../../../model/check.ts';
import { WORKS_AGAIN } from './judge.ts';
import type { FollowedRunbook } from './follow-runbook.ts';

export const runbookWorks = ({ runbook, trouble, worksAgain }: FollowedRunbook): Check => ({
  kind: 'runbook-works',
  subject: runbook.name,
  name: `${runbook.name}: every command succeeds`,
  required: true,
  doesNotProve: 'that its lines restore the right data: the expectations check that',
  covers: [],
  async observe() {
    const own = trouble.filter(({ isOfLab }) => !isOfLab);
    if (own.length === 0 && trouble.length > 0)
      return {
        unproven: joinAdvised(trouble.map(({ text, advice }) => (advice ? advised(text, advice) : text))),
      };
    const remark = own.length > 0 && (await worksAgain()) ? `; ${WORKS_AGAIN}` : '';
    const differences = own.map(({ text }) => `${text}${remark}`);
    return {
      compared: 1,
      differences,
      ...(own.length > 1 && { detail: `${own.length} commands failed; the first one: ${differences[0]}` }),
    };
  },
});
