// The kinds of checks. Code tells checks apart by kind and subject: the name is for people, and may be reworded.

/**
 * Each kind, with the files and folders of `src/` that have the rule by which it judges. When their code changes, evidence calls the
 * faults that this kind has found outdated, until `npm run controls` has tried it again.
 */
export const CHECK_RULES = {
  'backup-recent': ['own-backup/checks/checks.ts', 'store/age.ts'],
  'files-arrived': ['own-backup/checks/checks.ts', 'own-backup/restore/files.ts'],
  'dump-loaded': ['own-backup/checks/checks.ts'],
  'dump-without-warning': ['own-backup/checks/checks.ts'],
  'tool-restored': ['own-backup/checks/checks.ts', 'own-backup/restore/load/'],
  expectation: [
    'own-backup/checks/checks.ts',
    'own-backup/expect/ask.ts',
    'own-backup/expect/question.ts',
    'own-backup/expect/questions.ts',
    'own-backup/expect/http.ts',
  ],
  'something-expected': ['own-backup/checks/checks.ts'],
  'part-arrived': ['own-backup/checks/parts.ts', 'own-backup/restore/files.ts'],
  'whole-in-time': ['own-backup/checks/parts.ts'],
  'database-has-rows': ['own-backup/checks/copied-databases.ts'],
  'store-has-data': ['own-backup/checks/counted-stores.ts'],
  'tar-in-place': ['own-backup/checks/folder-of-tar.ts'],
  'file-access': ['own-backup/checks/file-access.ts'],
  'places-have-data': ['own-backup/checks/lacks-nothing.ts', 'own-backup/origins/came-back-empty.ts'],
  'links-lead-to-data': ['own-backup/checks/lacks-nothing.ts'],
  'backup-all-used': ['own-backup/checks/lacks-nothing.ts', 'own-backup/locate/unused.ts'],
  'replicas-have-data': ['own-backup/checks/lacks-nothing.ts'],
  'places-have-entries': ['own-backup/checks/every-place.ts', 'own-backup/origins/find-origins.ts'],
  'files-survive': ['own-backup/checks/files-survive.ts', 'own-backup/copies/'],
  'needs-data': ['own-backup/checks/without-data.ts'],
  'services-asked': ['own-backup/checks/without-data.ts'],
  'has-all': ['own-backup/checks/changes.ts', 'contents/compare.ts', 'contents/judge.ts', 'contents/gone.ts'],
  'runbook-works': ['own-backup/runbook/check.ts', 'own-backup/runbook/judge.ts'],
  'swarm-of-file': ['own-backup/restore/swarm/swarm-contents.ts'],
  'files-whole': [
    'own-backup/application/findings.ts',
    'own-backup/application/judge-files.ts',
    'own-backup/application/formats/',
  ],
  'rows-find-files': ['own-backup/application/findings.ts', 'own-backup/application/rows/'],
  'folders-in-use': ['own-backup/application/findings.ts', 'own-backup/application/folders-in-use.ts'],
  'services-run': ['own-backup/application/findings.ts', 'own-backup/application/services/'],
  'application-answers': ['own-backup/application/findings.ts', 'own-backup/application/services/'],
  'rows-match': ['own-backup/typescript/stack-database.ts', 'databases/common/contents.ts'],
  'schema-matches': ['own-backup/typescript/stack-database.ts', 'databases/common/contents.ts'],
  'grants-match': ['own-backup/typescript/stack-database.ts', 'databases/common/contents.ts'],
  'files-match': ['check/files/'],
  'vault-isolated': ['check/vault/isolation.ts'],
} as const;

export type CheckKind = keyof typeof CHECK_RULES;

/** A drill's own check may have any property. */
export const isCheckKind = (kind: unknown): kind is CheckKind =>
  typeof kind === 'string' && Object.hasOwn(CHECK_RULES, kind);
