// How often a sidecar's loop sleeps between two backups: `while :; do sleep "$until_two"; backup; sleep 61; done` does so twice.
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { containerOf } from '../../../project/sidecars/of-stacks.ts';
import { listStartedCalls } from '../../../project/sidecars/started-calls.ts';
import { enclosing } from '../../../support/shell/script.ts';

const UNDER_A_MINUTE = /^[0-5]?\d(?:\.\d+)?s?$/;

/** Counts those that each round has. Returns 1 if the project does not show its script. */
export function countLongSleeps(service: ServiceFacts, stack: StackFacts): number {
  const sleeps = listStartedCalls(containerOf(service, stack), true, { asRun: true }).filter(
    (call) =>
      call.words[0] === 'sleep' &&
      !UNDER_A_MINUTE.test(call.words[1] ?? '') &&
      enclosing(call, 'While', 'If', 'Case', 'AndOr')?.type === 'While',
  );
  const loops = Map.groupBy(sleeps, (call) => enclosing(call, 'While'));
  return Math.max(1, ...loops.values().map(({ length }) => length));
}
