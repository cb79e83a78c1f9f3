// Runs the health check of a container now. Docker's own result may be a whole interval old, or still to come.
import type { ContainerInspection } from '../../../../lab/engine/api.ts';
import { outputOf } from '../../../../lab/engine/process.ts';
import { orTimedOut } from '../../../../support/abort.ts';
import { seconds } from '../../../../support/clock.ts';
import { DrillError } from '../../../../support/errors.ts';
import { lastLine } from '../../../../support/program/command-reason.ts';
import { scaled } from '../../../../support/timeout-scale.ts';
import type { Container } from '../../../deploy/lives.ts';

export interface Health {
  readonly passes: boolean;
  /** The last line that a failing check has printed. */
  readonly output?: string | undefined;
}

/** Docker's default, in nanoseconds. */
const TIMEOUT = 30e9;

function commandOf({ Config }: ContainerInspection): readonly string[] | undefined {
  const [form, ...words] = Config.Healthcheck?.Test ?? [];
  const { Shell } = Config as { readonly Shell?: readonly string[] };
  if (form === 'CMD-SHELL') return [...(Shell ?? ['/bin/sh', '-c']), ...words];
  return form === 'CMD' ? words : undefined;
}

/** Returns undefined for a container without a health check. @throws DrillError if the lab fails */
export async function runHealthcheck({ node, inspection }: Container): Promise<Health | undefined> {
  // The engine passes the same arguments at each interval, so this shows no password that was hidden.
  const argv = commandOf(inspection);
  if (!argv) return undefined;
  const limit = scaled(seconds((inspection.Config.Healthcheck?.Timeout || TIMEOUT) / 1e9));
  const timedOut = new Error('timeout');
  try {
    const running = await node.engine.containers.startProcess(inspection.Id, argv);
    const { exitCode, stdout, stderr } = await orTimedOut(limit, () => outputOf(running), timedOut).finally(
      () => running.io.destroy(),
    );
    return exitCode === 0 ? { passes: true } : { passes: false, output: lastLine(`${stdout}\n${stderr}`) };
  } catch (error) {
    // The container may have just ended, or lack the program.
    if (error === timedOut || (error instanceof DrillError && error.blame !== 'lab'))
      return { passes: false };
    throw error;
  }
}
