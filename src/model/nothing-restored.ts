// The advice for a restore target that got no data.

/** The remedy of a failed check, and the hint of the error that stops a TypeScript drill. */
export const NOTHING_RESTORED =
  'Look for errors in the log of the backup job. Also check that the drill names the right path in the backup. Then make a new backup, and run the drill again.';
