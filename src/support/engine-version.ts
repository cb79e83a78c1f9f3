// The Docker versions that users may ask for as the engine of lab nodes, and which of them are tested.

/** The engine versions that swarm-drill is tested with, oldest first. */
export const ENGINE_VERSIONS = ['20.10', '26.1', '28.5'] as const;
export type TestedVersion = (typeof ENGINE_VERSIONS)[number];
/** An engine version for nodes, e.g. `29`, `28.5` or `29.1.3`. swarm-drill is tested with 20.10, 26.1 and 28.5. */
export type EngineVersion = `${number}` | `${number}.${number}.${number}`;

export const EXPECTED_VERSION = 'a Docker version like 29, 28.5 or 29.1.3';

export const isEngineVersion = (value: unknown): value is EngineVersion =>
  typeof value === 'string' && /^[1-9]\d(\.\d{1,2}){0,2}$/.test(value);

export const isTested = (version: EngineVersion): version is TestedVersion =>
  ENGINE_VERSIONS.some((one) => one === version);

export const describeUntested = (version: string): string =>
  `swarm-drill has not been tested with Docker ${version} in its lab nodes`;

/** @param actual as the engine reports it, e.g. `26.1.5+dfsg1`, which matches 26, 26.1 and 26.1.5 */
export const matchesVersion = (actual: string, expected: EngineVersion): boolean =>
  actual.startsWith(expected) && !/\d/.test(actual.charAt(expected.length));
