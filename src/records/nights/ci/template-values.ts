// What the templates of `ci init` say about a project's drills: schedules, programs, secrets and permissions.
import type { NotifyTarget } from '../notify/config.ts';
import { secretsOf } from './job-needs.ts';
import { type JobPlan, NIGHTLY, WEEKLY } from './job-plan.ts';
import type { CiKind } from './kinds.ts';
import { escapeScript } from './quoting.ts';

/** The value for each `@NAME@`. */
export type Places = Readonly<Record<string, string>>;
/** For each mark of a line: the places of each of its copies. */
export type Lines = Readonly<Record<string, readonly Places[]>>;

export const once = (isNeeded: boolean, places: Places = {}): readonly Places[] => (isNeeded ? [places] : []);

export function placesFor({ schedules, schedulesSmoke }: JobPlan): Places {
  const tags = schedules.map(({ tag }) => tag);
  const ofRun = `\${{ inputs.tag || (github.event.schedule == '${WEEKLY.cron}' && 'weekly' || 'nightly') }}`;
  const [only = ''] = tags;
  return {
    AND_SMOKE: schedulesSmoke ? ' --tag smoke' : '',
    GITHUB_TAGS: `${tags.length > 1 ? ofRun : only}${schedulesSmoke ? ' smoke' : ''}`,
    JENKINS_DAYS: schedules.includes(NIGHTLY) ? '*' : '0',
  };
}

export function linesFor(kind: CiKind, { schedules, needs, smoke, notify }: JobPlan): Lines {
  const files = secretsOf(kind, needs);
  const secrets = new Set([...files.map(({ name }) => name), ...needs.variables, ...variablesOf(notify)]);
  const install = (packages: readonly string[] = []): readonly Places[] =>
    once(packages.length > 0, { PACKAGES: packages.join(' ') });
  return {
    EACH_SCHEDULE: schedules.map(({ tag, cron }) => ({ TAG: tag, CRON: cron })),
    TWO_SCHEDULES: once(schedules.length > 1),
    SMOKE: once(smoke !== undefined),
    PACKAGES: install(needs.packages),
    SMOKE_PACKAGES: install(smoke?.needs.packages),
    FILES: once(files.length > 0),
    EACH_FILE: files.map(({ name, path }) => ({ NAME: name, PATH: escapeScript(kind, path) })),
    // The action of GitHub knows where the files of SSH belong.
    PROJECT_FILES: once(needs.secrets.length > 0),
    EACH_PROJECT_FILE: needs.secrets.map(({ name, path, isText }) => ({
      NAME: name,
      PATH: path,
      ENDING: isText ? '' : ' no-newline',
    })),
    SECRETS: once(secrets.size > 0),
    EACH_SECRET: [...secrets].map((name) => ({ NAME: name })),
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
function permissionsFor(notify: readonly NotifyTarget[]): Lines {
  const comments = notify.flatMap((target) =>
    target.kind === 'github-comment' &&
    !target['token-file'] &&
    (target['token-env'] ?? JOB_TOKEN) === JOB_TOKEN
      ? target
      : [],
  );
  const hasNumber = comments.some(({ number }) => number !== undefined);
  const issues = once(hasNumber, { SCOPE: 'issues' });
  const pullRequests = { SCOPE: 'pull-requests' };
  return {
    EACH_SMOKE_PERMISSION: once(comments.length > 0, pullRequests),
    EACH_NIGHT_PERMISSION: [...issues, ...once(hasNumber, pullRequests)],
  };
}
