// Tests of commands that start a server or many processes, or leave the main paths. They leave `npm test`, and CI runs them for each change as the project `slow`.
export const SLOW: readonly string[] = [
  'cli/clean-runs',
  'cli/docs',
  'cli/jobs',
  'cli/mistakes',
  'cli/old-secrets',
  'cli/out-of-git',
  'cli/restore-forecast',
  'cli/run-dump',
  'cli/start',
  'cli/swarm',
  'cli/swarm-bundle',
  'cli/typed-passwords',
  'cli/unhandled',
  'cli/usage',
  'cli/verify',
  'cli/vitest',
];
