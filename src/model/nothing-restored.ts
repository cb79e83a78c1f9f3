// The advice for a restore target that got no data.

/** The remedy of a failed check, and the hint of the error that stops a TypeScript drill. */
export const NOTHING_RESTORED =
  'Check the log of the backup job, and that the drill names the right path in the backup. Then make a new backup, and run the drill again.';
