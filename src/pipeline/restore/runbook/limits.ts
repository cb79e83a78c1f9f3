// Errors of a runbook that are due to the lab: on the new manager, the same line may succeed.
import type { Finding } from '../../../model/finding.ts';
import { isOfMachine } from '../../../support/program/machine-failure.ts';
import { type FailedCommand, found } from './wording.ts';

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

/** Returns the finding about the command that ran into the limit. */
export type Limit = (failed: FailedCommand) => Finding;

/**
 * Returns why the error says nothing about the runbook; undefined if it does.
 * @param said what the command has printed
 * @param isInContainer whether it is about a container that the runbook has started: that is the same in production
 */
export function limitOfLab(exitCode: number, said = '', isInContainer = false): Limit | undefined {
  const { image, other = image } = IMAGE.exec(said)?.groups ?? {};
  if (other !== undefined) return (failed) => found('runbook-needs-image', { ...failed, image: other });
  for (const pattern of NETWORK) {
    const match = pattern.exec(said);
    if (match) return (failed) => found('runbook-needs-network', { ...failed, host: match.groups?.['host'] });
  }
  const { program } = (exitCode === 127 && !isInContainer && PROGRAM.exec(said)?.groups) || {};
  if (program !== undefined) return (failed) => found('runbook-needs-program', { ...failed, program });
  if (ENGINE.test(said)) return (failed) => found('runbook-needs-docker-daemon', failed);
  if (KERNEL.test(said) && !isInContainer) return (failed) => found('runbook-changes-host', failed);
  if (isOfMachine(said)) return (failed) => found('runbook-out-of-resources', failed);
  return KILLED.includes(exitCode) ? (failed) => found('runbook-command-killed', failed) : undefined;
}
