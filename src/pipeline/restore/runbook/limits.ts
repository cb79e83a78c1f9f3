// Errors of a runbook that are due to the lab: on the new manager, the same line may succeed.
import { isOfMachine } from '../../../support/program/machine-failure.ts';

const HOST = String.raw`["']?(?:https?://)?(?<host>[\w-]+(?:\.[\w-]+)*\.[a-z]{2,})\b`;
const NETWORK = [
  new RegExp(String.raw`could not resolve host(?:name)?:? ${HOST}`, 'i'),
  new RegExp(String.raw`(?:lookup|resolve|unable to resolve host address|Could not resolve) ${HOST}`, 'i'),
  new RegExp(
    String.raw`${HOST}['"]?: (?:Temporary failure in name|Name or service not known|no address)`,
    'i',
  ),
  new RegExp(`could not connect to the endpoint URL: ${HOST}`, 'i'),
  /could not resolve hostname (?<host>[\w-]+)/i,
  /network is unreachable/i,
];
const IMAGE = /Unable to find image '(?<image>[^']+)' locally|No such image: (?<other>\S+)/;
/** Not a path: a script that is missing is a mistake. */
const PROGRAM = /(?:^|[\s:])(?<program>[\w.-]+): (?:command )?not found\s*$/m;
const ENGINE = /cannot connect to the docker daemon|error during connect/i;
const KERNEL =
  /read-only file system|operation not permitted|not been booted with systemd|\bbus connection\b/i;

/** With Ctrl-C, by the kernel when memory ran out, by its engine. */
const KILLED = [130, 137, 143];

export interface Limit {
  /** Follows the failed command in a sentence. */
  readonly reason: string;
  /** Whole sentences. */
  readonly advice: string;
}

const SERVE_BACKUP =
  'If the command downloads the backup, tell the lab to serve your backup at that address: add a line under `restore` in the drill file. For example, `backup@nas:/volume1/nightly: { files: /srv/backups }` serves the directory /srv/backups of your backup as backup@nas:/volume1/nightly.';
const IGNORE =
  'If the restore works without the command, add the command to the list `runbook.may-fail` in the drill file.';

/**
 * Returns why the error says nothing about the runbook; undefined if it does.
 * @param said what the command has printed
 * @param isInContainer whether it is about a container that the runbook has started: that is the same in production
 */
export function limitOfLab(exitCode: number, said = '', isInContainer = false): Limit | undefined {
  const { image, other = image } = IMAGE.exec(said)?.groups ?? {};
  if (other !== undefined)
    return {
      reason: `the lab does not have the image ${other}`,
      advice: 'Add the image to the list `runbook.pulls` in the drill file.',
    };
  for (const pattern of NETWORK) {
    const found = pattern.exec(said);
    const host = found?.groups?.['host'] ?? 'other hosts';
    if (found)
      return {
        reason: `the lab is isolated from your network, so it cannot reach ${host}`,
        advice: `${SERVE_BACKUP} ${IGNORE}`,
      };
  }
  const { program } = (exitCode === 127 && !isInContainer && PROGRAM.exec(said)?.groups) || {};
  if (program !== undefined)
    return {
      reason: `the lab does not have the program ${program}`,
      advice:
        'If the name of the program is spelled correctly, add its Debian package to the list `runbook.packages` in the drill file.',
    };
  if (ENGINE.test(said))
    return {
      reason: 'no Docker daemon is reachable at that address in the lab',
      advice: `Check which Docker daemon the command connects to. ${IGNORE}`,
    };
  if (KERNEL.test(said) && !isInContainer)
    return {
      reason: 'the lab does not allow changes to the host, such as its kernel or systemd',
      advice: IGNORE,
    };
  if (isOfMachine(said))
    return {
      reason: 'the host of the lab is out of disk space, memory or another resource',
      advice: 'Check this machine with `swarm-drill doctor`, and free up what it lacks.',
    };
  return KILLED.includes(exitCode)
    ? {
        reason: 'the command was interrupted or killed',
        advice: 'If nobody interrupted the drill, check whether this machine ran out of memory.',
      }
    : undefined;
}
