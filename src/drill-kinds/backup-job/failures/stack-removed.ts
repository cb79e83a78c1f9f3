// Somebody types `docker stack rm` or `docker compose down`. Named volumes stay, and anonymous ones are lost.
import type { Failure } from './failure.ts';

export const stackRemoved = (anonymous: readonly string[]): Failure => ({
  disaster: (app) => app.removeStacks(),
  // `restore` deploys the stacks again, even if the list of targets is empty.
  recover: (app) => app.restore(anonymous),
});
