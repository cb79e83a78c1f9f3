// What the templates of `ci init` say about a project's drills: schedules, programs, secrets and permissions.
import type { NotifyTarget } from '../notify/config.ts';
import { secretsOf } from './job-needs.ts';
import { type CiJob, NIGHTLY, WEEKLY } from './job-plan.ts';
import type { CiKind } from './kinds.ts';
import { escapeScript } from './quoting.ts';

export function valuesFor(kind: CiKind, { schedules, schedulesSmoke, needs, smoke, notify }: CiJob) {
  const hasTwoSchedules = schedules.length > 1;
  const ofRun = `\${{ inputs.tag || (github.event.schedule == '${WEEKLY.cron}' && 'weekly' || 'nightly') }}`;
  const files = secretsOf(kind, needs);
  const secrets = new Set([...files.map(({ name }) => name), ...needs.variables, ...variablesOf(notify)]);
  return {
    schedules,
    hasSchedules: schedules.length > 0,
    hasTwoSchedules,
    hasSmoke: smoke !== undefined,
    andSmoke: schedulesSmoke ? ' --tag smoke' : '',
    githubTags: `${hasTwoSchedules ? ofRun : schedules[0]?.tag}${schedulesSmoke ? ' smoke' : ''}`,
    jenkinsDays: schedules.includes(NIGHTLY) ? '*' : '0',
    packages: needs.packages.join(' '),
    smokePackages: smoke?.needs.packages.join(' '),
    files: files.map(({ name, path }) => ({ name, path: escapeScript(kind, path) })),
    // The action of GitHub knows where the files of SSH belong.
    projectFiles: needs.secrets,
    secrets: [...secrets].map((name) => ({ name })),
    ...permissionsFor(notify),
  };
}

/** The job's own token, which the action passes on. */
const JOB_TOKEN = 'GITHUB_TOKEN';

/** Returns the environment variables from which notifications read their secrets. */
export const variablesOf = (notify: readonly NotifyTarget[]): string[] =>
  notify
    .flatMap((target) => Object.entries(target))
    .flatMap(([field, name]) => (field.endsWith('-env') && name !== JOB_TOKEN ? String(name) : []));

/** A comment goes to the job's pull request, which a night does not have, or to a `number`, which may be an issue. */
function permissionsFor(notify: readonly NotifyTarget[]) {
  const comments = notify.flatMap((target) =>
    target.kind === 'github-comment' &&
    !target['token-file'] &&
    (target['token-env'] ?? JOB_TOKEN) === JOB_TOKEN
      ? target
      : [],
  );
  return {
    hasComments: comments.length > 0,
    commentsOnNumber: comments.some(({ number }) => number !== undefined),
  };
}
