// What `swarm-drill ci init` writes for each CI system or scheduler, and what a person has to do then.
import { ALLOW_ENGINE } from '../../../lab/consent.ts';
import { isStartedByPath, FILES, programFrom } from '../../../support/project.ts';

export const CI_KINDS = ['github', 'gitlab', 'jenkins', 'systemd', 'cron'] as const;
export type CiKind = (typeof CI_KINDS)[number];

export interface Schedule {
  /** Names the schedule, too. */
  readonly tag: 'nightly' | 'weekly';
  readonly cron: string;
}

interface CiTemplates {
  /** Name of the template, and where it is written: relative to the repository's root if `inCheckout`, else to the project. */
  readonly files: Readonly<Record<string, string>>;
  /** What shows that a project uses this kind, relative to the repository's root. */
  readonly sign?: string;
  /** Its jobs have only a checkout of the project. */
  readonly inCheckout?: true;
  /** What to do next, one step per entry. */
  readonly next: (schedules: readonly Schedule[]) => readonly string[];
  /** The same for a check of pull requests alone. Undefined if it has no pull requests. */
  readonly nextForPullRequests?: readonly string[];
}

const SIGNING = '`swarm-drill keys init` creates a signing key. Without a key, runs are unsigned.';
/** `history` and `accept` need the same option. */
const REPORTS =
  'See the results of the scheduled runs: `swarm-drill status --reports /var/lib/swarm-drill/reports`';
const NOTIFY =
  'Set up notifications under `notify:` in the settings file evidence.yml, and test them with `swarm-drill notify test`.';
/** @param owner who has to be able to read them */
const secretsFile = (owner: string): string =>
  `If a notification reads a URL or token from an environment variable (\`url-env\`, \`token-env\`), write those variables to /etc/swarm-drill/notify.env (owner ${owner}, mode 600), one NAME=value per line.`;
/** @param where sets variables for the job */
const allowEngine = (where: string): string =>
  `If the job's Docker engine has other containers and is not production's, set ${ALLOW_ENGINE} ${where} to the engine's id: docker info --format '{{.ID}}'`;
const INSTALL = isStartedByPath ? `${programFrom(FILES)} doctor` : 'npm ci --allow-git=root';

