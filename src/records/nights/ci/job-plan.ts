// Which jobs `ci init` writes for a project: a schedule for each tag that has drills, and what the jobs need.
import { join } from 'node:path';
import type { Drill } from '../../../drill/plan.ts';
import { DEFAULT_TAGS, type Tag } from '../../../drill/tags.ts';
import { usage } from '../../../support/errors.ts';
import type { NotifyTarget } from '../notify/config.ts';
import { salvageRecipients } from '../notify/load.ts';
import { findJobNeeds, type JobNeeds } from './job-needs.ts';
import type { Schedule } from './kinds.ts';

/** Not on the hour, when GitHub delays or drops jobs. */
export const NIGHTLY: Schedule = { tag: 'nightly', cron: '17 1 * * *' };
export const WEEKLY: Schedule = { tag: 'weekly', cron: '47 3 * * 0' };

export interface CiJob {
  /** Empty for a check of pull requests alone. */
  readonly schedules: readonly Schedule[];
  /** No drill has the tag `nightly`, so the scheduled runs include the drills of pull requests. */
  readonly schedulesSmoke: boolean;
  /** What all drills need. */
  readonly needs: JobNeeds;
  /** The drills for pull requests, if there are any. */
  readonly smoke?: { readonly names: readonly string[]; readonly needs: JobNeeds };
  readonly notify: readonly NotifyTarget[];
}

const withTag = (drills: readonly Drill[], tag: Tag): Drill[] =>
  drills.filter(({ plan }) => (plan.tags ?? DEFAULT_TAGS).includes(tag));

/**
 * @param directory of the project
 * @throws DrillError `usage` if a scheduled job would select no drill
 */
export async function planJobs(drills: readonly Drill[], directory: string): Promise<CiJob> {
  const tagged = (tag: Tag): Drill[] => withTag(drills, tag);
  const smoke = tagged('smoke');
  const schedulesSmoke = smoke.length > 0 && tagged('nightly').length === 0;
  const schedules = [NIGHTLY, WEEKLY].filter(
    (schedule) => tagged(schedule.tag).length > 0 || (schedule === NIGHTLY && schedulesSmoke),
  );
  if (schedules.length === 0)
    throw usage(
      'found no drill to schedule, so the job would test nothing',
      'Write a drill with `swarm-drill init`, or an example with `swarm-drill init --example`. Then run this command again.',
    );
  return {
    schedules,
    schedulesSmoke,
    needs: await findJobNeeds(drills, directory),
    ...(smoke.length > 0 && {
      smoke: { names: smoke.map(({ name }) => name), needs: await findJobNeeds(smoke, directory) },
    }),
    notify: (await salvageRecipients([join(directory, 'evidence.yml')])).targets,
  };
}

/** Plans only the job for pull requests. @throws DrillError `usage` if it would select no drill */
export async function planPullRequests(drills: readonly Drill[], directory: string): Promise<CiJob> {
  const smoke = withTag(drills, 'smoke');
  if (smoke.length === 0)
    throw usage(
      'found no drill with the tag smoke, so the check of pull requests would test nothing',
      'Write a backup job drill, which has that tag: `swarm-drill init <compose file> --job <script or service>`. Then run this command again.',
    );
  return { ...(await planJobs(smoke, directory)), schedules: [], schedulesSmoke: false };
}
