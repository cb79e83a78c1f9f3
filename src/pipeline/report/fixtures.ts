// Whose data a drill has restored. A time with fixtures says little about production, so every page marks it.
import type { Report } from './schema.ts';

/** A drill in TypeScript may also restore a backup that is older than the drill. */
export const usesFixtures = ({ stored, job, artifacts, startedAt }: Report): boolean =>
  !stored && (job !== undefined || artifacts.every(({ createdAt }) => createdAt >= startedAt));
