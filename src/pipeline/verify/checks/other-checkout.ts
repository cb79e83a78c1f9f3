// Drills record a directory of the project under the path that it had where they ran. A real restore runs in another checkout.
import type { StackFacts } from '../../../project/compose/facts.ts';
import { ownWordsOf } from '../../../project/compose/own-words.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import type { Remembered } from '../trends/remembered.ts';

/** Returns the history of each target, under the name that the target has here. */
export function underTargetNames(
  history: Remembered,
  stored: readonly StoredTarget[],
  stacks: readonly StackFacts[],
): Remembered {
  const shortestFirst = Object.keys(history).sort((a, b) => a.length - b.length);
  return Object.fromEntries(
    stored.map(({ target: { name } }) => {
      const written = ownWordsOf(stacks)(name);
      const elsewhere = shortestFirst.find(
        (path) => written.startsWith('./') && path.slice(1).endsWith(written.slice(1)),
      );
      return [name, history[name] ?? history[elsewhere ?? ''] ?? []];
    }),
  );
}
