// Whether each line of a runbook does its work: scripts go on after an error, and end as if nothing had happened.
import type { Check } from '../../../model/check.ts';
import { observed, unproven } from '../../../model/observation.ts';
import type { FollowedRunbook } from './follow-runbook.ts';
import { describeFailures, DOES_NOT_PROVE, found, nameCheck, withRemarks } from './wording.ts';

export const runbookWorks = ({ runbook, trouble, worksAgain }: FollowedRunbook): Check => ({
  kind: 'runbook-works',
  subject: runbook.name,
  name: nameCheck(runbook.name),
  required: true,
  doesNotProve: DOES_NOT_PROVE,
  covers: [],
  async observe() {
    const own = trouble.filter(({ isOfLab }) => !isOfLab);
    if (own.length === 0 && trouble.length > 0) return unproven(trouble);
    const remarks = own.length > 0 && (await worksAgain()) ? [found('runbook-works-on-second-run')] : [];
    const differences = own.map((fault) => withRemarks(fault, remarks));
    return observed({
      compared: 1,
      differences,
      remarks,
      ...(own.length > 1 && { detail: describeFailures(differences) }),
    });
  },
});