export const CI: Readonly<Record<CiKind, CiTemplates>> = {
  github: {
    files: { 'github.yml': '.github/workflows/swarm-drill.yml' },
    sign: '.github',
    inCheckout: true,
    nextForPullRequests: [
      'Commit the workflow. To block a merge, make the job `smoke` a required status check.',
    ],
    next: () => [
      'Commit the workflow and evidence.yml. Scheduled jobs start once the workflow is on the default branch.',
      `Store the private signing key as the secret SWARM_DRILL_SIGNING_KEY. ${SIGNING}`,
      'Protect the branch swarm-drill-ledger against force pushes and deletion as soon as it exists. It holds the ledger (the list of all runs).',
      `${NOTIFY} Then run \`swarm-drill ci init github --force\`, so that the workflow passes on their secrets and has the permissions that they need.`,
    ],
  },
  gitlab: {
    files: { 'gitlab.yml': '.gitlab/swarm-drill.yml' },
    sign: '.gitlab-ci.yml',
    inCheckout: true,
    nextForPullRequests: [
      'Add `include: [{ local: .gitlab/swarm-drill.yml }]` to .gitlab-ci.yml, and commit both files.',
    ],
    next: (schedules) => [
      'Add `include: [{ local: .gitlab/swarm-drill.yml }]` to .gitlab-ci.yml. Commit these two files and evidence.yml.',
      ...schedules.map(
        ({ tag, cron }) =>
          `Create a pipeline schedule at \`${cron}\` with the variable SWARM_DRILL_TAG=${tag}.`,
      ),
      `Store the private signing key as the protected variable SWARM_DRILL_SIGNING_KEY_FILE of type File. ${SIGNING}`,
      'Store a project access token with write_repository as the protected, masked variable SWARM_DRILL_LEDGER_TOKEN.',
      'Protect the branch swarm-drill-ledger against force pushes and deletion as soon as it exists. It holds the ledger (the list of all runs).',
      NOTIFY,
    ],
  },
  jenkins: {
    files: { Jenkinsfile: 'Jenkinsfile.swarm-drill' },
    sign: 'Jenkinsfile',
    inCheckout: true,
    nextForPullRequests: [
      'Commit the file. Create a multibranch pipeline with the script path Jenkinsfile.swarm-drill that discovers only pull requests.',
      'Set up a Jenkins agent with the label swarm-drill-smoke and the writable directory /var/cache/swarm-drill, on a disposable machine.',
      allowEngine('on the agent'),
    ],
    next: () => [
      'Create a pipeline job from this repository, with the script path Jenkinsfile.swarm-drill. After you have finished the steps below, run the job once to activate its schedule.',
      'Set up a Jenkins agent with the label swarm-drill, on a disposable machine that is used only for drills. The agent needs two writable directories that persist between builds: /var/lib/swarm-drill and /var/cache/swarm-drill.',
      allowEngine('on the agent'),
      'For pull requests, add a multibranch pipeline that uses the same script path and discovers only pull requests. Also add an agent with the label swarm-drill-smoke and the writable directory /var/cache/swarm-drill.',
      `Store the private signing key as the secret file swarm-drill-signing-key. ${SIGNING}`,
      NOTIFY,
    ],
  },
  systemd: {
    files: {
      'swarm-drill@.service': 'ci/systemd/swarm-drill@.service',
      'swarm-drill-nightly.timer': 'ci/systemd/swarm-drill-nightly.timer',
      'swarm-drill-weekly.timer': 'ci/systemd/swarm-drill-weekly.timer',
      'signing-key.conf': 'ci/systemd/swarm-drill@.service.d/signing-key.conf',
      'embedded-lab.conf': 'ci/systemd/embedded-lab.conf',
    },
    next: (schedules) => [
      'Create the account: useradd --system --home-dir /var/lib/swarm-drill --groups docker swarm-drill',
      `Install the dependencies as root once, since the service can’t write there: ${INSTALL}`,
      'Copy the private signing key to /etc/swarm-drill/signing-key.pem (owner root, mode 600), or remove swarm-drill@.service.d. ' +
        SIGNING,
      allowEngine('in /etc/swarm-drill/notify.env'),
      'Copy the units: cp -r ci/systemd/swarm-drill* /etc/systemd/system/',
      'Without Docker: install -D -m 644 -t /etc/systemd/system/swarm-drill@.service.d/ ci/systemd/embedded-lab.conf',
      `Start the timers: systemctl daemon-reload && systemctl enable --now ${schedules.map(({ tag }) => `swarm-drill-${tag}.timer`).join(' ')}`,
      ...schedules
        .slice(0, 1)
        .map(
          ({ tag }) =>
            `Start a ${tag} run now: systemctl start --wait swarm-drill@${tag}; see its log with journalctl -u swarm-drill@${tag}`,
        ),
      REPORTS,
      NOTIFY,
      secretsFile('root'),
    ],
  },
  cron: {
    files: {
      'swarm-drill.crontab': 'ci/cron/swarm-drill.crontab',
      'swarm-drill-night.sh': 'ci/cron/swarm-drill-night.sh',
    },
    next: () => [
      'Create an account that may use Docker: useradd --system --home-dir /var/lib/swarm-drill --groups docker swarm-drill',
      'Create the directories /var/lib/swarm-drill and /var/cache/swarm-drill, owned by the user swarm-drill.',
      `Copy the private signing key to /etc/swarm-drill/signing-key.pem (owner swarm-drill, mode 600). ${SIGNING}`,
      allowEngine('in /etc/swarm-drill/notify.env'),
      'Install the crontab: crontab -u swarm-drill ci/cron/swarm-drill.crontab (if Docker is not installed, use -u root: swarm-drill then starts its own Docker engine, which needs root)',
      REPORTS,
      NOTIFY,
      secretsFile('swarm-drill'),
    ],
  },
};
