// The words of the check that each command of a runbook succeeds. The error of a runbook that stopped quotes them too.
import { defineFindings, type Finding, type Sentence } from '../../../model/finding.ts';
import { formatSeconds } from '../../../support/clock.ts';
import { yamlLine } from '../../../support/yaml.ts';

export type CommandAt = {
  /** The name of the runbook; absent for a script that swarm-drill generated. */
  subject?: string;
  line: number;
  command: string;
};

export type FailedCommand = CommandAt & {
  exitCode: number;
  /** Whether the runbook went on. */
  continued: boolean;
  /** Where it failed, if that is in another script. */
  inside?: string;
  /** What failed, if the line does not show it. */
  innerCommand?: string;
  /** Its start, such as `docker volume rm`, if it removes what a new machine never had. */
  removes?: string;
};

const where = ({ subject, line, command }: CommandAt): string =>
  `${subject === undefined ? '' : `${subject}, line ${line}: `}\`${command}\``;

function exited(failed: FailedCommand, reason: string | undefined): string {
  const { exitCode, continued, inside, innerCommand, removes } = failed;
  const place = innerCommand === undefined ? inside : `\`${innerCommand}\``;
  return [
    `${where(failed)} exited with code ${exitCode}`,
    place ? ` (${place})` : '',
    reason === undefined ? '' : `: ${reason}`,
    continued ? '. The runbook continued after this error' : '',
    removes
      ? `. On a new machine, there is nothing to remove or stop. To ignore this error, add \`${yamlLine({ 'may-fail': [removes] })}\` to \`runbook\``
      : '',
  ].join('');
}

/** @param advice whole sentences */
const ofLab = (failed: FailedCommand, reason: string, advice: string): Sentence => ({
  text: exited(failed, reason.replace(/\.$/, '')),
  advice,
});

const SERVE_BACKUP =
  'If the command downloads the backup, tell the lab to serve your backup at that address: add a line under `restore` in the drill file. For example, `backup@nas:/volume1/nightly: { files: /srv/backups }` serves the directory /srv/backups of your backup as backup@nas:/volume1/nightly.';
const IGNORE =
  'If the restore works without the command, add the command to the list `runbook.may-fail` in the drill file.';

/** Something was not ready yet, such as a database server that was still starting. */
export const WORKS_AGAIN =
  'the drill ran the runbook a second time, and then no line failed, so the runbook probably has to wait for something before this line';

export const found = defineFindings({
  'runbook-command-failed': (failed: FailedCommand & { error?: string | undefined }) =>
    exited(failed, failed.error),
  'runbook-waits-for-input': (at: CommandAt) =>
    `${where(at)} waits for input: add the answer to the list \`runbook.answers\` in the drill file`,
  'runbook-hangs': (at: CommandAt & { stoppedAfterSeconds: number }) =>
    `${where(at)} did not end: it made no more progress, so the runbook was stopped after ${formatSeconds(at.stoppedAfterSeconds)}`,
  'runbook-works-on-second-run': () => WORKS_AGAIN,

  'runbook-needs-image': (failed: FailedCommand & { image: string }) =>
    ofLab(
      failed,
      `the lab does not have the image ${failed.image}`,
      'Add the image to the list `runbook.pulls` in the drill file.',
    ),
  'runbook-needs-network': (failed: FailedCommand & { host?: string | undefined }) =>
    ofLab(
      failed,
      `the lab is isolated from your network, so it cannot reach ${failed.host ?? 'other hosts'}`,
      `${SERVE_BACKUP} ${IGNORE}`,
    ),
  'runbook-needs-program': (failed: FailedCommand & { program: string }) =>
    ofLab(
      failed,
      `the lab does not have the program ${failed.program}`,
      'If the name of the program is spelled correctly, add its Debian package to the list `runbook.packages` in the drill file.',
    ),
  'runbook-needs-docker-daemon': (failed: FailedCommand) =>
    ofLab(
      failed,
      'no Docker daemon is reachable at that address in the lab',
      `Check which Docker daemon the command connects to. ${IGNORE}`,
    ),
  'runbook-changes-host': (failed: FailedCommand) =>
    ofLab(failed, 'the lab does not allow changes to the host, such as its kernel or systemd', IGNORE),
  'runbook-out-of-resources': (failed: FailedCommand) =>
    ofLab(
      failed,
      'the host of the lab is out of disk space, memory or another resource',
      'Check this machine with `swarm-drill doctor`, and free up what it lacks.',
    ),
  'runbook-command-killed': (failed: FailedCommand) =>
    ofLab(
      failed,
      'the command was interrupted or killed',
      'If nobody interrupted the drill, check whether this machine ran out of memory.',
    ),
});

export const nameCheck = (runbook: string): string => `${runbook}: every command succeeds`;

export const DOES_NOT_PROVE = 'that its lines restore the right data: the expectations check that';

export const withRemarks = (fault: Finding, remarks: readonly Finding[]): Finding => ({
  ...fault,
  text: [fault, ...remarks].map(({ text }) => text).join('; '),
});

export const describeFailures = (faults: readonly Finding[]): string =>
  `${faults.length} commands failed; the first one: ${faults[0]?.text}`;

/** What reports show beside a line. */
export const NOTES = {
  ended: 'the runbook ended here',
  asks: 'it waits for input',
  hangs: 'it did not end',
} as const;
