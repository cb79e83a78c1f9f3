// Whether a job that exited with code 0, while its databases refused connections, has made a complete backup all the same.
import type { Check } from '../../../../../model/check.ts';
import { notChecked, observed } from '../../../../../model/observation.ts';
import { found } from './wording.ts';

/**
 * @param servers those that refused
 * @param findLoss returns what is wrong with the restored data of that night
 */
export const failureShows = (
  servers: readonly string[],
  findLoss: () => Promise<string | undefined>,
): Check => ({
  kind: 'failure-shows',
  name: 'the job reports a failed backup',
  ruleFiles: ['pipeline/verify/baseline/job/nights/failure-shows.ts'],
  required: true,
  covers: [],
  doesNotProve:
    'that anybody sees the exit code, or that the job reports other failures, such as a full disk',
  async observe() {
    const error = await findLoss();
    return error === undefined
      ? notChecked(found('job-needs-no-connection', { servers }))
      : observed({ compared: 1, differences: [found('failure-hidden', { servers, error })] });
  },
});
