// Errors of a runbook that are due to the lab: on the new manager, the same line may succeed.
import type { Finding } from '../../../model/finding.ts';
import { isOfMachine } from '../../../support/program/machine-failure.ts';
import { findLackingImage, findLackingProgram, findUnreached } from '../../scripts/lacking.ts';
import { type FailedCommand, found } from './wording.ts';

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
  const image = findLackingImage(said);
  if (image !== undefined) return (failed) => found('runbook-needs-image', { ...failed, image });
  const unreached = findUnreached(said);
  if (unreached) return (failed) => found('runbook-needs-network', { ...failed, ...unreached });
  const program = isInContainer ? undefined : findLackingProgram(exitCode, said);
  if (program !== undefined) return (failed) => found('runbook-needs-program', { ...failed, program });
  if (ENGINE.test(said)) return (failed) => found('runbook-needs-docker-daemon', failed);
  if (KERNEL.test(said) && !isInContainer) return (failed) => found('runbook-changes-host', failed);
  if (isOfMachine(said)) return (failed) => found('runbook-out-of-resources', failed);
  return KILLED.includes(exitCode) ? (failed) => found('runbook-command-killed', failed) : undefined;
}
