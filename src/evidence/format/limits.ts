/** What no check of evidence can show, however it was made. Printed by the verifier and on pages of evidence. */
export const EVIDENCE_LIMITS = [
  'that every run was recorded: runs before the first entry, or with another ledger, leave no trace here',
  'that the machine which ran the drills was honest: whoever controls it and the key can write any journal',
  'that the scope is right: your business may need other drills and objects',
  'that backups which no drill has read can be restored: a drill with fixtures tests the backup method, not your real backups',
  'that nobody changed reports/index.html, the page of all runs: it is not signed, because it is generated from the ledger',
] as const;
