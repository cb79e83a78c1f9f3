/** What no check of evidence can show, however it was made. Printed by the verifier and on pages of evidence. */
export const EVIDENCE_LIMITS = [
  'that every run was recorded: runs made before this ledger was started, or recorded in another ledger, do not appear here',
  'that the machine which ran the drills was honest: whoever controls it and the key can write any journal',
  'that the drills cover all that you need: there may be applications, volumes or secrets that no drill tests',
  'that a real backup can be restored, unless a drill has restored it: a drill with fixtures tests only the backup method',
  'that nobody changed reports/index.html, the page of all runs: it is not signed, because it is generated from the ledger',
] as const;
