// Somebody types `docker stack rm` or `docker compose down`. Named volumes stay, and anonymous ones are lost.
import type { Failure } from './failure.ts';

export const stackRemoved = (anonymous: readonly string[]): Failure => ({
  disaster: (app) => app.removeStacks(),
  // It deploys what is gone, also if there is nothing to restore.
  recover: (app) => app.restore(anonymous),
});
