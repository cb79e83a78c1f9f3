// Names in evidence. Nothing is imported here, so that who needs a name does not load the library that checks formats.

export const LEDGER_FILE = 'ledger.jsonl';
export const LEDGER_HEAD_FILE = 'ledger.sigstore.json';
/** The hash before the first entry of a ledger. */
export const NO_PREVIOUS = '0'.repeat(64);
/** Stands in the entry of a run's start if the files of the run stay next to the ledger. */
export const FILES_HERE = 'here';

export const PLAN_FILE = 'plan.json';
export const PLAN_TOKEN_FILE = 'plan.tsr';
/** With a key: the statement in its bundle. */
export const BUNDLE_FILE = 'evidence.sigstore.json';
/** Without a key: the bare statement. */
export const STATEMENT_FILE = 'evidence.json';
export const TEST_RESULT_FILE = 'test-result.sigstore.json';
export const ATTESTATIONS = 'attestations';
/** Has a directory for each run that was merged: `1` for the first that was named, and so on. Two machines may give their runs the same name. */
export const MERGED_RUNS = 'merged-runs';

/** Returns whether a file of a run states something about the others, so that the run's statement can't have its digest. */
export const isStatement = (name: string): boolean =>
  [BUNDLE_FILE, STATEMENT_FILE, TEST_RESULT_FILE].includes(name) || name.startsWith(`${ATTESTATIONS}/`);

/** Returns the file of an attestation, relative to the run. @param number counted from 1 */
export const attestationFile = (number: number, role: string): string =>
  `${ATTESTATIONS}/${String(number).padStart(3, '0')}-${role}.sigstore.json`;

/** What the names of artifacts begin with in a statement; all other subjects are files. */
export const ARTIFACT = 'artifact:';
