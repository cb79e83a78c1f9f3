// Removes what drills could not clean up because their engine was unreachable. The next run would do that
// too, but it may be far off.
import { connect, unreachableReason } from '../lab/engine/connect.ts';
import { RUN_LABEL } from '../lab/labels.ts';
import type { LabFacts } from '../lab/lab.ts';
import { removeLabelled } from '../lab/sweep.ts';
import { type Seconds, seconds } from '../support/clock.ts';
import { reasonOf } from '../support/errors.ts';
import { waitUntil } from '../support/poll.ts';
import { asReachedHere } from '../support/project.ts';

/** An engine that restarts answers again after some seconds. */
const RESTART = seconds(30);

/** @param run its id @param limit how long to wait for an engine that does not answer. Default 30 s */
export async function removeLeftovers(
  labs: readonly LabFacts[],
  run: string,
  print: (text: string) => void,
  limit: Seconds = RESTART,
): Promise<void> {
  for (const { kind, host, address = host } of labs) {
    // An embedded lab is removed as a whole.
    if (kind === 'embedded') continue;
    const engine = connect(host);
    const answers = async () => {
      const reason = await unreachableReason(engine);
      return reason === undefined ? { done: true } : { notYet: reason };
    };
    const failures = await waitUntil('the engine', answers, { limit }).then(
      () => removeLabelled(engine, `${RUN_LABEL}=${run}`),
      (error: unknown) => [reasonOf(error)],
    );
    if (failures.length === 0) continue;
    const clean = asReachedHere(`\`swarm-drill clean --engine ${address}\``);
    print(`the engine at ${address} still has containers or disks of this run (${failures.join('; ')})`);
    print(`the next run removes them; to remove them now, run ${clean}`);
  }
}
