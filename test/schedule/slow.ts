// Tests of commands that start a server or many processes, or leave the main paths. They leave `npm test`, and CI runs them for each change as the project `slow`.
export const SLOW: readonly string[] = [
  'cli/clean-runs',
  'cli/old-secrets',
  'cli/restore-forecast',
  'cli/swarm-bundle',
  'cli/verify',
];
