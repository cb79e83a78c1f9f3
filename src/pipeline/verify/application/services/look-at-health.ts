// Whether the healthcheck of a running container passes. Swarm replaces an unhealthy task, but Compose leaves such a container running.
import { isAhead } from '../../../../drill/rto.ts';
import { monotonic, seconds } from '../../../../support/clock.ts';
import { type Answer, waitUntil } from '../../../../support/poll.ts';
import { errorLine } from '../../../../support/program/command-reason.ts';
import { scaled } from '../../../../support/timeout-scale.ts';
import { readLastError } from '../../../deploy/lives.ts';
import { asWallTime } from '../application.ts';
import { type Health, runHealthcheck } from './healthcheck.ts';
import { type Looking, type SeenService, TO_SETTLE } from './look-at-service.ts';
import { probesOf } from './probes.ts';
import { type Seen, troubleOf } from './seen.ts';
import { found } from './wording.ts';

/** A healthcheck may be expensive, and competes with the start that it waits for. */
const BETWEEN_PROBES = seconds(2);

/** Returns undefined for a service without a healthcheck, and for a container that ends meanwhile. */
export async function lookAtHealth(
  { seen: [{ service, ...named }], container }: SeenService,
  looking: Looking,
): Promise<Seen | undefined> {
  if (!container?.inspection.State.Health || !probesOf(service, looking).needsHealth) return undefined;
  const { startedAt, before, deadlines } = looking;
  const seen = { key: `${named.key}:health`, thing: `${named.thing}:health`, service };
  const settledAt = startedAt + scaled(TO_SETTLE[before(seen.key)]);
  let probedAt = -Infinity;
  let health: Health | undefined;
  const look = async (): Promise<Answer<Seen | undefined>> => {
    const { State } = await container.node.engine.containers.inspect(container.inspection.Id);
    if (!State.Running) return { done: undefined };
    const isStarting = State.Health?.Status === 'starting' && isAhead(deadlines.of(seen.key));
    const isOver = monotonic() >= settledAt && !isStarting;
    // Docker's status may be a whole interval old.
    const last = State.Health?.Log?.at(-1);
    if (last?.ExitCode === 0 && Date.parse(last.Start) >= asWallTime(startedAt))
      return { done: { ...seen, trouble: undefined } };
    if (isOver || monotonic() - probedAt >= BETWEEN_PROBES) {
      health = await runHealthcheck(container);
      if (health?.passes) return { done: { ...seen, trouble: undefined } };
      probedAt = monotonic();
    }
    if (!isOver) return { notYet: 'its healthcheck has not passed yet' };
    const error = errorLine(last?.Output ?? '') ?? (await readLastError(container));
    const trouble = troubleOf(
      (evidence) => found('service-unhealthy', { subject: named.thing, error, ...evidence }),
      health?.output,
    );
    return { done: { ...seen, trouble } };
  };
  // This limit runs out only if the engine does not answer.
  const longest = Math.max(settledAt, deadlines.of(seen.key)?.at ?? 0) - monotonic();
  return waitUntil(service.name, look, { limit: seconds(Math.max(longest, 0) + 120) });
}
