// Who or what started a run: a CI system, by the variables that it sets, or the account of a person.
import { closeSync, openSync } from 'node:fs';
import { userInfo } from 'node:os';
import type { Trigger } from '../evidence/format/plan.ts';
import { withoutLogin } from './notify/secret.ts';

/** By the variable that only this system sets: its name, and the address of the job. */
const SYSTEMS: readonly (readonly [
  string,
  string,
  (environment: NodeJS.ProcessEnv) => string | undefined,
])[] = [
  [
    'GITHUB_ACTIONS',
    'GitHub Actions',
    ({ GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository, GITHUB_RUN_ID: run }) =>
      server && repository && run ? `${server}/${repository}/actions/runs/${run}` : undefined,
  ],
  ['GITLAB_CI', 'GitLab CI', ({ CI_JOB_URL: url }) => url],
  ['JENKINS_URL', 'Jenkins', ({ BUILD_URL: url }) => url],
  ['CI', 'CI', () => undefined],
];

export function detectTrigger(): Trigger {
  const { env, stdin } = process;
  for (const [variable, name, urlOf] of SYSTEMS)
    if (env[variable]) {
      const address = URL.parse(urlOf(env) ?? '');
      // A plan is published.
      return { kind: 'ci', name, url: address && withoutLogin(address).href };
    }
  // A person who watches has a terminal, and a systemd timer has none.
  if (env['INVOCATION_ID'] && env['JOURNAL_STREAM'] && !stdin.isTTY)
    return { kind: 'ci', name: 'systemd', url: null };
  return { kind: 'person', name: accountName(), url: null };
}

/** Returns whether a person sees what the run prints: nothing that cron, systemd or a CI system starts belongs to a terminal. */
export function isWatched(): boolean {
  if (detectTrigger().kind === 'ci') return false;
  try {
    closeSync(openSync('/dev/tty', 'r'));
    return true;
  } catch {
    return false;
  }
}

/** An account that only has a number has no name. */
function accountName(): string {
  try {
    return userInfo().username;
  } catch {
    return `user ${process.getuid?.() ?? 'unknown'}`;
  }
}
