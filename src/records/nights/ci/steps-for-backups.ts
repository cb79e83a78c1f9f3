// What a person has to do after `ci init` so that the jobs can read the backups of the drills, and send notifications.
import { type JobNeeds, type SecretFile, secretsOf } from './job-needs.ts';
import type { CiJob } from './job-plan.ts';
import type { CiKind } from './kinds.ts';
import { variablesOf } from './template-values.ts';

type WithCheckout = Exclude<CiKind, 'systemd' | 'cron'>;

/** @returns a step each; none if the drills need nothing */
export function stepsForBackups(kind: CiKind, { needs, notify }: CiJob): string[] {
  // Only the workflow of GitHub has to name them.
  const ofNotifications = kind === 'github' ? variablesOf(notify) : [];
  const fetching =
    'At least one drill file has a shell command in the field `from.fetch`, which downloads or unpacks the backup. Install the programs that this shell command calls on the machine that runs the jobs.';
  const steps = kind === 'systemd' || kind === 'cron' ? onThisMachine(needs) : withCheckout(kind, needs);
  return [
    ...steps,
    ...(needs.hasFetch ? [fetching] : []),
    ...ofNotifications.map(
      (name) => `Store ${name}, which a notification reads, as a GitHub Actions secret.`,
    ),
  ];
}

function onThisMachine({ packages, secrets, outside, directories, variables, usesSsh }: JobNeeds): string[] {
  const files = [...secrets.map(({ file }) => file), ...outside, ...directories];
  return [
    ...(packages.length > 0 ? [`Install the programs that read the backups: ${install(packages)}`] : []),
    ...(files.length > 0
      ? [`Give the user swarm-drill read access to these files: ${files.join(', ')}`]
      : []),
    ...(variables.length > 0
      ? [`Write the variables that the drills read to /etc/swarm-drill/notify.env: ${variables.join(', ')}`]
      : []),
    ...(usesSsh ? [OWN_KEY] : []),
  ];
}

function withCheckout(kind: WithCheckout, needs: JobNeeds): string[] {
  const { packages, outside, directories, variables, usesSsh } = needs;
  const onAgent = kind === 'jenkins';
  return [
    ...(needs.uncommitted.length > 0
      ? [
          `Add these untracked files to .gitignore: ${needs.uncommitted.join(', ')}. The drills read them, and the steps below treat them as secrets. If a file is not secret, commit it instead, and regenerate the CI jobs by repeating this command with --force.`,
        ]
      : []),
    ...secretsOf(kind, needs).map(STORE[kind]),
    ...(variables.length > 0 ? [`${VARIABLES[kind]}: ${variables.join(', ')}`] : []),
    ...(onAgent && packages.length > 0
      ? [`On the agent, install the programs that read the backups: ${install(packages)}`]
      : []),
    ...(onAgent && usesSsh ? [OWN_KEY] : []),
    ...(outside.length > 0
      ? [
          `The jobs have only a checkout of the project, but the drills read ${outside.join(', ')}: copy these files into the project, add the copies to .gitignore, ` +
            `update the paths in the drills, and run \`swarm-drill ci init ${kind} --force\` again.`,
        ]
      : []),
    ...(directories.length > 0
      ? [
          onAgent
            ? `Give the Jenkins agent read access to the backups: ${directories.join(', ')}`
            : `The backups in ${directories.join(', ')} are on this machine, where a hosted runner cannot read them. Set \`from:\` to a remote copy, or use a self-hosted runner.`,
        ]
      : []),
  ];
}

const install = (packages: readonly string[]): string => `apt-get install ${packages.join(' ')}`;

const OWN_KEY =
  'The backups are read over SSH: give the account that runs the jobs an SSH key and a known_hosts entry for the server.';

const STORE: Readonly<Record<WithCheckout, (secret: SecretFile) => string>> = {
  github: ({ name, file, path }) =>
    `Store ${file} as the GitHub Actions secret ${name}. The nightly job recreates the file ${path} from this secret.`,
  gitlab: ({ name, file, path }) =>
    `Store ${file} as the protected variable ${name} of the type File. The nightly job copies it to ${path}.`,
  jenkins: ({ name, file, path }) =>
    `Store ${file} as a Jenkins credential of the kind "Secret file", with the ID ${name}. The job recreates the file ${path} from this credential.`,
};

const VARIABLES: Readonly<Record<WithCheckout, string>> = {
  github:
    'For the scheduled runs, store the values that the drills need in these variables as GitHub Actions secrets',
  gitlab:
    'For the scheduled runs, store the values that the drills need in these variables as protected, masked variables',
  jenkins: 'Give the job the variables that the drills read, as credentials in `withCredentials`',
};
