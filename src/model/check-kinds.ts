// The kinds of checks. Code tells checks apart by kind and subject: the name is for people, and may be reworded.

/**
 * The kinds that compare with a drill's own baseline or vault, each with the files and folders of `src/` that have its rule. After a change
 * to them, `npm run controls` has to test it again. Checks of a stored backup are in `pipeline/verify/checks/table.ts`.
 */
export const CHECK_RULES = {
  'rows-match': ['pipeline/verify/baseline/stack/stack-database.ts', 'databases/common/contents.ts'],
  'schema-matches': [
    'pipeline/verify/baseline/stack/stack-database.ts',
    'databases/postgres/compare/plain-names.ts',
    'databases/common/contents.ts',
  ],
  'grants-match': [
    'pipeline/verify/baseline/stack/passwords.ts',
    'pipeline/verify/baseline/stack/stack-database.ts',
    'databases/postgres/compare/plain-names.ts',
    'databases/common/contents.ts',
  ],
  'files-match': ['pipeline/verify/baseline/files/'],
  'vault-isolated': ['pipeline/verify/baseline/vault/isolation.ts'],
} as const;

/** The kinds that reports and released ledgers refer to. A new row of the table needs no entry here. */
export type CheckKind =
  | keyof typeof CHECK_RULES
  | 'baseline-rows'
  | 'baseline-files'
  | 'backup-recent'
  | 'files-arrived'
  | 'dump-loaded'
  | 'dump-without-warning'
  | 'tool-restored'
  | 'expectation'
  | 'own-tests'
  | 'something-expected'
  | 'part-arrived'
  | 'whole-in-time'
  | 'database-has-rows'
  | 'database-intact'
  | 'no-new-database'
  | 'store-has-data'
  | 'tar-in-place'
  | 'file-access'
  | 'places-have-data'
  | 'links-lead-to-data'
  | 'backup-all-used'
  | 'replicas-have-data'
  | 'places-have-entries'
  | 'files-survive'
  | 'needs-data'
  | 'services-asked'
  | 'has-all'
  | 'matches-production'
  | 'runbook-works'
  | 'swarm-of-file'
  | 'files-whole'
  | 'rows-find-files'
  | 'folders-in-use'
  | 'services-run'
  | 'application-answers';
