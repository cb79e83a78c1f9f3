// Test files that need no engine, but start a server or many processes. They leave `npm test`, and CI runs them for each change as the project `slow`.
export const SLOW: readonly string[] = [
  'cli/clean-runs',
  'cli/old-secrets',
  'cli/restore-forecast',
  'cli/swarm-bundle',
  'cli/verify',
  'programs/application/rows',
  'programs/database-integrity',
  'programs/discovery/projects',
  'programs/ledger-branch',
  'programs/lint',
  'programs/runbook/unchanged',
  'programs/store/file-age',
  'programs/store/manifests',
];
